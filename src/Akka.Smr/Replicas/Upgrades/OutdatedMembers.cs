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
    // A member that has answered is asked again after this many intervals, because it may have been rolled back.
    private const int RecheckIntervals = 30;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Identity> _outdated = [];
    private readonly Dictionary<Identity, (TimeSpan NextAt, bool IsOpen)> _questions = [];

    private TimeSpan Interval => _host.Settings.Raft.ElectionTimeoutMin;

    private ReplicaTimer AskTimer => field ??= new(incarnation, AskMembers);

    private string? Warning => _outdated.Count == 0
        ? null
        : FeatureLevels.DescribeOutdated(string.Join(
            ", ", _outdated.Select(member => _host.Peers.NameOf(member.Member) ?? "the leader").Order(StringComparer.Ordinal)));

    public override GroupStatus AddStatus(GroupStatus status) => status with { VersionWarning = Warning ?? status.VersionWarning };

    public override void Stop() => _host.Health.HasOutdatedMembers = false;

    public bool Contains(Identity member) => _outdated.Count > 0 && _outdated.Contains(member);

    /// <summary>Adds this release's level to an outgoing heartbeat or response, so that its receiver need not ask.</summary>
    public static Envelope WithSenderLevel(Envelope envelope) =>
        envelope.Body is Heartbeat or HeartbeatResponse ? envelope with { SenderLevel = FeatureLevels.Newest } : envelope;

    /// <summary>Returns false if the message is from an outdated member.</summary>
    public bool Admits(Envelope envelope)
    {
        if (envelope.Body is Heartbeat or HeartbeatResponse)
        {
            if (ReleaseShownBy(envelope) is { } level)
                Record(envelope.From, level);
            else
                Ask(envelope.From);
        }

        return !Contains(envelope.From);
    }

    /// <summary>Records the sender's release. Returns true if the hello only answers this component's question.</summary>
    public bool OnHello(BootstrapHello hello)
    {
        var member = hello.Self.Identity;
        Record(member, hello.SupportedVersion);
        if (!_questions.GetValueOrDefault(member).IsOpen)
            return false;
        _questions[member] = (_host.Clock + (RecheckIntervals * Interval), IsOpen: false);
        return true;
    }

    /// <summary>Returns a level that tells whether the sender's release is outdated; null if the message has none.</summary>
    private int? ReleaseShownBy(Envelope envelope) => envelope switch
    {
        { SenderLevel: > 0 } => envelope.SenderLevel,

        // Version 1.3.0 announces the level of 1.2.0 while it holds that level.
        { Body: HeartbeatResponse response } => response.SupportedVersion == FeatureLevels.Oldest ? null : response.SupportedVersion,

        // A leader announces no level, but it can read its group's log.
        _ => incarnation.Core.VersionSeen >= FeatureLevels.Previous ? incarnation.Core.VersionSeen : null,
    };

    private void Ask(Identity member)
    {
        if (_host.Clock < _questions.GetValueOrDefault(member).NextAt)
            return;
        _questions[member] = (_host.Clock + Interval, IsOpen: true);
        _host.Peers.Tell(member, new GetIdentity(_host.Settings.Name), _host.Me);
    }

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

    /// <summary>Finds further outdated members, and notices their upgrade or removal.</summary>
    private void AskMembers()
    {
        _outdated.RemoveAll(member => !IsMember(member));
        UpdateHealth();
        if (_outdated.Count == 0)
            return;
        var members = (incarnation.Core.Configuration?.Members.ToArray() ?? []).Select(static member => member.Identity);
        foreach (var member in members.Union(_outdated).Where(member => member != incarnation.Self))
            _host.Peers.Tell(member, new GetIdentity(_host.Settings.Name), _host.Me);
        AskTimer.Start(Interval);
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
