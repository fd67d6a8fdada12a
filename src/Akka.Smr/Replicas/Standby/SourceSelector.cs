using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Standby;

/// <summary>
/// Chooses the replica from which a standby replica copies. An earlier replica of its own site is best, so that each entry crosses the link
/// once. Next is any member at the primary. An earlier replica without a connection comes last: it may still have more entries.
/// </summary>
internal sealed class SourceSelector(ReplicaContext host, Identity self, GroupId group)
{
    /// <summary>The id of all probes. A fetch has a higher one.</summary>
    public const long ProbeId = 0;

    private readonly TimeSpan _startedAt = host.Clock;
    private TimeSpan _siblingHeardAt = host.Clock;
    private TimeSpan _primaryHeardAt = host.Clock;
    private TimeSpan _probedAt = TimeSpan.MinValue / 2;
    private Preference _preference;

    private enum Preference
    {
        None,
        DisconnectedSibling,
        Primary,
        Sibling,
    }

    /// <summary>The current source; null while there is none.</summary>
    public IActorRef? Source { get; private set; }

    public bool IsSibling => _preference is Preference.Sibling or Preference.DisconnectedSibling;

    /// <summary>True if the source has, or receives, the primary's latest entries.</summary>
    public bool IsConnected => _preference >= Preference.Primary;

    /// <summary>True if there is an earlier replica at this site that is not known to be down.</summary>
    public bool HasSibling => host.Clock - _siblingHeardAt < host.SiteSettings.Timeout && Siblings.Any();

    /// <summary>True if no source with a connection has answered for <c>site.timeout</c>.</summary>
    public bool IsCutOff => !IsConnected && host.Clock - _primaryHeardAt >= host.SiteSettings.Timeout;

    /// <summary>True if the current message is from an earlier replica of this site.</summary>
    public bool IsFromSibling => Siblings.Contains(host.Sender.Path.Address.ToString());

    private IEnumerable<string> Siblings => host.SiteMembers.TakeWhile(member => member.Name != host.Settings.NodeName)
        .Where(static member => !member.IsWitness).Select(static member => member.Address);

    /// <summary>Sends a probe to the group's replicas at the primary.</summary>
    /// <param name="host">The replica.</param>
    /// <param name="self">Its identity.</param>
    /// <param name="asksAll">True to ask all nodes of the primary, and not only those that are known to be members.</param>
    /// <param name="holds">The group whose log it has; the default for none.</param>
    public static void ProbePrimary(ReplicaContext host, Identity self, bool asksAll, GroupId holds = default)
    {
        var listed = host.SiteSettings.OtherNodes.Select(static node => node.Address).ToList();

        // A stored cut without any listed node is that of another primary: this storage was copied from its standby.
        var stored = host.Site.Cut is { } cut && cut.Groups.Any(group => group.Addresses.Any(listed.Contains)) ? cut : null;
        var known = (host.Site.NextCut?.Find(host.Settings.Name) ?? stored?.Find(host.Settings.Name))?.Addresses ?? [];
        var probe = new FetchEntries(ProbeId, self, IsSibling: false) { Holds = holds };
        Probe(host, known.Count > 0 && !asksAll ? known : known.Union(listed), probe);
    }

    /// <summary>Looks for a better source than the current one, at most twice in a heartbeat interval.</summary>
    public void Probe()
    {
        if (_preference == Preference.Sibling || host.Clock - _probedAt < host.SiteSettings.HeartbeatInterval / 2)
            return;
        _probedAt = host.Clock;
        Probe(host, Siblings, new FetchEntries(ProbeId, self, IsSibling: true) { Holds = group });

        // Siblings that start together get a moment to connect, or each would start to copy over the link.
        if (_preference < Preference.Primary && (host.Clock - _startedAt >= host.SiteSettings.HeartbeatInterval || !Siblings.Any()))
            ProbePrimary(host, self, asksAll: IsCutOff, group);
    }

    /// <summary>Records an answer from the current sender. Returns true if the sender has become the source.</summary>
    public bool OnAnswer(FetchedEntries answer)
    {
        var isSibling = IsFromSibling;
        var preference = answer.Kind == FetchAnswer.Unavailable ? Preference.None
            : !isSibling ? Preference.Primary
            : answer.IsConnected ? Preference.Sibling
            : Preference.DisconnectedSibling;
        if (isSibling && preference != Preference.None)
            _siblingHeardAt = host.Clock;
        if (preference >= Preference.Primary)
            _primaryHeardAt = host.Clock;
        var isCurrent = host.Sender.Path.Address.Equals(Source?.Path.Address);
        if (!isCurrent && preference <= _preference)
            return false;
        (Source, _preference) = (preference == Preference.None ? null : host.Sender, preference);
        return !isCurrent;
    }

    /// <summary>Gives up the current source.</summary>
    public void Drop() => (Source, _preference) = (null, Preference.None);

    private static void Probe(ReplicaContext host, IEnumerable<string> addresses, FetchEntries probe)
    {
        foreach (var address in addresses)
        {
            if (address != host.Address && AddressCache.TryParse(address, out var node))
                host.Peers.RefAt(node).Tell(probe, host.Me);
        }
    }
}
