using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Copies;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Incarnations;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Replicas.Repair;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>Moves a replica from one <see cref="ReplicaPhase"/> to the next, and remembers the state of its last incarnation.</summary>
internal sealed class ReplicaLifecycle
{
    private const int MaxFaultsInARow = 6;
    private const int ReadTimesPerRetry = 4;

    private readonly Props _stateMachine;
    private long _incarnationNumber;
    private IReadOnlyList<MemberAddress>? _expected;

    public ReplicaLifecycle(ReplicaContext host, Props stateMachine)
    {
        _stateMachine = stateMachine;
        (Children, Recovery, Site) = (new ChildSupervisor(this), new RecoveryResponder(this), new SiteResponder(this));
        LastStatus = StatusReports.Empty(host.Settings);
        UseHost(host);
    }

    public ReplicaPhase Phase { get; private set; } = new ReplicaPhase.AwaitingSite();

    public ReplicaIncarnation? Incarnation => (Phase as ReplicaPhase.Running)?.Incarnation;

    public DormantReplica? Dormant => (Phase as ReplicaPhase.Dormant)?.Replica;

    /// <summary>The state that outlives an incarnation. A reactivation replaces it, together with the two checks that use it.</summary>
    public ReplicaContext Host { get; private set; }

    public DuplicateGroupDetector DuplicateGroups { get; private set; }

    public CopyCheck CopyCheck { get; private set; }

    public ChildSupervisor Children { get; }

    public RecoveryResponder Recovery { get; }

    public SiteResponder Site { get; }

    /// <summary>True if the member has moved to another node. Only a reactivation resets it.</summary>
    public bool IsDeactivated { get; private set; }

    public GroupStatus LastStatus { get; private set; }

    public GroupId LastGroup { get; private set; }

    public SurvivorReport? LastLog { get; private set; }

    public void Register(MessageRoutes routes)
    {
        routes.On<ExpectedMembersKnown>(known => Expect(known.Members));
        routes.On<Signal>(_ => EndDelay(), when: _ => Phase is ReplicaPhase.BackingOff);
        routes.On<DeactivateReplica>(request => Deactivate(request.IsSuspension));
        routes.On<ReactivateReplica>(request => Reactivate(request.Settings));
        Children.Register(routes);
        Recovery.Register(routes);
        Site.Register(routes);
    }

    /// <summary>Reads the storage, unless the replica must first wait for the role of its site.</summary>
    public void Start()
    {
        Host.RefreshSite();
        Host.ReportToSite(Host.ProgressOf(default) with { IsLoading = true });
        Phase = Host.Site.Role == SiteRole.Starting
            ? new ReplicaPhase.AwaitingSite()
            : new ReplicaPhase.Starting(
                new ReplicaStartup(Host, ++_incarnationNumber, _expected, startup => CopyCheck.Start(startup, OnStartupCompleted), Fail));
    }

    /// <summary>Ends a backoff if it can. Incarnations must never overlap: each journal writer assumes that it is the only one.</summary>
    public void StartIfDue()
    {
        if (Phase is ReplicaPhase.BackingOff { IsDelayOver: true } && !Children.AreStopping)
            Start();
    }

    /// <summary>
    /// Ends the incarnation and discards its state. After a storage or state machine fault a new one starts automatically, unless the fault
    /// is permanent.
    /// </summary>
    public void End(ReplicaFault fault, string detail, bool isPermanent = false)
    {
        var (core, isWriting, isRepairable) = (Incarnation?.Core, Incarnation is { IsWriting: true }, Host.IsRepairable);
        var repairs = Host.Settings.Repair && fault == ReplicaFault.StorageDamaged && (isRepairable || core is { HasLostEntries: true });
        var isOutage = Phase is ReplicaPhase.Starting { Startup.IsStorageUnavailable: true };
        var isJournalFault = fault == ReplicaFault.DiskFault && (isWriting || Phase is ReplicaPhase.Starting);
        Host.IsRepairable = false;
        Host.Health.Report(fault, repairs ? CorruptReplica.Describe(detail) : detail);
        Release();
        Site.ReportStoredLog(fault is ReplicaFault.StorageDamaged or ReplicaFault.Quarantined ? null : LastLog);
        var restarts = Host.RestartsOnRequest
            || fault is ReplicaFault.DiskFault or ReplicaFault.MachineFailed or ReplicaFault.HandlerStuck or ReplicaFault.RestoreFailed;
        Host.RestartsOnRequest = false;
        if (repairs)
            Phase = new ReplicaPhase.Corrupt(new CorruptReplica(Host, detail, core, isWriting, StartRepair));
        else if (restarts && !isPermanent)
            BackOff(isOutage ? Host.Settings.JournalRestartInterval : isJournalFault ? NextJournalRetryDelay() : NextRestartDelay());
    }

