using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Transport.Batching;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Tracks which replicas are members of the group, in particular this one. Raft sends nothing to a removed member, so it would never learn
/// of its removal. The remaining members therefore notify it when the removal is committed, and again whenever it requests a vote or, as a
/// learner, sends a hello.
/// </summary>
internal sealed class MembershipStatus(
    IReplicaIncarnation incarnation,
    StartupResult startup,
    DuplicateGroupDetector duplicateGroups,
    LeaderFailureDetector leaderFailureDetector) : ReplicaComponent
{
    private const string UnknownStorageMessage =
        "The group exists and has no member with this storage id. Add the member, or add it again if its storage was lost. "
        + RecoveryAdvice.Text;
    private const string RemovedMessage =
        "The group's configuration no longer includes this member: it was removed. Stop its node, or add the member again.";

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Member> _removedMembers = [];
    private readonly SnapshotMeta? _initialSnapshot = startup.InitialSnapshot;
    private bool _isBootstrapDurable = startup.IsBootstrapDurable;
    private Raft.Membership.Configuration? _configuration;
    private LogIndex _removedAt;
    private bool _needsCheck;

    /// <summary>Raised while the core's effects are executed.</summary>
    public event Action? ConfigurationChanged;

    /// <summary>True if every rollout adds and removes members. A shard reports that in the words of its region.</summary>
    private bool IsSpareNormal => _host.Settings is { FollowMode: FollowMode.Moves, IsShard: false };

    /// <summary>The log index of the active configuration.</summary>
    public LogIndex ConfiguredAt { get; private set; }

    private bool RequestsNoVotes =>
        incarnation.Core.Configuration is { } configuration && IsMemberOf(configuration)
            && configuration.Find(incarnation.Self) is { IsVoter: false } or { IsWitness: true };

    private ReplicaTimer ContactTimer => field ??= new(incarnation, CheckLeaderContact);

    public override void Register(ComponentRoutes routes)
    {
        var name = _host.Settings.Name;
        routes.On<BootstrapHello>(OnHello, when: hello => hello.GroupName == name && incarnation.Role != RoleKind.Leader);
        routes.On<GetIdentity>(_ => _host.Sender.Tell(CreateHello(), _host.Me), when: request => request.GroupName == name);
        routes.On<GroupExists>(OnGroupExists, when: exists => exists.GroupName == name && exists.Group == incarnation.Core.Group);
    }

    public void OnConfigurationChanged(Raft.Membership.Configuration configuration, LogIndex since)
    {
        _host.Peers.ApplyConfigured(configuration);
        _host.MovedPeers.OnConfigurationChanged(incarnation.Core.Group, since);
        duplicateGroups.UpdateProbeTargets(configuration);
        if (incarnation.Core.Leader == incarnation.Self)
            RecordRemovedMembers(configuration);
        else
            _removedMembers.Clear();
        (_configuration, ConfiguredAt, _needsCheck) = (configuration, since, true);
        ReportToNode(configuration);
        ScheduleLeaderContactCheck();
        _host.Publish(new SmrMembershipChanged(_host.Settings.Name, StatusReports.Of(configuration)));
        ConfigurationChanged?.Invoke();
    }

    /// <summary>
    /// Checks this replica's membership after recovery. The stored configuration may be the last that it ever receives, so it is treated as
    /// committed.
    /// </summary>
    public override void OnStarted()
    {
        _needsCheck = false;
        ReportToNode(incarnation.Core.Configuration);
        if (_host.IsRefilling || (incarnation.Core.Configuration is { } configuration ? IsMemberOf(configuration) : startup.IsInvited))
            return;
        var (ownerDescription, wasMember) = (startup.EarlierUse, WasMember(startup.State));
        Report(wasMember
            ? RemovedMessage
            : startup.IsSpare ? ReplicaHealth.SpareNotice
            : ownerDescription is null ? UnknownStorageMessage : $"{UnknownStorageMessage} {ownerDescription}");

        // A replica that knows of its removal requests no votes. The members answer a hello with their history too.
        if (wasMember && _host.Site.TakesCommands)
            SendHellos();
    }

    /// <summary>
    /// Updates this replica's membership. As in the core, being added takes effect immediately. A removal takes effect when it is
    /// committed.
    /// </summary>
    public void Check()
    {
        if (!_needsCheck || incarnation.HasEnded || incarnation.Core.Configuration is not { } configuration)
            return;
        var isCommitted = ConfiguredAt <= incarnation.Core.CommitIndex;
        _needsCheck = !isCommitted;
        if (IsMemberOf(configuration))
        {
            if (_host.Health.Fault == ReplicaFault.NotAMember)
                _host.Health.Recover();
        }
        else if (isCommitted && _host.Health.Fault == ReplicaFault.None && !_host.IsRefilling)
        {
            Report(RemovedMessage);
        }

        if (isCommitted)
            NotifyRemovedMembers(configuration);
    }

    /// <summary>
    /// Records that the group's initial snapshot is stored. Announcing the bootstrap earlier could lead to a second bootstrap after a
    /// crash.
    /// </summary>
    public void OnBootstrapDurable() => _isBootstrapDurable = true;

    /// <summary>Replies to a hello with what its sender needs to know about the group.</summary>
    public void OnHello(BootstrapHello hello)
    {
        if (_host.Sender.IsNobody() || hello.Self.Identity == incarnation.Self || incarnation.IsCopy
            || !incarnation.AdmitSender(hello.Self.Identity))
            return;

        // The sender of a hello has no contact with a leader and may never request votes, so wake the quiesced group.
        if (incarnation.Core.IsAsleep)
            incarnation.Step(Input.PeerHint(hello.Self.Identity.Member, PeerHintKind.Back));
        if (hello.Group == incarnation.Core.Group && NotifyIfRemoved(hello.Self.Identity))
            return;
        if (_initialSnapshot is { } founding && founding.Configuration.Find(hello.Self.Identity) is not null)
        {
            if (_isBootstrapDurable)
                MessageBatcher.Of(_host.Context.System).Tell(_host.Sender, new BootstrapCompleted(_host.Settings.Name, founding), _host.Me);
            return;
        }

        if (incarnation.Core is not { Configuration: { } configuration, Group: var group })
            return;
        var isMember = group.Epoch > 0 && configuration.Find(hello.Self.Identity) is not null;
        _host.Sender.Tell(new GroupExists(_host.Settings.Name, group, LogIndex.Zero) { IsMember = isMember }, _host.Me);
    }

    /// <summary>Sends a hello to all other members, which wakes a quiesced group.</summary>
    public void SendHellos()
    {
        foreach (var member in incarnation.Core.Configuration is { } configuration ? configuration.Members : [])
        {
            if (member.Identity != incarnation.Self)
                _host.Peers.Tell(member.Identity, CreateHello(), _host.Me);
        }
    }

    /// <summary>Notifies the sender of a vote request if it has been removed.</summary>
    public void NotifyIfRemoved(Envelope envelope)
    {
        if (envelope.Body is PreVote or RequestVote)
            NotifyIfRemoved(envelope.From);
    }

    /// <summary>Takes the leader's word during a repair, in which the local log may have only outdated configurations.</summary>
    public void OnLeaderReport(bool isMember)
    {
        if (!isMember && _host.Health.Fault == ReplicaFault.None)
            Report(UnknownStorageMessage);
        else if (isMember && _host.Health.Fault == ReplicaFault.NotAMember)
            _host.Health.Recover();
    }

    /// <summary>Only at the primary is it a fault not to be a member.</summary>
    public void OnSiteRoleChanged()
    {
        if (_host.Health.Fault == ReplicaFault.NotAMember && !_host.Site.TakesCommands)
            _host.Health.Recover();
        _needsCheck = true;
        Check();
    }

    /// <summary>Creates this replica's hello.</summary>
    private BootstrapHello CreateHello() =>
        new(_host.Settings.Name, _host.MemberEntryOf(incarnation.Self) with { Kind = incarnation.Core.Kind }, MayBootstrap: false,
            incarnation.Core.Group);

    /// <summary>
    /// A learner or witness never requests votes. If it has no contact with a leader, it sends a hello instead. The members then learn its
    /// address, and reply if it has been removed.
    /// </summary>
    private void CheckLeaderContact()
    {
        if (RequestsNoVotes && !incarnation.Core.IsAsleep
            && _host.Clock - leaderFailureDetector.LastMessageAt >= _host.Settings.Raft.ElectionTimeoutMax)
            SendHellos();
        ScheduleLeaderContactCheck();
    }

    /// <summary>
    /// Handles a member's report of a configuration that excludes this replica. The report is ignored unless it is newer than the local
    /// configuration, because a later configuration may include this replica again. Its history is compared in any case, because a
    /// configuration of another history may have any index.
    /// </summary>
    private void OnGroupExists(GroupExists exists)
    {
        if ((exists.RemovedAt <= ConfiguredAt && exists.Committed == default) || exists.Group != incarnation.Core.Group
            || incarnation.Core.Configuration is not { } configuration)
            return;
        if (configuration.Find(_host.Peers.MemberAt(_host.Sender.Path.Address)) is null)
        {
            _host.Metrics.Drop("stranger");
            return;
        }

        // A standby's replica does not halt, so that it can still be promoted.
        if (exists.Committed != default && !incarnation.IsCopy)
            incarnation.Step(Input.HistoryReported(exists.Committed, exists.Lineage));
        if (exists.RemovedAt <= ConfiguredAt || incarnation.HasEnded || incarnation.Core.Role == RoleKind.Halted)
            return;
        _removedAt = exists.RemovedAt;
        ReportToNode(configuration);
        if (_host.Health.Fault == ReplicaFault.None)
            Report(RemovedMessage);
    }

    private void ReportToNode(Raft.Membership.Configuration? configuration)
    {
        if (_host.Settings.ExternalOrder is not null)
            return;
        if (configuration is not null && IsMemberOf(configuration))
        {
            // A stored address may be that of a clone's source, so only those that proxies may use are passed on.
            var voters = configuration.Members.ToArray().Where(static member => member.IsVoter)
                .Select(member => member.Identity == incarnation.Self ? _host.Address : _host.Peers.AddressForProxies(member.Identity));
            var isAdmitted = startup.IsBootstrapDurable || _initialSnapshot is null;
            var isWitness = configuration.Find(incarnation.Self) is { IsWitness: true };
            _host.ReportToNode(PartState.Data, [.. voters.OfType<string>()], isAdmitted, configuration.CommitQuorum, isWitness);
        }
        else if (configuration is null && _host.Site.TakesCommands && !startup.IsInvited && !_host.IsRefilling)
        {
            _host.ReportToNode(PartState.Outside, [.. _host.Settings.Members.Select(static member => member.Address)]);
        }
        else
        {
            _host.ReportToNode(PartState.Data, [], isAdmitted: _host.Site.HasCopies && startup.IsBootstrapDurable);
        }
    }

    private void Report(string detail)
    {
        if (_host.Site.TakesCommands && _host.Settings.ExternalOrder is null)
            _host.Health.Report(ReplicaFault.NotAMember, IsSpareNormal ? ReplicaHealth.SpareNotice : detail, isRunning: true);
    }

    /// <summary>
    /// Returns true if any stored configuration includes this replica. A new member first receives the configurations from before it was
    /// added, and those do not mean that it was removed.
    /// </summary>
    private bool WasMember(RecoveredState recovered) =>
        recovered.Snapshot?.Configuration.Find(incarnation.Self) is not null
        || recovered.Entries.Any(entry =>
            entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span)?.Find(incarnation.Self) is not null);

    // An older configuration that is replayed on the way to the current one does not revoke a removal.
    private bool IsMemberOf(Raft.Membership.Configuration configuration) =>
        ConfiguredAt >= _removedAt && configuration.Find(incarnation.Self) is not null;

    /// <summary>On the leader, records the members that the next configuration removes.</summary>
    private void RecordRemovedMembers(Raft.Membership.Configuration next)
    {
        foreach (var member in _configuration is { } present ? present.Members : [])
        {
            if (member.Identity != incarnation.Self && next.Find(member.Identity) is null)
                _removedMembers.Add(member);
        }
    }

    private void NotifyRemovedMembers(Raft.Membership.Configuration configuration)
    {
        foreach (var member in _removedMembers)
        {
            // A member with the same name and new storage is at the same address, and must not get this notice.
            if (!configuration.Members.ToArray().Any(stays => stays.Id == member.Id))
                _host.Peers.Tell(member.Identity, CreateRemovalNotice(), _host.Me);
        }

        _removedMembers.Clear();
    }

    private GroupExists CreateRemovalNotice() => new(_host.Settings.Name, incarnation.Core.Group, ConfiguredAt)
    {
        Committed = incarnation.Core.LastCommitted.Id,
        Lineage = incarnation.Core.Lineage,
    };

    private void ScheduleLeaderContactCheck()
    {
        if (RequestsNoVotes && !ContactTimer.IsActive)
            ContactTimer.Start(_host.Settings.Raft.ElectionTimeoutMax);
    }

    /// <summary>Notifies a replica if the committed configuration excludes it, and returns true in that case.</summary>
    private bool NotifyIfRemoved(Identity member)
    {
        if (incarnation.HasEnded || incarnation.Core.Configuration is not { } configuration || ConfiguredAt > incarnation.Core.CommitIndex
            || configuration.Find(member) is not null)
            return false;
        _host.Sender.Tell(CreateRemovalNotice(), _host.Me);
        return true;
    }
}
