using Akka.Smr.Model;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Moves;

/// <summary>A <see cref="MoveNode"/> with its address, and its entry in the configuration unless it is a spare.</summary>
internal sealed record WatchedNode(MoveNode Node, string Address, Member? Member);

/// <summary>
/// Asks the members, and the cluster's other nodes with the group's role, for their status. It lives as long as its replica leads or
/// leaves. A status request does not wake a quiesced group, and every version answers it.
/// </summary>
internal sealed class NodeWatch(IReplicaIncarnation incarnation)
{
    // A voter is lost after this silence if Akka.Cluster has given up its node, and otherwise after the longer one.
    private static readonly TimeSpan AwayAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReplaceAfter = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FirstRound = TimeSpan.FromMilliseconds(500);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly TimeSpan _startedAt = incarnation.Host.Clock;
    private readonly Dictionary<string, (GroupStatus Status, TimeSpan At)> _answers = new(StringComparer.Ordinal);
    private readonly Dictionary<Identity, TimeSpan> _heardAt = [];

    // The members whose last healthy status has shown that they lack the setting.
    private readonly HashSet<Identity> _fixed = [];

    /// <summary>True once the nodes have had time to answer. Before that, a spare would seem to be missing.</summary>
    public bool IsInformed => _host.Clock >= _startedAt + FirstRound || Addresses.All(_answers.ContainsKey);

    /// <summary>True if a member runs without <c>follow-cluster</c>, as during the update that turns it on or off.</summary>
    public bool HasFixedMember => _fixed.Count > 0;

    /// <summary>The greatest size that a node has. So a rolling update grows the group at its start, and shrinks it at its end.</summary>
    public int Size => Addresses.Select(address => StatusAt(address)?.Moves?.Size ?? 0).Append(_host.Settings.BootstrapExpect).Max();

    private Member[] Members => incarnation.Core.Configuration?.Members.ToArray() ?? [];

    private List<string> UpNodes => [.. _host.UpNodes.Select(static node => node.ToString())];

    private IEnumerable<string> Addresses => Members.Select(member => AddressOf(incarnation, member)).Union(UpNodes);

    private TimeSpan SilentAfter => TimeSpan.FromTicks(Math.Max(MinSilence.Ticks, 2 * _host.Settings.Raft.ElectionTimeoutMax.Ticks));

    /// <summary>Returns the address at which a member was last heard.</summary>
    public static string AddressOf(IReplicaIncarnation incarnation, Member member) => member.Identity == incarnation.Self
        ? incarnation.Host.Address
        : incarnation.Host.Peers.AddressOf(member.Identity) ?? MemberNames.AddressOf(member);

    /// <summary>Sends one round of requests.</summary>
    public void Ask()
    {
        var addresses = Addresses.ToList();
        foreach (var gone in _answers.Keys.Except(addresses).ToList())
            _answers.Remove(gone);
        foreach (var address in addresses)
        {
            if (address == _host.Address)
                _host.Me.Tell(GetStatus.Instance, _host.Me);
            else if (AddressCache.TryParse(address, out var node))
                _host.Peers.RefAt(node).Tell(GetStatus.Instance, _host.Me);
        }
    }

    /// <summary>Records the status in the current message.</summary>
    public void OnStatus(GroupStatus status)
    {
        var from = _host.Sender.Path.Address;
        _answers[from.HasLocalScope ? _host.Address : from.ToString()] = (status, _host.Clock);

        // An empty replica asks only the oldest nodes for its group, which need not be members. Its reply here is answered instead.
        if (status.Role == RoleNames.Founding)
            _host.Sender.Tell(new GetIdentity(_host.Settings.Name), _host.Me);
    }