    /// <summary>Ends the current phase without a fault, and reads the storage again after a delay.</summary>
    public void Restart(TimeSpan delay)
    {
        Release();
        Host.Health.Recover();
        BackOff(delay);
    }

    /// <summary>Stops a replica whose site was replaced. Returns false if it was not.</summary>
    /// <param name="stored">What the journal holds, if no core runs on it.</param>
    public bool TryHalt(StartupResult? stored = null)
    {
        if (Host.Site is not { Role: SiteRole.Halted, Record.Primary: var primary })
            return false;
        Halt(
            stored,
            Host.Site.Contest
            ?? $"The site {primary} was promoted, so this site has halted. It keeps its data, which may include commands that {primary} "
                + "lacks. Copy its storage if you need them. Then make this site the standby with SiteClient.Rejoin. "
                + SiteInventory.DescribeRestore(Host.SiteSettings));
        return true;
    }

    /// <summary>Keeps a replica halted that has restarted during its site's promotion, and is not forked yet.</summary>
    private bool TryStayHalted(StartupResult stored)
    {
        if (Host.Site is not { Role: SiteRole.Promoting, Record.HaltedEpoch: { } halted }
            || stored.Group == default || stored.Group.Epoch > halted)
            return false;
        Halt(stored, "This site has halted, and is being promoted. If that call was interrupted, call SiteClient.Promote again.");
        return true;
    }

    private void Halt(StartupResult? stored, string detail)
    {
        var log = stored is null ? LastLog : SurvivorReports.Of(stored, Host);
        End(ReplicaFault.Superseded, detail, isPermanent: true);
        (LastLog, Phase) = (LastLog ?? log, new ReplicaPhase.Stopped(IsSiteHalted: true));
        if (stored is not null)
            LastStatus = StatusReports.Of(LastLog!, Host.Settings);
        Site.ReportStoredLog(LastLog);
    }

    [MemberNotNull(nameof(Host), nameof(DuplicateGroups), nameof(CopyCheck))]
    private void UseHost(ReplicaContext host)
    {
        Host = host;
        DuplicateGroups = new DuplicateGroupDetector(host, detail => End(ReplicaFault.TwoGroups, detail));
        CopyCheck = new CopyCheck(
            host,
            () => Recovery.Describe(isStopped: IsDeactivated || host.Health.Fault != ReplicaFault.None),
            StopAsCopy,
            detail => End(ReplicaFault.DiskFault, detail));
    }

    private void Expect(IReadOnlyList<MemberAddress> members)
    {
        _expected = members;
        (Phase as ReplicaPhase.Starting)?.Startup.Expect(members);
    }

    private void OnStartupCompleted(StartupResult startup)
    {
        // A failed restore stays reported while it is retried.
        if (startup.Restore is null)
        {
            Host.Health.Recover();
            Host.Health.OfProcess.OnStarted(Host.Settings);
            Host.ReportJoined();
        }

        if (TryHalt(startup) || TryBecomeDormant(startup) || TryStayHalted(startup))
            return;
        startup = startup with { IsInvited = startup.IsInvited || startup.Group == Recovery.InvitedBy };
        DuplicateGroups.IsSuccessor = GroupEpochs.IsRecovered(startup.Group.Epoch);
        RaftReplica core;
        try
        {
            var kind = startup.Kind ?? Host.MemberEntryOf(startup.Self).Kind;
            core = new RaftReplica(
                startup.Self,
                startup.Group,
                kind,
                startup.State,
                KeptSnapshots.OptionsFor(Host.Settings) with
                {
                    Seed = Host.Random.NextULong(),
                    MaxCommandBytes = Math.Max(Host.Settings.Raft.MaxCommandBytes, Host.Settings.ExemptMessages?.MaxBytes ?? 0),
                })
            {
                AnnouncedVersion = Host.AnnouncedLevel,
            };
        }
        catch (InvalidDataException corruption)
        {
            End(ReplicaFault.StorageDamaged, corruption.Message);
            return;
        }

        var incarnation = new ReplicaIncarnation(Host, startup, core, _incarnationNumber, _stateMachine, DuplicateGroups, End);
        Phase = new ReplicaPhase.Running(incarnation);
        incarnation.Start();
    }

    /// <summary>Returns true if the replica does not run a core on what it has read from its journal.</summary>
    private bool TryBecomeDormant(StartupResult startup)
    {
        if (!Recovery.ForbidsCore(startup))
            return false;
        var dormant = new DormantReplica(Host, startup, _stateMachine, Recovery.OnRecordWritten, Fail);
        (Phase, LastStatus) = (new ReplicaPhase.Dormant(dormant), StatusReports.Of(dormant.Report, Host.Settings));
        dormant.ReportFence();
        Site.ReportStoredLog(dormant.Report);
        Recovery.OnDormant(dormant, startup.Restore);
        return true;
    }

