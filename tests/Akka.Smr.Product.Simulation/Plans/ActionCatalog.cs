using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Faults;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Plans;

/// <summary>The ways in which actions are scheduled.</summary>
internal enum ActionClass
{
    /// <summary>A machine's fault, which ends by itself after a few seconds.</summary>
    Fault,

    /// <summary>An operator's call whose work continues during the next actions.</summary>
    Change,

    /// <summary>An operator's procedure, or a mistake and its remedy. It ends when everything is healthy again.</summary>
    Runbook,

    /// <summary>A step of an upgrade. It is inserted anywhere among the other actions, and continues like a change.</summary>
    Upgrade,

    /// <summary>A mistake that destroys acknowledged data unnoticed. It runs last, after the workloads' checks.</summary>
    Destruction,
}

/// <summary>A kind of action. <c>Perform</c> returns false if it had nothing to act on.</summary>
internal sealed record ActionKind(string Name, ActionClass Class, Func<ProductRun, SeededRandom, bool> Perform, int Weight = 1)
{
    public Predicate<Layout> Fits { get; init; } = static _ => true;

    /// <summary>The number of servers that the primary needs at the time of the action.</summary>
    public int MinServers { get; init; }

    public bool NeedsRegion { get; init; }

    /// <summary>False for a later kind, which would change the plans of the regular run. It joins that run with written plans.</summary>
    public bool IsInFixedSeeds { get; init; } = true;

    /// <summary>Returns true if the action has something to act on before any other has changed the nodes.</summary>
    public bool TakesEffectIn(Layout layout) => Fits(layout) && layout.East >= MinServers;
}

