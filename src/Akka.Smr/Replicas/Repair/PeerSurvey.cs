using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Repair;

/// <summary>Asks the other replicas of the group what they hold, and keeps their recent reports.</summary>
internal sealed class PeerSurvey(ReplicaContext host)
{
    // Many times the size of any group.
    private const int MaxContacts = 256;

    private readonly SortedDictionary<string, (SurvivorReport Report, TimeSpan At)> _reports = new(StringComparer.Ordinal);

    /// <summary>The time between two rounds.</summary>
    public TimeSpan Interval => host.Settings.Raft.ElectionTimeoutMin / 2;

    /// <summary>The recent reports, without those of a clone or its source, which have the listed members at other addresses.</summary>
    public IReadOnlyList<SurvivorReport> Reports
    {
        get
        {
            var recent = _reports.Values.Where(one => host.Clock - one.At < host.Settings.Raft.ElectionTimeoutMax)
                .Select(static one => one.Report).ToList();
            var listed = recent.FindAll(IsListed);
            return recent.FindAll(report => listed.Contains(report)
                || !listed.Exists(own => report.Configuration?.Find(own.Self.Identity) is { } twin && twin.Address != own.Self.Address));
        }
    }

    /// <summary>The names of the other members according to the best log, or else to the member list.</summary>
    public IEnumerable<string> OtherMembers =>
        (Reports.MaxBy(static report => (report.Last.Term, report.Last.Index))?.Configuration?.Members.ToArray().Select(MemberNames.NameOf)
            ?? host.Settings.Members.Select(static member => member.Name))
        .Except([host.Settings.NodeName]).Order(StringComparer.Ordinal);

    /// <summary>The names of the members that have not answered.</summary>
    public IEnumerable<string> Silent => OtherMembers.Except(Reports.Select(static report => MemberNames.NameOf(report.Self)));

    /// <summary>Tells the operator how to get a stalled repair going.</summary>
    public string Remedy => host.Health.Outage?.Kind == OutageKind.LostWrites
        ? "The storage that this node wrote to, such as the database's primary, may still have all records. Check that first."
        : Silent.Any()
        ? $"Bring back {string.Join(", ", Silent)}. If that is impossible, recover the group from the other members, or restore a backup."
        : OtherMembers.Any() ? "If this lasts, recover the group from the other members, or restore a backup."
        : "It knows no other member. If there is none, restore a backup.";

    /// <summary>Returns the report of the latest leader of a group; null if none has answered.</summary>
    public SurvivorReport? LeaderOf(GroupId group) => Reports
        .Where(report => report is { IsLeader: true, Stage: SurvivorStage.Running } && report.Group == group)
        .MaxBy(static report => report.Last.Term);

    public void AddContact(string address)
    {
        if (host.RepairContacts.Count < MaxContacts)
            host.RepairContacts.Add(address);
    }

    public void Ask(RecoveryRequest request)
    {
        var sites = host.Site.HasCopies ? host.SiteSettings.OtherNodes.Concat(host.SiteMembers) : [];
        var addresses = host.Peers.Addresses.Select(static address => address.ToString()).Concat(host.RepairContacts)
            .Except(host.Peers.Excluded).Concat(sites.Select(static node => node.Address)).Except([host.Address]);
        foreach (var text in addresses)
        {
            if (AddressCache.TryParse(text, out var address) && address.Host is not null)
                host.Peers.RefAt(address).Tell(request, host.Me);
        }
    }

    public void OnReport(SurvivorReport report)
    {
        if (_reports.Count >= MaxContacts)
            _reports.Clear();
        _reports[report.Self.Address] = (report, host.Clock);

        // This replica's own record of that may be lost.
        host.MayBeClone |= report.MayBeClone && IsListed(report);
        foreach (var member in report.Configuration is { } configuration ? configuration.Members : [])
            AddContact(MemberNames.AddressOf(member));
    }

    private bool IsListed(SurvivorReport report) => host.Settings.Members.Any(one => one.Address == MemberNames.AddressOf(report.Self));
}
