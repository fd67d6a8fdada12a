using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Discarding.Earlier;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// The replica's part in a recovery. A replica that must be fenced, superseded or moved to a successor ends its incarnation, reads its
/// journal again, and stores the change as a <see cref="DormantReplica"/>. So what it reports while fenced is exactly what it has stored.
/// </summary>
internal sealed class RecoveryResponder(ReplicaLifecycle replica)
{
    private static readonly TimeSpan AskLeaderInterval = TimeSpan.FromSeconds(5);

    // The change that is stored as soon as the journal has been read.
    private StorageChange? _change;

    // If a running standby has asked for that change: see FollowSuccessor.ComparedUpTo.
    private long? _comparedUpTo;

    /// <summary>The successor that has addressed this replica as a member.</summary>
    public GroupId InvitedBy { get; private set; }

    private ReplicaContext Host => replica.Host;

    private bool IsStopped => replica.Phase.Stage == RoleNames.Stopped;

    private bool IsDormantAtStandby => replica.Dormant is { Report.RecoveryFence.IsSet: true } && Host.Site.Role == SiteRole.Standby;

    // Only an empty replica is chosen as a new member, so this one cannot wait for its addition to compare its log.
    private bool AsksLeader =>
        replica.Dormant is { Report.RecoveryFence.IsSuperseded: true, IsAddedAutomatically: true } && Host.Site.TakesCommands;

    public void Register(MessageRoutes routes)
    {
        routes.On<RecoveryRequest>(request => OnRecoveryRequest(request, IsStopped), when: request => IsOurs(request.GroupName));
        routes.On<Envelope>(envelope => OnEnvelope(envelope, IsStopped));
        routes.On<GroupExists>(OnGroupExists, when: exists => IsOurs(exists.GroupName));
        routes.On<GetIdentity>(_ => AnswerIfFenced(), when: request => IsOurs(request.GroupName));
        routes.On<FollowSuccessor>(Follow, when: _ => Host.Site.Role == SiteRole.Standby);
        routes.On<Signal>(_ => AskSuccessorIfDormant());
        routes.On<SurvivorReport>(OnReport, when: _ => AsksLeader);
        routes.On<FetchedEntries>(
            answer => OnGroupSeen(answer.Group, ancestry: answer.Ancestry),
            when: answer => answer.Kind == FetchAnswer.Described && IsDormantAtStandby);
    }

    /// <summary>Drops a pending change that does not apply to the journal. Returns true if no core may run on that journal.</summary>
    public bool ForbidsCore(StartupResult startup)
    {
        if (_change?.AppliesTo(startup.Group, startup.RecoveryFence) != true || FindsUncomparedTables(startup))
            _change = null;
        _comparedUpTo = null;
        return _change is not null || startup is not { RecoveryFence.IsSet: false, Restore: null };
    }

    public void ForgetChange() => _change = null;

    /// <summary>Starts the work for which the replica has become dormant.</summary>
    public void OnDormant(DormantReplica dormant, FoundingOrder? restore)
    {
        if (restore is not null)
            dormant.Build(restore);
        else if (_change is { } change)
            dormant.Write(change);
        else
            AskSuccessorIfDormant();
    }

    public void OnRecordWritten(bool hasMoved)
    {
        if (hasMoved)
            replica.Restart(TimeSpan.Zero);
        else if (replica.Dormant is { Report: var report } dormant && _change is { } change
            && change.AppliesTo(report.Group, report.RecoveryFence))
            dormant.Write(change);
        else
            AskSuccessorIfDormant();
    }

    /// <summary>If the group is a successor, joins it if <see cref="DiscardRule"/> allows that, and otherwise stops durably.</summary>
    public void OnGroupSeen(
        GroupId group, bool isStopped = false, LogAncestry? ancestry = null, bool isMember = false, bool isNamed = false)
    {
        var own = Describe(isStopped);
        if (!group.Succeeds(own.Group))
            return;
        var consent = DiscardFacts.ConsentFor(Host, own.Group, own) with { IsMember = isMember, IsNamed = isNamed };
        var log = replica.Dormant?.Log ?? DiscardFacts.LogOf(Host, own, running: null);
        var verdict = DiscardRule.Decide(log, group, ancestry, consent);
        if (verdict.Explanation is { } reason && replica.Dormant is { } dormant)
        {
            dormant.Explain(reason);
            replica.Site.ReportStoredLog(dormant.Report);
        }

        Require(new StorageChange(verdict.Discards ? StorageChangeKind.Join : StorageChangeKind.Supersede, group), isStopped);
    }

