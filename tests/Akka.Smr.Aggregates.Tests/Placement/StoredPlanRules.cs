using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Serialization;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>
/// These formats are stored in the log and the snapshots of every region, so they must stay readable in all later versions.
/// </summary>
[Collection(nameof(OneSystem))]
public sealed class StoredPlanRules
{
    private static readonly RegionNode Node = new("n1", "akka.tcp://s@h:1", "z") { IsLeaving = true, HeardAt = TimeSpan.FromSeconds(5) };
    private static readonly RegionGroup Group = new(3, ["n1", "n2"]) { Joining = "n4", Leaving = "n1", HasMoved = true };
    private static readonly RegionPlan Plan =
        new() { Version = 7, Replicas = 3, IsHeld = true, Nodes = [Node], Groups = [Group], Slices = [3, 3] };
    private static readonly RegionParameters Parameters =
        new(3, 32, 5) { Moves = 2, AwayAfter = TimeSpan.FromSeconds(20), GoneAfter = TimeSpan.FromMinutes(30) };

    private static readonly RegionHandover Handover = new(9, 3, 4, [5, 6]);
    private static readonly TransferBatchId BatchId = new(9, 70);
    private static readonly TransferDecision Decision = new(BatchId, "no", 7);
    private static readonly TransferChunk Chunk = new(BatchId, "AB", 9, 3, new byte[] { 251, 239, 190 });
    private static readonly ShardLoad Load = new(5, 1, 2, 3, 4);

    private static readonly SubscriberRow Subscriber = new("n")
    {
        Token = 7,
        Source = "s",
        Positions = "1:2:3",
        Runner = "r",
        Renewals = 8,
        LagMs = 9,
        Problem = "p",
        IsStopped = true,
        Skipped = [new SkippedPosition("1:1:2", 4)],
    };

    private const string SubscriberJson =
        """{"Name":"n","Token":7,"Source":"s","Positions":"1:2:3","Runner":"r","Renewals":8,"LagMs":9,"Problem":"p","IsStopped":true"""
        + ""","Skipped":[{"Position":"1:1:2","Aggregate":4}]}""";

    private const string BatchIdJson = """{"Handover":9,"Index":70}""";
    private const string DecisionJson = $$"""{"Leg":{{BatchIdJson}},"Refusal":"no","Mark":7}""";
    private const string ChunkJson = $$"""{"Leg":{{BatchIdJson}},"Hash":"AB","Length":9,"Offset":3,"Bytes":"++++"}""";
    private const string PositionJson = $$"""{"Decided":{{BatchIdJson}},"Closed":8,"Outgoing":null}""";
    private const string LoadJson = """{"Shard":5,"Slices":1,"Aggregates":2,"Bytes":3,"Commands":4}""";
    private const string LimitsJson =
        """{"WeighInterval":"00:00:20","SplitAboveBytes":67108864,"SplitAboveCommands":5000,"MergeAfter":"00:10:00","MinShards":0,"MaxShards":256}""";
    private const string HandoverJson = """{"Number":9,"From":3,"To":4,"Slices":[5,6]}""";

    private const string PlanJson =
        """{"Version":7,"Replicas":3,"IsHeld":true,"Nodes":[{"Name":"n1","Address":"akka.tcp://s@h:1","Zone":"z","IsLeaving":true,"HeardAt":"00:00:05"}],"Groups":[{"Number":3,"Members":["n1","n2"],"Joining":"n4","Leaving":"n1","HasMoved":true}],"Slices":[3,3]}""";
    private const string ParametersJson =
        """{"Nodes":3,"Shards":32,"Replicas":5,"Moves":2,"AwayAfter":"00:00:20","GoneAfter":"00:30:00"}""";

    private readonly OneSystem _one;
    private readonly PlanSerializer _serializer;

    public StoredPlanRules(OneSystem one)
    {
        AggregateSerializer.Bind(one.System);
        (_one, _serializer) = (one, new PlanSerializer((ExtendedActorSystem)one.System));
    }