    /// <summary>Returns the members and the spares, from the oldest node to the newest.</summary>
    public List<WatchedNode> Describe()
    {
        var members = Members;
        foreach (var former in _heardAt.Keys.Except(members.Select(static member => member.Identity)).ToList())
        {
            _heardAt.Remove(former);
            _fixed.Remove(former);
        }

        var up = UpNodes;
        var survey = Survey(members);
        List<WatchedNode> nodes = [.. members.Select(member => Describe(member, survey, up))];
        foreach (var address in up)
        {
            var isTaken = Array.Exists(members, member => AddressOf(incarnation, member) == address && StatusOf(member) is not null);
            if (!isTaken && StatusAt(address) is { } status && (status.IsHealthy || IsOutsider(status)))
            {
                var departure = status.Moves?.Departure ?? DepartureStage.Staying;
                var spare = new MoveNode(status.Node, MoveRole.Spare) { Departure = departure, Zone = status.Zone };
                nodes.Add(new WatchedNode(spare, address, null));
            }
        }

        return [.. nodes.OrderBy(node => up.IndexOf(node.Address))];
    }

    private static bool IsOutsider(GroupStatus status) => status.FaultKind == ReplicaFault.NotAMember || status.Role == RoleNames.Founding;

    private WatchedNode Describe(Member member, MemberStatusSurvey survey, List<string> up)
    {
        var name = MemberNames.NameOf(member);
        var address = AddressOf(incarnation, member);
        var status = StatusOf(member);
        if (status is { IsHealthy: true, Moves: null })
            _fixed.Add(member.Identity);
        else if (status is { Moves: not null })
            _fixed.Remove(member.Identity);
        var contact = ContactOf(member, status, up.Contains(address));
        var node = new MoveNode(name, member.IsVoter ? MoveRole.Voter : MoveRole.Learner)
        {
            Contact = contact,
            Departure = contact == Contact.Live ? status?.Moves?.Departure ?? default : default,
            HasCaughtUp = status is not null && HasCaughtUp(status),
            CanRemove = survey.CanRemove(name),
            IsLeader = member.Identity == incarnation.Core.Leader,
            Zone = status?.Zone ?? "",
        };
        return new WatchedNode(node, address, member);
    }

    private Contact ContactOf(Member member, GroupStatus? status, bool isUp)
    {
        // A learner reports a fault until it has the configuration, but it answers the core.
        var answersCore = !incarnation.Core.IsAsleep && incarnation.Core.VersionReadBy(member.Identity) > 0;
        if (answersCore || member.Identity == incarnation.Self || !_heardAt.TryGetValue(member.Identity, out var heardAt))
            heardAt = _host.Clock;
        else if (status is { IsHealthy: true } && _answers[AddressOf(incarnation, member)].At is var answeredAt && answeredAt > heardAt)
            heardAt = answeredAt;
        _heardAt[member.Identity] = heardAt;
        var silence = _host.Clock - heardAt;
        return silence < SilentAfter ? Contact.Live : silence < (isUp ? ReplaceAfter : AwayAfter) ? Contact.Silent : Contact.Lost;
    }

    /// <summary>Events that the leader lacks too must not keep the group on its nodes.</summary>
    private bool HasCaughtUp(GroupStatus learner) => learner is { IsHealthy: true, IsReplaying: false, IsCountingEvents: false }
        && learner.MissingEvents <= _host.Health.MissingEvents && learner.AppliedIndex >= Math.Max(1, incarnation.Core.LogBase.Index.Value);

    private MemberStatusSurvey Survey(Member[] members)
    {
        var survey = new MemberStatusSurvey(members.Length);
        foreach (var member in members)
        {
            // The answers may be older than the configuration.
            var status = StatusOf(member);
            survey.Add(status is null ? null : status with { Members = StatusReports.Of(incarnation.Core.Configuration!) });
        }

        return survey;
    }

    /// <summary>Returns a member's recent status. A node at a voter's address that waits to be added has other storage.</summary>
    private GroupStatus? StatusOf(Member member) =>
        StatusAt(AddressOf(incarnation, member)) is { } status && status.Node == MemberNames.NameOf(member)
            && !(member.IsVoter && IsOutsider(status))
            ? status
            : null;

    private GroupStatus? StatusAt(string address) =>
        _answers.TryGetValue(address, out var answer) && _host.Clock - answer.At < SilentAfter ? answer.Status : null;
}
