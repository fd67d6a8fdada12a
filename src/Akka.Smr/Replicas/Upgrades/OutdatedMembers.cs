using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Replicas.Upgrades;

/// <summary>
/// Refuses members of a release before <see cref="FeatureLevels.Previous"/>. This replica exchanges no Raft messages with them, so they get
/// nothing that they cannot read. If the group has no quorum without them, it is this node that has skipped a release. It then reports a
/// fault, which halts a rolling update at its first node.
/// </summary>
internal sealed class OutdatedMembers(IReplicaIncarnation incarnation) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Identity> _outdated = [];

    private ReplicaTimer AskTimer => field ??= new(incarnation, AskMembers);

    private string? Warning => _outdated.Count == 0
        ? null
        : FeatureLevels.DescribeOutdated(string.Join(
            ", ", _outdated.Select(member => _host.Peers.NameOf(member.Member) ?? "the leader").Order(StringComparer.Ordinal)));

    public override GroupStatus AddStatus(GroupStatus status) => status with { VersionWarning = Warning ?? status.VersionWarning };

    public override void Stop() => _host.Health.HasOutdatedMembers = false;

    public bool Contains(Identity member) => _outdated.Count > 0 && _outdated.Contains(member);

    /// <summary>Adds this release's level to the outgoing messages by which a receiver admits this replica.</summary>
    public static Envelope WithSenderLevel(Envelope envelope) =>
        NamesRelease(envelope) ? envelope with { SenderLevel = FeatureLevels.Newest } : envelope;

    /// <summary>Returns false if the message is from an outdated member.</summary>
    public bool Admits(Envelope envelope)
    {
        // An outdated release names a lower level, or none.
        if (NamesRelease(envelope))
            Record(envelope.From, envelope.SenderLevel);
        return !Contains(envelope.From);
    }

    public void OnHello(BootstrapHello hello) => Record(hello.Self.Identity, hello.SupportedVersion);

    // A response to an append can overtake that to the first heartbeat, and must not commit an entry for an outdated member.
    private static bool NamesRelease(Envelope envelope) => envelope.Body is Heartbeat or HeartbeatResponse or AppendResponse;

    private void Record(Identity member, int level)
    {
        var isOutdated = level < FeatureLevels.Previous && IsMember(member);
        if (isOutdated == Contains(member))
            return;
        if (isOutdated)
        {
            _outdated.Add(member);
            _host.Announce(LogLevel.ErrorLevel, Warning!);
        }
        else
        {
            _outdated.Remove(member);
        }

        AskMembers();
    }

    /// <summary>Finds further outdated members, and notices their upgrade or removal. No heartbeat shows either to a follower.</summary>
    private void AskMembers()
    {
        _outdated.RemoveAll(member => !IsMember(member));
        UpdateHealth();
        if (_outdated.Count == 0)
            return;
        var members = (incarnation.Core.Configuration?.Members.ToArray() ?? []).Select(static member => member.Identity);
        foreach (var member in members.Union(_outdated).Where(member => member != incarnation.Self))
            _host.Peers.Tell(member, new GetIdentity(_host.Settings.Name), _host.Me);
        AskTimer.Start(_host.Settings.Raft.ElectionTimeoutMin);
    }

    private void UpdateHealth()
    {
        _host.Health.HasOutdatedMembers = _outdated.Count > 0;
        if (_host.Health.Fault is not (ReplicaFault.None or ReplicaFault.UnsupportedUpgrade))
            return;
        if (Warning is { } warning && incarnation.Core.Configuration?.CanElect(member => !Contains(member.Identity)) != true)
            _host.Health.Report(ReplicaFault.UnsupportedUpgrade, warning);
        else
            _host.Health.Recover();
    }

    // A joining replica may not have its leader's configuration yet.
    private bool IsMember(Identity member) => member == incarnation.Core.Leader || incarnation.Core.Configuration?.Find(member) is not null;
}