    internal static IReadOnlyList<(string Manifest, string Json, object Message)> Formats =>
    [
        ("bring-in-1", """{"Group":3,"Node":"n1","Address":"a","At":["b","c"]}""", new AddReplica(3, "n1", "a", ["b", "c"])),
        ("stamp-clock-1", """{"Stamp":5,"HasUnstamped":true,"ForkedAt":3}""", new StampClockPart(5, true, 3)),
        ("close-stamp-1", """{"Slice":1,"Stamp":5,"IsIssued":true}""", new CloseStamp(1, 5, true)),
        ("get-stamp-1", """{"Slice":1,"Regions":["r"]}""", new GetStamp(1, ["r"])),
        (
            "stamp-1", """{"Status":1,"Stamp":5,"Served":"AQ==","OldestLock":3,"IsPinned":true,"Detail":"d"}""",
            new ShardStamp(StampStatus.Open, 5) { Served = [1], OldestLock = 3, IsPinned = true, Detail = "d" }),
        ("get-stamp-1", """{"Slice":1,"Regions":["r"],"IsForOrder":true}""", new GetStamp(1, ["r"]) { IsForOrder = true }),
        ("close-stamp-1", """{"Slice":1,"Stamp":5,"IsIssued":true,"IsForOrder":true}""", new CloseStamp(1, 5, true) { IsForOrder = true }),
        (
            "stamp-1",
            """{"Status":0,"Stamp":5,"Served":"AQ==","OldestLock":0,"IsPinned":false,"Detail":"","FeedEnds":[{"Shard":2,"Offset":7}],"""
            + "\"UnarchivedBytes\":9}",
            new ShardStamp(StampStatus.Done, 5) { Served = [1], FeedEnds = [new(2, 7)], UnarchivedBytes = 9 }),
        ("brought-in-1", """{"Group":3,"Node":"n1"}""", new ReplicaAdded(3, "n1")),
        ("send-off-1", """{"Group":3,"Node":"n1","At":["b"]}""", new RemoveReplica(3, "n1", ["b"])),
        ("sent-off-1", """{"Group":3,"Node":"n1"}""", new ReplicaRemoved(3, "n1")),
        ("disowned-1", """{"Group":3,"Node":"n1"}""", new ReplicaLost(3, "n1")),
        ("hold-1", """{"IsHeld":true}""", new PauseMoves(IsHeld: true)),
        ("bootstrapped-1", """{"Shards":[3]}""", new RecordBootstraps([3])),
        ("reserve-numbers-1", """{"Numbers":[3]}""", new ReserveShardNumbers([3])),
        ("plan-1",
            """{"Version":0,"Replicas":0,"IsHeld":false,"Nodes":[],"Groups":[{"Number":3,"Members":[],"Joining":null,"Leaving":null,"""
            + """ "HasMoved":false,"IsBootstrapped":true}],"Slices":[],"RecordsBootstraps":true,"Origin":"7","NodesWithOtherPlan":["n4"]}"""
                .TrimStart(),
            new RegionPlan
            {
                Groups = [new RegionGroup(3, []) { IsBootstrapped = true }], RecordsBootstraps = true, BootstrapId = "7",
                NodesWithOtherPlan = ["n4"],
            }),
        ("enlist-1", $$"""{"Name":"n1","Address":"a","Zone":"z","Terms":{{ParametersJson}},"Known":6,"IsKeeper":false,"Origin":""}""",
            new NodeHeartbeat("n1", "a", "z", Parameters, 6) { BootstrapId = "" }),
        ("carry-1", $$"""{"What":{{HandoverJson}},"FromAt":[],"ToAt":[],"NeedsRecord":true}""",
            new RunHandover(Handover, [], []) { NeedsRecord = true }),
        ("enlist-1",
            $$"""{"Name":"n1","Address":"a","Zone":"z","Terms":{{ParametersJson[..^1]}},"Follow":"""
            + """{"Coordinators":3,"BalanceAfter":"00:00:00"}},"Known":6,"IsKeeper":false,"IsDeparting":true,"IsRemovable":true,"""
            + """ "IsOutOfTime":true,"OutsideCluster":["n2"]}""".TrimStart(),
            new NodeHeartbeat("n1", "a", "z", Parameters with { Follow = new FollowParameters(3, TimeSpan.Zero) }, 6)
            {
                IsDeparting = true, IsRemovable = true, IsOutOfTime = true, OutsideCluster = ["n2"],
            }),
        ("state-1",
            """{"Plan":{"Version":0,"Replicas":0,"IsHeld":false,"Nodes":[{"Name":"n1","Address":"a","Zone":"","IsLeaving":false,"""
            + """ "HeardAt":"00:00:00","IsDeparting":true,"IsOutOfTime":true,"IsLost":true}],"Groups":[{"Number":3,""".TrimStart()
            + """ "Members":[],"Joining":null,"Leaving":null,"HasMoved":false,"KeptOn":["n4"],""".TrimStart()
            + """ "IsLeavingEarly":true}],"Slices":[]},""".TrimStart()
            + """ "Terms":null,"BalanceAt":"00:00:01"}""".TrimStart(),
            new PlanState(
                new RegionPlan
                {
                    Nodes = [new RegionNode("n1", "a", "") { IsDeparting = true, IsOutOfTime = true, IsLost = true }],
                    Groups = [new RegionGroup(3, []) { KeptOn = ["n4"], IsLeavingEarly = true }],
                },
                null) { BalanceAt = TimeSpan.FromSeconds(1) }),
        ("plan-changed-1", "{}", new PlanChanged()),
        ("unplanned-1", """{"Group":3,"Node":"n4"}""", new UnplannedMember(3, "n4")),
        ("replica-kept-1", """{"Group":3,"Node":"n4"}""", new ReplicaKept(3, "n4")),
        ("replica-released-1", """{"Group":3,"Node":"n4","IsEmpty":true}""", new ReplicaReleased(3, "n4", IsEmpty: true)),
        ("alive-1", """{"Name":"n1"}""", new NodeAlive("n1")),
        ("news-1", """{"Plan":null,"IsPaused":true}""", new PlanUpdate(null) { IsPaused = true }),
        ("news-1", """{"Plan":null,"LastShard":103}""", new PlanUpdate(null) { LastShard = 103 }),
        ("dismiss-pods-1", """{"Pods":["a-3"],"IsLeaving":true}""", new DismissPods(["a-3"], IsLeaving: true)),
        ("state-1",
            """{"Plan":{"Version":0,"Replicas":0,"IsHeld":false,"Nodes":[],"Groups":[],"Slices":[]},"Terms":null,"DrainedPods":["a-3"]}""",
            new PlanState(new RegionPlan(), null) { DrainedPods = ["a-3"] }),
        ("dismiss-1", """{"Node":"n1","IsLeaving":true}""", new DismissNode("n1", IsLeaving: true)),
        ("move-1", """{"Group":3,"From":"n1","To":"n4"}""", new MoveMember(3, "n1", "n4")),
        ("enlist-1", $$"""{"Name":"n1","Address":"a","Zone":"z","Terms":{{ParametersJson}},"Known":6,"IsKeeper":true}""", new NodeHeartbeat(
            "n1", "a", "z", Parameters, 6) { IsCoordinatorMember = true }),
        ("get-1", """{"Known":6}""", new GetPlan(6)),
        ("show-1", "{}", new ShowPlan()),
        ("news-1", $$"""{"Plan":{{PlanJson}}}""", new PlanUpdate(Plan)),
        ("news-1", """{"Plan":null}""", new PlanUpdate(null)),
        ("read-plan-1", """{"Offset":8,"MostBytes":16}""", new ReadPlan(8, 16)),
        ("page-1", """{"Stamp":-5,"Length":9,"Bytes":"AQ=="}""", new PlanPage(-5, 9, [1])),
        ("plan-1", PlanJson, Plan),
        ("state-1", $$"""{"Plan":{{PlanJson}},"Terms":{{ParametersJson}}}""", new PlanState(Plan, Parameters)),
        ("plan-1", $$"""{"Version":8,"Replicas":3,"IsHeld":false,"Nodes":[],"Groups":[],"Slices":[],"Handovers":[{{HandoverJson}}]}""",
            new RegionPlan { Version = 8, Replicas = 3, Handovers = [Handover] }),
        ("carry-1", $$"""{"What":{{HandoverJson}},"FromAt":["a"],"ToAt":["b"]}""", new RunHandover(Handover, ["a"], ["b"])),
        ("handed-over-1", """{"Number":9,"Slices":[5]}""", new HandoverCompleted(9, [5])),
        ("weighed-1", $$"""{"Node":"n1","Limits":{{LimitsJson}},"Loads":[{{LoadJson}}]}""", new ShardStatsReport(
            "n1", new GrowthSettings(), [Load])),
        ("load-1", """{"Shards":[{"Shard":5,"Slices":1,"Aggregates":2,"Bytes":3,"Commands":4,"LacksIdleCore":true}]}""",
            new RegionLoad([Load with { LacksIdleCore = true }])),
        ("load-1",
            """{"Shards":[{"Shard":5,"Slices":1,"Aggregates":2,"Bytes":3,"Commands":4,"BusyPercent":80,"IsSaturated":true"""
            + ""","HasHotSlice":true,"SessionBytes":2}]}""",
            new RegionLoad([Load with { BusyPercent = 80, IsSaturated = true, HasHotSlice = true, SessionBytes = 2 }])),
        ("plan-1", """{"Version":0,"Replicas":0,"IsHeld":false,"Nodes":[],"Groups":[],"Slices":[],"HasLargeShards":true}""",
            new RegionPlan { HasLargeShards = true }),
        ("show-load-1", "{}", new ShowLoad()),
        ("load-1", $$"""{"Shards":[{{LoadJson}}]}""", new RegionLoad([Load])),
        ("split-1", """{"Shard":3}""", new SplitShard(3)),
        ("merge-1", """{"Shard":3,"Into":4}""", new MergeShard(3, 4)),
        ("get-subscriber-1", """{"Name":"n","WithSkipped":true}""", new GetSubscriber("n", WithSkipped: true)),
        ("subscriber-1", $$"""{"Row":{{SubscriberJson}},"Skipped":1,"IsSuspended":true}""", new SubscriberReply(Subscriber, 1, true)),
        ("list-subscribers-1", "{}", new ListSubscribers()),
        ("subscribers-1", """{"Names":["n"]}""", new SubscriberNames(["n"])),
        ("write-subscriber-1", $$"""{"Token":6,"Row":{{SubscriberJson}},"IsReset":true,"Retried":"1:2:3","Erased":[4]}""",
            new WriteSubscriber(6, Subscriber) { IsReset = true, Retried = "1:2:3", Erased = [4] }),
        ("renew-subscriber-1", """{"Name":"n","Token":7}""", new RenewSubscriber("n", 7)),
        ("probe-runner-1", """{"Name":"n","Asker":"a"}""", new ProbeRunner("n", "a")),
        ("runner-sign-1", """{"Asker":"a","Token":7,"Checks":2}""", new RunnerSign("a", 7, 2)),
        ("remove-subscriber-1", """{"Name":"n"}""", new RemoveSubscriber("n")),
        ("plan-1",
            $$"""{"Version":0,"Replicas":0,"IsHeld":false,"Nodes":[],"Groups":[],"Slices":[],"SavedSubscribers":[{{SubscriberJson}}]}""",
            new RegionPlan { SavedSubscribers = [Subscriber] }),
        ("check-event-1", """{"Body":"AQ=="}""", new CheckEvent([1])),
        ("weigh-1", "{}", new GetShardStats()),
        ("erase-1", "{}", new EraseAggregate()),
        ("erase-1", """{"IsRepeated":true,"IsOfUsedId":true,"Seen":{"Shard":2,"Index":7}}""",
            new EraseAggregate { IsRepeated = true, IsOfUsedId = true, Seen = new SeenLog(2, 7) }),
        ("settle-erasures-1", """{"UpTo":7}""", new SettleErasures(7)),
        ("record-start-1", """{"UtcTicks":7}""", new RecordStart(7)),
        ("starts-1", """{"Times":[7,9]}""", new RegionStarts([7, 9])),
        ("erased-1", "{}", new AggregateErased()),
        ("purge-feed-1", """{"UpTo":9}""", new PurgeFeed(9)),
        ("purge-replies-1", """{"Region":"a","Erased":[7],"From":""}""", new PurgeReplies("a", [7], "")),
        ("find-key-1", """{"Id":"a","Key":7}""", new Protocol.Keys.FindKey("a", 7)),
        ("count-orphaned-effects-1", "{}", new CountOrphanedEffects()),
        ("list-set-aside-1", """{"After":"a","MaxBytes":2}""", new ListSetAsideWork("a", 2)),
        ("set-aside-1",
            """{"Items":[{"AggregateId":"a","Name":"n","IsEffectResult":false,"MessageType":"T","Attempts":0,"Failure":"f","FailedAt":"""
            + "\"0001-01-01T00:00:00+00:00\"}],\"Next\":\"b\"}",
            new SetAsidePage([new SetAsideWork { AggregateId = "a", Name = "n", MessageType = "T", Failure = "f" }], "b")),
        ("resolve-set-aside-1", """{"Name":"n","Retries":true}""", new ResolveSetAsideWork("n", Retries: true)),
        ("list-aggregates-1", """{"Slice":1,"After":"a"}""", new ListAggregates(1, "a")),
        ("aggregate-ids-1", """{"Ids":["a"],"Next":null,"IsLocked":false}""", new AggregateIdPage(["a"], null)),
        ("rebuild-1",
            """{"Version":2,"Patience":"00:00:00","WaitsForHistory":false,"Writes":true,"AcceptsUnverified":false,"ShowsStates":false}""",
            new RebuildAggregate(2, default) { Writes = true }),
        ("rebuild-reply-1", """{"Status":0,"Outcome":3,"Detail":"d","StateBefore":"AQ==","StateAfter":null}""",
            RebuildReply.Of(RebuildOutcome.Incomplete, "d") with { StateBefore = [1] }),
        ("rebuilt-1", "{}", new AggregateRebuilt()),
        ("weight-1", """{"Slices":1,"Aggregates":2,"Bytes":3,"Commands":4,"At":"00:00:00"}""", new ShardStats(1, 2, 3, 4, default)),
        ("inspect-1", "{}", new InspectAggregate()),
        ("inspected-1", """{"Exists":true,"Sequence":2,"StateType":"T","State":"5","Timers":[],"PendingEffects":1,"IsImporting":false}""",
            new AggregateReport(true, 2, "T", "5", [], 1, false)),
        ("inspect-1", """{"OnlyLocation":true}""", new InspectAggregate { OnlyLocation = true }),
        ("inspected-1",
            """{"Exists":false,"Sequence":0,"StateType":"","State":"","Timers":[],"PendingEffects":0,"IsImporting":false,"Location":"""
            + """{"Ends":[{"Shard":1,"Offset":2}],"Lock":3,"Version":{"Incarnation":0,"Sequence":0}}}""",
            new AggregateReport(false, 0, "", "", [], 0, false) { Location = new EventLocation([new(1, 2)], 3) }),
        ("begin-recovery-1", "{}", new BeginRecovery()),
        ("begin-recovery-1", """{"PreparedIn":0}""", new BeginRecovery { PreparedIn = 0 }),
        ("begin-recovery-1", """{"IsRelease":true}""", new BeginRecovery { IsRelease = true }),
        ("place-shards-1", """{"Shards":[{"Shard":3,"Members":[]}]}""", new PlaceShards([new ShardPlacement(3, [])])),
        ("findings-1", """{"RecoveredShards":[3],"Doubts":[0,1],"LostShards":[4],"AbandonedShards":[4,5]}""",
            new RecordFindings([3], [0, 1]) { LostShards = [4], AbandonedShards = [4, 5] }),
        ("adopt-site-1", """{"Nodes":["e1"],"UnusedShards":[3]}""", new AdoptSite(["e1"], [3])),
        ("finish-recovery-1", """{"Slices":[3],"LastHandover":9}""", new FinishRecovery([3], 9)),
        ("finish-recovery-1", """{"Slices":[3],"LastHandover":9,"OnlyIfBegunAt":"00:00:01"}""",
            new FinishRecovery([3], 9) { OnlyIfBegunAt = TimeSpan.FromSeconds(1) }),
        ("recovery-1",
        """{"BegunAt":"00:00:00","MinVersion":7,"LastHandover":9,"IsFinished":true,"RecoveredShards":[3],"LostShards":[],"Doubts":[]}""",
            new RecoveryState { MinVersion = 7, LastHandover = 9, IsFinished = true, RecoveredShards = [3] }),
        ("stop-handovers-1", """{"UpTo":9}""", new StopHandovers(9)),
        ("get-slices-1", "{}", new GetHoldings()),
        ("slices-1", $$"""{"Position":{{PositionJson}},"Owners":[3],"OutgoingTo":4,"OutgoingSlices":[5],"IsUnconfirmed":true}""",
            new Holdings(new HandoverPosition(BatchId, 8, null), [3], 4, [5], true)),
        ("assign-slices-1", $$"""{"Expected":{{PositionJson}},"Owners":[3]}""",
            new AssignSlices(new HandoverPosition(BatchId, 8, null), [3])),
        ("where-is-1", """{"Slice":5}""", new GetSliceOwner(5)),
        ("elsewhere-1", """{"Shard":4,"IsQuery":true}""", new WrongShard(4, true)),
        ("give-1", $$"""{"What":{{HandoverJson}},"Heard":{{DecisionJson}},"Next":2}""", new AdvanceHandover(Handover, Decision, 2)),
        ("giving-1", $$"""{"Open":{{BatchIdJson}},"Slices":[5]}""", new HandoverProgress(BatchId, [5])),
        ("read-cargo-1", $$"""{"Leg":{{BatchIdJson}},"Mark":1,"Offset":2,"MostBytes":3}""", new ReadTransferChunk(BatchId, 1, 2, 3)),
        ("read-cargo-1", $$"""{"Leg":{{BatchIdJson}},"Mark":1,"Offset":2,"MostBytes":3,"After":"AQ=="}""",
            new ReadTransferChunk(BatchId, 1, 2, 3) { After = "AQ==" }),
        ("receipt-1", """{"Bytes":0,"Verdict":null,"After":""}""", new TransferAck(0, null) { After = "" }),
        ("transfer-page-1", $$"""{"Chunk":{{ChunkJson}}}""", new TransferPage(Chunk)),
        ("forked-transfer-1", $$"""{"Chunk":{{ChunkJson}},"IsPage":true}""", new ForkedTransfer(Chunk, IsPage: true)),
        ("ordered-transfer-1", $$"""{"Chunk":{{ChunkJson}},"IsPage":true}""", new LinkedTransfer(Chunk, IsPage: true)),
        ("key-transfer-1", $$"""{"Chunk":{{ChunkJson}}}""", new Protocol.Keys.KeyTransfer(Chunk)),
        ("forked-slices-1", "{}", new ForkedSlices()),
        ("move-to-disk-1", "{}", new MoveToDisk()),
        ("get-disk-status-1", "{}", new GetDiskStatus()),
        ("disk-status-1", """{"IsOnDisk":true,"Next":{"Step":4},"Obstacle":"no"}""", new DiskStatus(true, new UpgradeRows(4), "no")),
        ("upgrade-rows-1", """{"Step":4}""", new UpgradeRows(4)),
        (
            "disk-layout-1",
            $$"""{"NextSegment":3,"Segments":[{"Slice":5,"Number":1,"Aggregates":2,"Bytes":9}],"Incoming":{"Batch":{{BatchIdJson}},"""
            + """ "After":"","Segments":[]},"Upgrades":[2],"Upgrading":{"Oldest":2,"After":"AQ==","EndSegment":2,"Step":4}}""".TrimStart(),
            new DiskLayout(3, [new SegmentInfo(5, 1, 2, 9)], new IncomingPages(BatchId, "", []), [2], new UpgradeProgress(2, [1], 2, 4))),
        ("piece-1", ChunkJson, Chunk),
        ("refuse-leg-1", $$"""{"Leg":{{BatchIdJson}},"Why":"no"}""", new RejectTransferBatch(BatchId, "no")),
        ("receipt-1", $$"""{"Bytes":0,"Verdict":{{DecisionJson}}}""", new TransferAck(0, Decision)),
        (
            "holdings-1",
            $$$"""{"Come":{"5":{"Index":1,"Ticks":-2,"Trail":[{"Shard":3,"Offset":4}]}},"Gone":{"5":0},"Leaving":{"Id":{{{BatchIdJson}}},"To":4,"Slices":{},"Timers":[{"Key":"k","LeftTicks":1,"IntervalTicks":2,"Command":""}],"Calls":["AQ=="]},"Closed":8,"Arriving":[{{{ChunkJson}}}],"Decided":{{{DecisionJson}}}}""",
            new SliceOwnership
            {
                Received = Of(new SliceOffsets(1, -2, [new ShardFeedOffset(3, 4)])),
                MovedOut = Of(0),
                OutgoingBatch = new TransferBatch(
                    BatchId, 4, SliceOwnership.Untouched.Received, [new SuspendedTimer("k", 1, 2, default)], [[1]]),
                Closed = 8,
                IncomingChunks = [Chunk],
                Decided = Decision,
            }),
        (
            "state-1",
            $$$"""{"Plan":{"Version":0,"Replicas":0,"IsHeld":false,"Nodes":[],"Groups":[{"Number":3,"Members":[],"Joining":null,"Leaving":null,"HasMoved":false,"IsUnused":true}],"Slices":[],"FoundedWith":2},"Terms":null,"Growth":{"Limits":{{{LimitsJson}}},"Able":["n1"],"Loads":{"5":{{{LoadJson}}}},"SmallSince":{"5":"00:00:00"},"LastHandover":9,"LastShard":3}}""",
            new PlanState(new RegionPlan { FoundedWith = 2, Groups = [new RegionGroup(3, []) { IsUnused = true }] }, null)
            {
                Growth = new GrowthState(new GrowthSettings())
                {
                    Able = ["n1"],
                    Loads = Of(Load),
                    SmallSince = Of(TimeSpan.Zero),
                    LastHandover = 9,
                    LastShard = 3
                },
            }),
    ];