    /// <summary>A replica that has stopped for a successor runs no core, and so must ask for the successor's forks here.</summary>
    public void AskSuccessorIfDormant()
    {
        if (IsDormantAtStandby)
        {
            var own = replica.Dormant!.Report;
            SourceSelector.ProbePrimary(Host, own.Self.Identity, asksAll: true, own.Group);
            Host.Timers.StartSingleTimer(Signal.AskSuccessor, Host.SiteSettings.HeartbeatInterval);
        }
        else if (AsksLeader)
        {
            // Unlike a hello, this request does not wake a quiesced group.
            var inspect = new RecoveryRequest(Host.Settings.Name, RecoveryStep.Inspect) { WantsAncestry = true };
            foreach (var address in Host.Peers.Addresses.Union(Host.UpNodes).Where(address => address.ToString() != Host.Address))
                Host.Peers.RefAt(address).Tell(inspect, Host.Me);
            Host.Timers.StartSingleTimer(Signal.AskSuccessor, AskLeaderInterval);
        }
    }

    /// <summary>Describes the replica's log. That of an ended incarnation counts only if the caller regards it as stopped.</summary>
    public SurvivorReport Describe(bool isStopped)
    {
        if (replica.Incarnation is { } incarnation)
            return SurvivorReports.Of(incarnation.Core, Host) with
            {
                Gap = incarnation.Forks.LastGap,
                CommitIndex = incarnation.Floor.Value,
            };
        if (replica.Dormant is { } dormant)
            return dormant.Report;
        if (replica.Phase is ReplicaPhase.Starting { Startup: { IsBootstrapping: true } startup })
            return new SurvivorReport(Host.MemberEntryOf(startup.Self), SurvivorStage.Bootstrapping);
        if (!isStopped || replica.Phase is ReplicaPhase.BackingOff { IsDelayOver: false })
            return new SurvivorReport(Host.MemberEntryOf(new Identity(Host.Member, default)), SurvivorStage.Starting);
        return replica.LastLog is { } log
            && Host.Health.Fault is not (ReplicaFault.None or ReplicaFault.StorageDamaged or ReplicaFault.Quarantined)
            ? log with { Stage = SurvivorStage.Stopped }
            : new SurvivorReport(Host.MemberEntryOf(new Identity(Host.Member, default)), SurvivorStage.Unusable);
    }

    private void Follow(FollowSuccessor follow)
    {
        _comparedUpTo = follow.ComparedUpTo;
        Require(new StorageChange(StorageChangeKind.Join, follow.Successor), isStopped: false);
    }

    /// <summary>A running replica does not know of a complete copy until its journal has it. It must then compare again.</summary>
    private bool FindsUncomparedTables(StartupResult startup)
    {
        if (_comparedUpTo is not { } compared
            || TableFiles.CheckpointOf(Host.Context.System, Host.Settings, startup.Group, startup.Self.Storage) is not { } index
            || index <= compared)
            return false;
        Host.CopiedTables = (startup.Group, index);
        return true;
    }

    private bool IsOurs(string group) => group == Host.Settings.Name;

    // An outdated caller that repeats an interrupted switch-over skips the step at which this site would refuse it.
    private bool HasOutdatedNode(Raft.Membership.Configuration target) =>
        target.Members.ToArray().Select(MemberNames.AddressOf).Any(SiteContext.Of(Host.Context.System).IsOutdated);

    private void OnGroupExists(GroupExists exists) => OnGroupSeen(exists.Group, IsStopped, exists.Ancestry);

    /// <summary>A fork without terms proves nothing, so its rule waits for an addition, as in version 1.3.0.</summary>
    private void OnReport(SurvivorReport report)
    {
        if (report is { IsLeader: true, Ancestry: { } ancestry } && !EarlierForks.HaveEnded(replica.Dormant!.Report.Group, ancestry))
            OnGroupSeen(report.Group, ancestry: ancestry);
    }

    private void AnswerIfFenced()
    {
        if (replica.Dormant is { Report: { RecoveryFence.IsSet: true } report })
            Host.Sender.Tell(new BootstrapHello(Host.Settings.Name, report.Self, MayBootstrap: false, report.Group), Host.Me);
    }