/// <summary>Lists the actions from which a seed chooses.</summary>
internal static class ActionCatalog
{
    public static readonly IReadOnlyList<ActionKind> All =
    [
        Fault("kill", ProcessFaults.Kill, 2),
        Fault("crash", ProcessFaults.Crash, 3),
        Fault("leave", ProcessFaults.Leave),
        Fault("blackout", ProcessFaults.Blackout),
        Fault("pause", ProcessFaults.Pause, 2),
        Fault("quarantine", ProcessFaults.Quarantine),
        Fault("slow-threads", ProcessFaults.SlowThreads, 2),
        Fault(FaultInjector.Clock, ProcessFaults.WrongClock),
        Fault("isolate", NetworkFaults.Isolate, 3),
        Fault("one-way", NetworkFaults.CutOneWay, 2),
        Fault("lossy-network", NetworkFaults.LoseAndRepeat, 2),
        Fault("slow-network", NetworkFaults.Delay, 2),
        Fault("swap-addresses", NetworkFaults.SwapAddresses),
        Fault("cut-sites", NetworkFaults.CutSites, 4) with { Fits = TwoSites },
        Fault("slow-disk", DiskFaults.Slow, 2),
        Fault("stalled-disk", DiskFaults.Stall),
        Fault("full-disk", DiskFaults.Fill),
        Fault("failed-write", DiskFaults.FailWrite),
        Fault("unreadable-disk", DiskFaults.FailReads),
        new("split", ActionClass.Change, Reshaping.Split, 3) { NeedsRegion = true },
        new("merge", ActionClass.Change, Reshaping.Merge, 2) { NeedsRegion = true },
        new("move-replica", ActionClass.Change, Reshaping.MoveReplica, 3) { Fits = static layout => layout.East > 3, NeedsRegion = true },
        new("transfer", ActionClass.Change, Reshaping.TransferLeadership),
        new("snapshot", ActionClass.Change, Reshaping.TakeSnapshots),
        new("backup", ActionClass.Change, BackupAndRestore.TakeBackup),
        new("restore", ActionClass.Runbook, BackupAndRestore.Restore, 4),
        new(RestoreToTime.Name, ActionClass.Runbook, RestoreToTime.Perform, 3),
        new(TotalLoss.StartEmpty, ActionClass.Runbook, TotalLoss.StartWithoutStorage, 2) { Fits = OneSite, IsInFixedSeeds = false },
        new("recover", ActionClass.Runbook, LostMajority.Recover, 3) { MinServers = 3 },
        new("wipe-disk", ActionClass.Runbook, LostDisk.Wipe) { MinServers = 3 },
        new("corrupt-disk", ActionClass.Runbook, LostDisk.Corrupt) { MinServers = 3 },
        new("corrupt-minority", ActionClass.Runbook, CorruptMinority.Perform, 3) { MinServers = 3 },
        new("torn-write", ActionClass.Runbook, LostDisk.TearWrite) { MinServers = 3 },
        new("old-disk", ActionClass.Runbook, LostDisk.StartFromOldCopy) { MinServers = 3 },
        new("wipe-shard", ActionClass.Runbook, WipedShard.Perform, 2) { Fits = OneSite, NeedsRegion = true },
        new("resize", ActionClass.Runbook, NodeChanges.Resize, 2) { MinServers = 3 },
        new("move-nodes", ActionClass.Runbook, NodeChanges.Move),
        new("clone", ActionClass.Runbook, ClonedVolumes.Start, 2),
        new("deploy", ActionClass.Runbook, Rollouts.Deploy, 3),
        new("deploy-changed-handler", ActionClass.Runbook, Rollouts.DeployChangedHandler) { MinServers = 3 },
        new("deploy-failing-upgrade", ActionClass.Runbook, Rollouts.DeployFailingUpgrade),
        new("add-group", ActionClass.Runbook, GroupRollouts.AddGroup) { IsInFixedSeeds = false },
        new("add-region", ActionClass.Runbook, GroupRollouts.AddRegion) { IsInFixedSeeds = false },
        new("remove-part", ActionClass.Runbook, GroupRollouts.Remove) { IsInFixedSeeds = false },
        new("trust-status", ActionClass.Runbook, TrustedStatus.Perform, 2) { MinServers = 3 },
        new("depose-leader", ActionClass.Runbook, LongOutages.DeposeLeader, 2) { MinServers = 3 },
        new("fall-behind", ActionClass.Runbook, LongOutages.FallBehind, 2),
        new("idle", ActionClass.Runbook, Reshaping.Idle),
        new("scrub-corrupt-row", ActionClass.Runbook, RunningDisks.CorruptAndScrub),
        new("out-of-space", ActionClass.Runbook, RunningDisks.RunOutOfSpace),
        new("switch-over", ActionClass.Runbook, SiteRunbooks.SwitchOver, 6) { Fits = TwoSites },
        new("promote", ActionClass.Runbook, SiteRunbooks.LosePrimary, 8) { Fits = TwoSites },
        new("opposed-switch-overs", ActionClass.Runbook, RivalCalls.OpposeSwitchOvers, 4) { Fits = TwoSites, IsInFixedSeeds = false },
        new("rival-promotions", ActionClass.Runbook, RivalCalls.PromoteBothSites, 3) { Fits = TwoSites, IsInFixedSeeds = false },
        new("wipe-primary", ActionClass.Runbook, SiteRunbooks.WipePrimary, 2) { Fits = TwoSites },
        new("wipe-standby", ActionClass.Runbook, SiteRunbooks.WipeStandby, 2) { Fits = TwoSites },
        new("change-lease", ActionClass.Runbook, LeaseRunbooks.Change, 2) { Fits = TwoSites },
        new("promote-by-lease", ActionClass.Runbook, LeaseRunbooks.Promote, 12) { Fits = static layout => layout.HasLease },
        new("promote-halted", ActionClass.Runbook, SiteRunbooks.PromoteHaltedSite, 2) { Fits = TwoSites },
        new("resize-standby", ActionClass.Runbook, SiteLists.ResizeStandby, 2) { Fits = TwoSites },
        new("promote-grown", ActionClass.Runbook, SiteLists.PromoteGrownStandby) { Fits = SmallStandbyWithLease },
        new(HoldRelease.Name, ActionClass.Upgrade, HoldRelease.Perform) { Fits = static layout => layout.IsHeld },
        new("old-majority", ActionClass.Destruction, OldVolumes.FormMajority) { Fits = static one => OneSite(one) && !one.HasWitness },
        new("old-primary", ActionClass.Destruction, OldVolumes.RollBackPrimary) { Fits = TwoSites },
    ];