    [Fact]
    public void Serialized_formats_never_change()
    {
        foreach (var (manifest, json, message) in Formats)
        {
            Assert.Same(_serializer.GetType(), _one.System.Serialization.FindSerializerFor(message).GetType());
            Assert.Equal(manifest, _serializer.Manifest(message));
            Assert.Equal(json, Encoding.UTF8.GetString(_serializer.ToBinary(message)));
            Assert.Equal(
                json, Encoding.UTF8.GetString(_serializer.ToBinary(_serializer.FromBinary(Encoding.UTF8.GetBytes(json), manifest))));
        }
    }

    [Theory]
    [InlineData("plan-1", "")]
    [InlineData("plan-1", "null")]
    [InlineData("plan-1", """{"Version":"x"}""")]
    [InlineData("enlist-9", "{}")]
    public void Invalid_input_throws_SerializationException_which_keeps_the_connection_open(string manifest, string json) =>
        Assert.Throws<SerializationException>(() => _serializer.FromBinary(Encoding.UTF8.GetBytes(json), manifest));

    [Fact]
    public void Transfer_payload_format_never_changes()
    {
        var batch = """{"Id":{"Handover":9,"Index":70},"To":4,"Slices":{},"Timers":[],"Calls":[]}"""u8;
        byte[] bytes = [8, 2, 18, (byte)batch.Length, .. batch, 26, 8, 10, 6, 10, 1, (byte)'a', 18, 1, 7, 34, 1, 3];

        var payload = TransferPayload.Read(bytes);

        Assert.Equal(
            (2, BatchId, "a", 1), (payload.Version, payload.Batch.Id, payload.Aggregates.Aggregates.Single().Id, payload.Sessions.Length));
        Assert.Equal(bytes, payload.Write());
    }

    private static ImmutableSortedDictionary<int, T> Of<T>(T value) => ImmutableSortedDictionary<int, T>.Empty.Add(5, value);
}