    /// <summary>Starts on the emptied log. Storage that is corrupt again before any entry is applied makes the replica back off.</summary>
    private void StartRepair()
    {
        Host.Acknowledged = default;
        var isFirst = Host.FaultsInARow == 0;
        var delay = NextRestartDelay();
        Restart(isFirst ? TimeSpan.Zero : delay);
    }

    private void Fail(ReplicaFault fault, string detail) => End(fault, detail);

    /// <summary>Stops the timers and children of the current phase, and leaves the replica stopped.</summary>
    private void Release()
    {
        if (Incarnation is { } incarnation)
            (LastStatus, LastGroup) = (StatusReports.Of(incarnation.Core, Host.Settings), incarnation.OwnGroup);
        LastLog = Incarnation is { } ended ? SurvivorReports.Of(ended.Core, Host) : null;
        Host.Metrics.Standby = null;
        Host.Timers.CancelAll();
        Host.Replies.Held.Clear();
        CopyCheck.OnIncarnationEnded();
        Host.Metrics.Role = ReplicaRole.None;
        Host.Metrics.HasLeader = false;
        Host.Health.SetStuckHandler(null);
        Incarnation?.Shutdown();
        Phase = new ReplicaPhase.Stopped();
        Children.StopAll();
    }

    private void BackOff(TimeSpan delay)
    {
        Host.Timers.StartSingleTimer(Signal.RestartDue, delay);
        Phase = new ReplicaPhase.BackingOff();
    }

    private void EndDelay()
    {
        Phase = new ReplicaPhase.BackingOff(IsDelayOver: true);
        StartIfDue();
    }

    /// <summary>
    /// Returns the restart backoff. A fault that recurs immediately would otherwise cause constant recoveries and elections.
    /// </summary>
    private TimeSpan NextRestartDelay()
    {
        Host.FaultsInARow = Math.Min(Host.FaultsInARow + 1, MaxFaultsInARow);
        return Backoff.Doubled(Host.Settings.JournalRestartInterval, Host.FaultsInARow - 1);
    }

    /// <summary>
    /// Returns the backoff, limited to what the cost of an attempt justifies. So the replica returns promptly when a database accepts
    /// writes again, but does not constantly read a large journal on a full disk.
    /// </summary>
    private TimeSpan NextJournalRetryDelay()
    {
        var limit = Math.Max(2 * Host.Settings.JournalRestartInterval.Ticks, ReadTimesPerRetry * (Host.JournalReadTime?.Ticks ?? 0));
        return TimeSpan.FromTicks(Math.Min(NextRestartDelay().Ticks, limit));
    }

    /// <summary>Stops, and reports nothing of the log. Its addresses would lead this node's tools and recoveries to the original.</summary>
    private void StopAsCopy(string detail)
    {
        End(ReplicaFault.CopiedStorage, detail, isPermanent: true);
        (LastStatus, LastGroup, LastLog) = (StatusReports.Empty(Host.Settings), default, null);
        Host.ReportToNode(PartState.Data, []);
        Site.ReportStoredLog(null);
    }

    /// <summary>
    /// Keeps the actor of a member that has moved away, and refuses all requests. It cannot be stopped and recreated, because Akka.Remote
    /// keeps delivering to a stopped actor after another actor has taken its path.
    /// </summary>
    private void Deactivate(bool isSuspension)
    {
        Release();
        if (!isSuspension)
            Host.Acknowledged = default;
        IsDeactivated = true;
        Host.ReportToSite(null);
        Host.LocalReplicas.Remove(Host.Settings.Name);
        Host.Health.Recover();
        Host.Metrics.Dispose();
        Host.Log.Write(Host.RoutineLevel, "Group {0}: member {1} no longer runs on this node.", Host.Settings.Name, Host.Settings.NodeName);
    }

    private void Reactivate(GroupSettings settings)
    {
        Release();
        Host.Metrics.Dispose();
        var former = Host;
        UseHost(new ReplicaContext(Host.Context, settings, Host.EffectExecutor));
        if (settings.Slot is { } slot)
        {
            // An outage of the database may have been a failover that has lost records.
            if (slot.Fence.Equals(former.Settings.Slot?.Fence))
                Host.Acknowledged = former.Acknowledged;
            Host.UpNodes = former.UpNodes;
            Host.AllUpNodes = former.AllUpNodes;
            DuplicateGroups.OnNodesKnown(new ClusterNodesKnown(former.UpNodes), configuration: null);
        }

        (_expected, IsDeactivated) = (null, false);
        Recovery.ForgetChange();
        EndDelay();
    }

    private enum Signal
    {
        RestartDue,
    }
}