    /// <summary>The actions that need members which follow the cluster. Only <see cref="ClusterPlanDrawer"/> chooses them.</summary>
    public static readonly IReadOnlyList<ActionKind> InCluster =
    [
        Fault("down", ClusterFaults.Down) with { Fits = Follows },
        new(ClusterFaults.StoppedClock, ActionClass.Fault, ClusterFaults.StopClock) { Fits = Follows },
        new("surge", ActionClass.Runbook, Orchestrator.Surge, 4) { Fits = Follows },
        new("stop-first", ActionClass.Runbook, Orchestrator.StopFirst, 3) { Fits = Follows },
        new("blue-green", ActionClass.Runbook, Orchestrator.BlueGreen) { Fits = Follows },
        new("scale", ActionClass.Runbook, Orchestrator.Scale, 2) { Fits = Follows },
        new("lose-node", ActionClass.Runbook, Orchestrator.LoseNode, 2) { Fits = Follows },
        new("restart", ActionClass.Runbook, Orchestrator.Restart) { Fits = Follows },
        new("suspend", ActionClass.Runbook, Orchestrator.Suspend, 2) { Fits = Follows },
        new(TotalLoss.ScaleToZero, ActionClass.Runbook, TotalLoss.StopAll, 2) { Fits = static one => one.Follows == FollowMode.Moves },
        Fault("lose-database", ClusterFaults.LoseDatabase, 2) with { Fits = HasSlots },
        Fault("lose-connections", ClusterFaults.LoseConnections, 4) with { Fits = HasSlots },
        new("long-outage", ActionClass.Runbook, ClusterFaults.LoseDatabaseForLong) { Fits = HasSlots },
        new("full-stop", ActionClass.Runbook, Orchestrator.FullStop, 2) { Fits = HasSlots },
        new("suspend-majority", ActionClass.Runbook, SuspendedMajority.Perform, 4) { Fits = HasSlots },
        new("crowd-zone", ActionClass.Runbook, CrowdedZone.Perform, 8) { Fits = static one => HasSlots(one) && one.HasZones },
    ];

    /// <summary>The actions that need a standby of the slots' database.</summary>
    public static readonly IReadOnlyList<ActionKind> Failovers =
    [
        new("fail-over", ActionClass.Runbook, DatabaseFailover.UnderLoad, 5) { Fits = FailsOver },
        new("fail-over-to-second-standby", ActionClass.Runbook, DatabaseFailover.ToSecondStandby, 2) { Fits = FailsOver },
        new("fail-over-in-rollout", ActionClass.Runbook, DatabaseFailover.InRollout, 2) { Fits = FailsOver },
        new("fail-over-after-takeover", ActionClass.Runbook, DatabaseFailover.AfterTakeover) { Fits = FailsOver },
        new("fail-over-without-holders", ActionClass.Runbook, DatabaseFailover.Synchronous) { Fits = FailsOver },
    ];

    /// <summary>An action for the workload <c>money</c>. It is paired with no other, so it takes no turn among the actions.</summary>
    public static readonly ActionKind RestoreRegions =
        new(RegionRestores.Name, ActionClass.Runbook, RegionRestores.Perform) { Fits = static one => OneSite(one) && !Follows(one) };

    private static IEnumerable<ActionKind> Known => All.Concat(InCluster).Concat(Failovers).Append(RestoreRegions);

    public static ActionKind Find(string name) => Known.FirstOrDefault(kind => kind.Name == name)
        ?? throw new FormatException($"There is no action '{name}'. Choose from {string.Join(", ", Known.Select(kind => kind.Name))}.");

    private static ActionKind Fault(string name, FaultStart start, int weight = 1) =>
        new(name, ActionClass.Fault, (run, random) => run.Faults.Inject(name, start, random), weight);

    private static bool Follows(Layout layout) => layout.IsInCluster;

    private static bool HasSlots(Layout layout) => layout.Follows == FollowMode.Slots;

    private static bool FailsOver(Layout layout) => layout.HasDatabaseStandby;

    private static bool OneSite(Layout layout) => !layout.HasStandby;

    private static bool TwoSites(Layout layout) => layout.HasStandby;

    private static bool SmallStandbyWithLease(Layout layout) => layout is { HasLease: true, West: 1 };
}