    private void OnRecoveryRequest(RecoveryRequest request, bool isStopped)
    {
        if (Host.Settings.ExternalOrder is not null)
        {
            const string Why = "It belongs to a validator. Back it up without a leader, and restore that backup as a Raft group.";
            Host.Sender.Tell(new SurvivorReport(Describe(isStopped).Self, SurvivorStage.Unusable) { Fault = Why }, Host.Me);
            return;
        }

        if (request.Step == RecoveryStep.Fence && !Host.Site.TakesCommands && Host.Site.Role != SiteRole.Promoting)
        {
            const string Why = "Its site is not the primary. A standby is recovered as a whole, with SiteClient.Promote.";
            Host.Sender.Tell(Describe(isStopped) with { Fault = Why }, Host.Me);
            return;
        }

        if (request.Step == RecoveryStep.Move && !Host.Site.Record.AnswersMove((long)request.Round))
            return;

        if (request is { Step: RecoveryStep.Fence, Round: not 0 })
            Require(new StorageChange(StorageChangeKind.Fence, request.Successor, request.Round), isStopped);
        else if (request.Step == RecoveryStep.Supersede)
            Supersede(request, isStopped);
        else if (request.Step == RecoveryStep.Found)
            replica.Dormant?.Found(request);
        else if (request.Step == RecoveryStep.Discard)
            Discard(request.Successor);
        else if (request is { Step: RecoveryStep.Move, Configuration: { } target } && Host.Site.Record.AllowsMove((long)request.Round)
            && !HasOutdatedNode(target))
            replica.Incarnation?.MoveTo(target);

        if (request.Repairing is { } repairing && replica.Incarnation is { } running && running.Core.Group == request.Successor)
            running.AssistRepair(repairing, request.Replaces);

        var discardEpoch = Host.Site.Record.HighestDiscardEpoch();
        var report = Describe(isStopped) with
        {
            DiscardEpoch = discardEpoch,
            Ancestry = request.WantsAncestry ? replica.Incarnation?.Ancestry : null,
        };

        // A deactivated replica does not run on this node, and so does not answer.
        if (report.Stage == SurvivorStage.Unusable && Host.Health.Fault == ReplicaFault.None)
            return;
        if (request.Step == RecoveryStep.Fence
            && (replica.Phase as ReplicaPhase.Corrupt)?.Replica.FenceForRecovery(request.Successor) == false)
            report = report with { Stage = SurvivorStage.Starting };
        Host.Sender.Tell(report with { Fault = report.Fault ?? Host.Health.Detail, MissingEvents = Host.Health.MissingEvents }, Host.Me);
    }

    private void Discard(GroupId successor)
    {
        if (replica.Dormant is { Report.RecoveryFence.IsSuperseded: true })
            OnGroupSeen(successor, isNamed: true);
        (replica.Phase as ReplicaPhase.Corrupt)?.Replica.GiveUpFor(successor);
    }

    /// <summary>Also tells this node's proxy where the successor runs, because all the members that it knows may be lost.</summary>
    private void Supersede(RecoveryRequest request, bool isStopped)
    {
        var own = Describe(isStopped);
        var awaitsAdding = own.Stage == SurvivorStage.Bootstrapping || (own.Group == request.Successor && !own.HasData);
        if (request.Configuration is { } successor && (awaitsAdding || request.Successor.Succeeds(own.Group)))
            Host.Replies.NotifyLocalProxy(new MembersKnown([.. successor.Members.ToArray().Select(MemberNames.AddressOf)]));
        OnGroupSeen(request.Successor, isStopped);
    }

    /// <summary>
    /// Handles a Raft message that no core of its group is there to receive. Only a recovery puts the storage of an earlier epoch into a
    /// successor's configuration, so a message to this storage shows that it is a member.
    /// </summary>
    private void OnEnvelope(Envelope envelope, bool isStopped)
    {
        (replica.Phase as ReplicaPhase.Corrupt)?.Replica.OnContact(Host.Sender.Path.Address);
        var own = Describe(isStopped);
        if (own is { Stage: SurvivorStage.Bootstrapping } && envelope.To == own.Self.Identity && envelope.Group.Epoch > 0)
        {
            // The sender may not be in this node's list of members. It answers with the id of its group.
            Host.Sender.Tell(new BootstrapHello(Host.Settings.Name, own.Self, MayBootstrap: false, default), Host.Me);
        }
        else if (envelope.Group.Succeeds(own.Group) && envelope.To == own.Self.Identity)
        {
            InvitedBy = envelope.Group;
            OnGroupSeen(envelope.Group, isStopped, isMember: true);
        }
        else if ((own.RecoveryFence.IsSuperseded ? own.Group with { Epoch = own.RecoveryFence.Epoch } : own.Group) is var newest
            && newest.Succeeds(envelope.Group))
        {
            Host.Sender.Tell(new GroupExists(Host.Settings.Name, newest, LogIndex.Zero), Host.Me);
        }
        else
        {
            OnGroupSeen(envelope.Group, isStopped);
        }
    }

    private void Require(StorageChange change, bool isStopped)
    {
        var own = Describe(isStopped);
        if (!change.Overrides(_change) || own.Stage == SurvivorStage.Unusable
            || (own.Group != default && !change.AppliesTo(own.Group, own.RecoveryFence)))
            return;
        _change = change;

        // The delay lets a write that the incarnation has started reach the journal before it is read.
        if (replica.Incarnation is not null || replica.Dormant is { IsBuilding: true } || own.Stage == SurvivorStage.Stopped)
            replica.Restart(own.HasData ? Host.Settings.JournalRestartInterval : Host.Settings.IntroductionInterval);
        else if (replica.Dormant is { IsWriting: false } dormant)
            dormant.Write(change);
    }

    private enum Signal
    {
        AskSuccessor,
    }
}
