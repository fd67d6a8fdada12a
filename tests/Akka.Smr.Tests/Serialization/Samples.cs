using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Samples of every message type that is serialized. Each field is set in one sample and unset in another.</summary>
internal static class Samples
{
    public static readonly GroupId Group = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"), 3);
    private static readonly Identity Ann = new(new MemberId(0x1122334455667788), new StorageId(-2));
    public static readonly Identity Bob = new(new MemberId(7), new StorageId(0x7766554433221100));
    private static readonly EntryId At = new(new LogIndex(300), new Term(5));

    public static SnapshotMeta Snapshot { get; } = new(
        Group,
        At,
        Raft.Membership.Configuration.Create(
            [new Member(Ann, MemberRole.Voter, MemberKind.Full, 2, "n1|akka.tcp://s@h:1"), new Member(Bob, MemberRole.Learner)]),
        new LogIndex(17),
        123_456_789,
        new StorageId(-1),
        1L << 40,
        0xFEDCBA9876543210);

    public static ReadOnlyMemory<Entry> Entries { get; } = new[]
    {
        new Entry(new EntryId(new LogIndex(301), new Term(5)), EntryKind.SessionCommand, 10, 20, "first"u8.ToArray()),
        new Entry(new EntryId(new LogIndex(302), new Term(5)), EntryKind.Noop, 11, 21, default),
        new Entry(new EntryId(new LogIndex(303), new Term(6)), new EntryKind(200), -11, -21, new byte[300]).Stripped(),
    };

    public static IReadOnlyList<Message> Bodies { get; } =
    [
        new AppendEntries(-9, At, new LogIndex(299), Entries),
        new AppendEntries(0, EntryId.Zero, LogIndex.Zero, default),
        new AppendResponse(1, true, At.Index, At),
        new AppendResponse(0, false, LogIndex.Zero, EntryId.Zero),
        new Heartbeat(1, long.MaxValue, At.Index, 4),
        new Heartbeat(1, 0, At.Index, 4) { Sleep = true, MayWait = true },
        new HeartbeatResponse(1, 2, At.Index, 4, 5),
        new HeartbeatResponse(1, 2, At.Index, 4, 5) { MaySleep = true, MayWait = true },
        new HeartbeatResponse(1, 2, At.Index, 4, 6) { IsDiverged = true, WantedSnapshot = At.Index },
        new PreVote(At),
        new PreVoteResponse(true),
        new PreVoteResponse(false),
        new RequestVote(At, true),
        new RequestVoteResponse(true),
        new InstallSnapshot(1, Snapshot),
        new InstallSnapshotResponse(1, Snapshot.Transfer, true, At.Index),
        new ReadIndexRequest(1, 2, true),
        new ReadIndexResponse(1, 2, true, At.Index),
        new TimeoutNow(),
    ];

    /// <summary>Small, human-readable samples of the most frequent messages.</summary>
    public static CommandBatch SmallCommands { get; } = new([new Request(1, EntryKind.SessionCommand, new byte[] { 1 })]);

    public static ReplyBatch SmallReplies { get; } = new(
        [new Reply(1, ReplyKind.Done, At, RefusalReason.None, new byte[] { 1, 2 })], "x", null, TimeSpan.FromMilliseconds(1));

    public static Envelope SmallEnvelope { get; } = new(
        Group, Bob, Bob, new Term(5), new AppendEntries(1, At, new LogIndex(300), Entries[..1]));

    public static JournalRecord SmallRecord { get; } =
        JournalRecord.Of(
            new StoredRecord(
                Group, Bob, 4, 2, new HardState(new Term(5), Bob), new StorageRecord(12, null, null, new LogIndex(301), Entries[..1])));

    public static IReadOnlyList<object> All { get; } =
    [
        .. Bodies.Select(body => new Envelope(Group, Ann, Bob, new Term(5), body)),
        new Envelope(default, default, default, Term.Zero, new TimeoutNow()),
        .. HistorySamples.Of(Snapshot, Ann),
        new CommandBatch(
            [new Request(1, EntryKind.SessionCommand, "one"u8.ToArray()), new Request(long.MaxValue, default, new byte[1000]), default]),
        new CommandBatch([]),
        new CommandBatch([new Request(7, EntryKind.SessionCommand, new byte[1]), new Request(8, EntryKind.SessionCommand, new byte[1])])
        {
            Spans = new Dictionary<long, string> { [8] = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01" },
        },
        new CommandBatch([new Request(8, EntryKind.SessionCommand, new byte[1])])
        {
            TraceStates = new Dictionary<long, string> { [8] = "ot=th:8" },
        },
        new QueryBatch(ReadConsistency.Local, [new Request(-1, default, "q"u8.ToArray())]),
        new QueryBatch(
            ReadConsistency.Linearizable,
            [
                new Request(1, default,
                    "q"u8.ToArray()) { Bound = ReadBound.AtLeast(300).And(ReadBound.NoOlderThan(TimeSpan.FromSeconds(2))) },
                new Request(2, default, "q"u8.ToArray()) { Bound = ReadBound.AtLeast(long.MaxValue) },
                new Request(3, default, "q"u8.ToArray()) { Bound = ReadBound.NoOlderThan(TimeSpan.FromTicks(1)) },
            ])
        { AnswerImmediately = true },
        new PastQuery(new Request(7, default, "q"u8.ToArray()), new StateAt(300)),
        new PastQuery(new Request(-1, default, default), new StateAt(new DateTimeOffset(2026, 2, 3, 4, 5, 6, TimeSpan.Zero))),
        new ReplyBatch(
            [new Reply(1, ReplyKind.Done, At, RefusalReason.None, "yes"u8.ToArray()),
                new Reply(2, ReplyKind.Refused, default, RefusalReason.TimedOut, default),
                new Reply(3, ReplyKind.Invalid, default, default, default) { IsUnsupportedByMember = true }, default],
            "akka.tcp://s@h:1", "n1", TimeSpan.FromMilliseconds(20)),
        new ReplyBatch([], null, null, TimeSpan.Zero),
        new ReplyBatch([new Reply { Code = ReasonCode.FullDisk }], null, null, TimeSpan.Zero) { FaultCode = ReasonCode.NoSiteLease },
        new ReplyBatch([new Reply { Kind = ReplyKind.Failed, Cause = [1, 0] }], null, null, TimeSpan.Zero),
        new AdministrationDone(false, false, "no", null) { Code = ReasonCode.NoLiveMajority },
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], FaultCode = ReasonCode.StuckHistoricalQuery }),
        new ReplyBatch([], "", "", TimeSpan.Zero) { Fault = "out of order", PayloadFormat = PayloadFormatVersion.Second },
        new DescribeGroup("bank"),
        new GroupDescription("bank", [new HandledType("A, B", true), new HandledType("C, D", false)], ["x", "", "z"], "x", 100_000),
        new GroupDescription("bank", [], [], null, 0),
        new GroupDescription("bank", [], [], null, 0) { MayLag = true },
        new GroupDescription("bank", [], [], null, 0)
        {
            Zone = new ZoneReport(Ann, "east", "west")
            {
                ServesReads = true, MayLead = true, Term = 7, AppliedIndex = 9, Uptime = TimeSpan.FromSeconds(3), TransferredTerm = 6,
            },
        },
        new TransferLeadership("") { IsAutomatic = true },
        new StatusReport(new GroupStatus
        {
            Group = "bank",
            Node = "n1",
            Role = "Leader",
            Members = [new GroupMember("n3", "", "witness") { WitnessVote = "outgoing" }],
            UnreachableMembers = ["n2", "n3"],
            LaggingMembers = ["n2"],
            IsReplaying = true,
        }),
        new StatusReport(
            new GroupStatus { Group = "", Node = "", Role = "", Members = [], Zone = "a", LeaderZone = "b", LeaderZoneWarning = "none" }),
        new LeaderKnown("bank", 7, "akka.tcp://bank@n2:4051", "n2"),
        new LeaderKnown("", 0, "", null),
        new GroupDescription("bank", [], [], null,
            0) { Fault = "out of order", PayloadFormat = PayloadFormatVersion.Second, WindowCommands = 512 },
        new SnapshotChunk(Group, Ann, Bob, Snapshot.Transfer, 1L << 33, new byte[200]),
        new SnapshotChunkReceived(Group, Ann, Bob, Snapshot.Transfer, 77, true),
        new ReadTablePage(Group, 3, 1L << 33, new byte[20], 4096),
        new TablePageChunk(3, ulong.MaxValue, 5000, 4096, new byte[200], true),
        new ReadBackup(default) { WithTables = true },
        new DigestReport("n1", At.Index, new byte[32]),
        new CheckCommandSupport(Group, 12, new byte[20]),
        new CheckCommandSupport(default, 0, default),
        new CheckCommandSupport(default, 0, default) { Kept = ["a"], Version = 2 },
        new CommandSupportResponse(Group, Ann, 12, "not handled"),
        new CommandSupportResponse(default, default, 0, "") { Missing = ["a"], IsStarting = true },
        new GetSupportedVersion(Group),
        new SupportedVersionResponse(Group, Ann, 3),
        new MessageBatch(
            [new BatchedMessage(new("smr-replica-bank", 0), new("smr-proxy-bank", 77), "C1", new byte[] { 1, 2, 3 }),
                new BatchedMessage(new("smr-proxy-shop", -5), new("smr-replica-shop", 6), "R1", default)]),
        new HeartbeatBatch([new GroupHeartbeat("bank", SmallEnvelope)]),
        new LivenessProbe(12, [new GroupTerm("bank", 7), new GroupTerm("", 0)]),
        new LivenessProbeResponse(12, ["bank", ""]),
        new ReadBackup(new byte[] { 1, 2 }),
        new BackupPart(new byte[] { 1, 2, 3 }, new byte[] { 4 }, "akka.tcp://bank@n1:4051", 17),
        new ReadBackup(default) { Step = BackupStep.Release, Id = -5, Token = 6, WithEvents = true },
        new BackupPart(default, default, "akka.tcp://bank@n1:4051", 17) { Token = -6, Contents = new BackupContents(1, 2, 3, 4, 5, 6) },
        new EventsPage(5, EventsAnswer.NotRestored, 12, default) { StartsAfterGap = true },
        ResumeScheduledWork.Instance,
        new DiscardCall("ann", "call:7-1"),
        ReplaceState.Instance,
        AcceptResults.Instance,
        new CommandSupportResponse(default, default, 0, ""),
        new BootstrapHello(
            "bank", new Member(Ann, MemberRole.Voter | MemberRole.OutgoingVoter, MemberKind.Witness, 3, "n1|here"), true, default),
        new BootstrapHello("", new Member(Bob, MemberRole.Learner), false, Group) { SupportedVersion = 0 },
        new BootstrapCompleted("bank", Snapshot),
        new GroupExists("bank", Group, At.Index),
        new GroupExists("", default, LogIndex.Zero),
        new GroupExists("bank", Group, LogIndex.Zero) { IsMember = true },
        new BootstrapHello("bank", new Member(Bob, MemberRole.Voter), true, default) { Restores = true },
        new BootstrapHello("bank", new Member(Bob, MemberRole.Voter), true, default) { BackupId = "f", RestoreAt = 7, RestoreRevision = 9 },
        new StatusReport(new GroupStatus
        {
            Group = "",
            Node = "",
            Role = "",
            Members = [],
            Origin = GroupOriginKind.Restore,
            OriginIndex = 7,
            RestoredFrom = "1f0c44ab",
            RestoreWarning = "ignored",
        }),
        new RecoveryRequest("bank", RecoveryStep.Inspect),
        new RecoveryRequest("bank", RecoveryStep.Found)
        {
            Successor = Group, Round = ulong.MaxValue, Configuration = Snapshot.Configuration, Revision = 7, KeepsMissingEvents = true,
            Attempt = 9,
        },
        new SurvivorReport(Snapshot.Configuration.Members[0], SurvivorStage.FoundingFailed)
        {
            Group = Group, RecoveryFence = new RecoveryFence(5, ulong.MaxValue), Last = At, LastUtcTicks = 6, CommitIndex = 7,
            Configuration = Snapshot.Configuration, MissingEvents = 8, Fault = "The disk is full.",
            Gap = new RestoreIndexGap(9, 10) { AfterTerm = 11 },
        },
        new SurvivorReport(Snapshot.Configuration.Members[0], SurvivorStage.Fenced) { SupportedLevel = 0 },
        new EventsPage(5, EventsAnswer.Events, 12, default) { RootId = ulong.MaxValue },
        new CommandBatch([new Request(1, EntryKind.SessionCommand, new byte[] { 1 }) { SessionRootId = ulong.MaxValue }]),
        new CommandBatch([new Request(1, EntryKind.SessionCommand, new byte[] { 1 }) { Order = new(-2, 5, 300, 299, 290, 3) }]),
        new ReplyBatch([], null, null, TimeSpan.Zero) { RootId = ulong.MaxValue },
        new GetIdentity("bank"),
        new GetIdentity("bank") { IsAddressCheck = true },
        new GetIdentity("bank") { Copy = new Member(Bob, MemberRole.Voter), MemberAt = "akka.tcp://s@b:1" },
        new BootstrapHello("bank", new Member(Bob, MemberRole.Voter), false, Group) { MemberAt = "akka.tcp://s@b:1" },
        new GroupExists("bank", Group, LogIndex.Zero) { MemberAt = "akka.tcp://s@b:1", RecordedAt = At.Index },
        new StatusReport(
            new GroupStatus { Group = "", Node = "", Role = "", Members = [], CopyWarning = "n2", FaultKind = ReplicaFault.CopiedStorage }),
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], UpgradeWarning = "1 to 2" }),
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], PackageWarning = "stopped" }),
        new StatusReport(new GroupStatus
        {
            Group = "", Node = "", Role = "", Members = [],
            Following = new FollowStatus(FollowMode.Slots, 2)
            {
                IsLeaving = true, IsOfRegion = true, Slots = [new(1, "n1", "here"), new(2, null, null)], Spares = ["there"], Move = "n2",
            },
        }),
        new StatusReport(new GroupStatus
        {
            Group = "", Node = "", Role = "", Members = [], FaultKind = ReplicaFault.UnsupportedUpgrade,
            Version = "1.4.0", FeatureLevel = 8, SupportedFeatureLevel = 9, HeldFeatureLevel = 7, VersionWarning = "n2",
        }),
        new GetGroupId("bank", Group, "n1"),
        new GroupIdResponse("bank", Group, "n2"),
        new GroupIdResponse("", default, ""),
        GetStatus.Instance,
        GetStatus.WithLinks,
        new GetStatus { Scrub = 3, SkipsFolder = true },
        new StatusReport(new GroupStatus
        {
            Group = "", Node = "", Role = "", Members = [],
            Storage = new SmrStorageStatus
            {
                Repair = "a", Corruption = "b", Corruptions = 2, Repairs = 1, Disk = SmrDiskCondition.Full, DiskWarning = "c",
                WriteTime = TimeSpan.FromMilliseconds(3), Impairment = 3,
                Scrub = new SmrScrubStatus { Number = 3, IsRunning = true, Percent = 40, Bytes = 9, Findings = ["d"], Failure = "e" },
            },
        }),
        new StatusReport(new GroupStatus
        {
            Group = "", Node = "", Role = "", Members = [], Storage = new SmrStorageStatus { MemoryWarning = "m", IsMemoryFull = true },
        }),
        GetDigest.Instance,
        DemandSnapshot.Instance,
        new DemandSnapshot { PurgeUpTo = new LogIndex(7) },
        new FilesPurged("why", true, "sql"),
        new StatusReport(new GroupStatus
        {
            Group = "bank",
            Node = "n1",
            Role = "Leader",
            Term = 1,
            Leader = "n2",
            CommitIndex = 2,
            AppliedIndex = 3,
            LastLogIndex = 4,
            FirstLogIndex = 5,
            LogBytes = 7,
            SnapshotIndex = 6,
            SnapshotBytes = 8,
            Members = [new GroupMember("n1", "here", "voter"), new GroupMember("n2", "there", "learner") { Priority = 3 }],
            IntendedMembers = [new GroupMember("n2", "there", "voter") { Priority = 1 }],
            IsHealthy = true,
            Fault = "none",
            FaultKind = ReplicaFault.Diverged,
            SnapshotFault = "unreadable",
            MissingEvents = 12,
            IsCountingEvents = true,
            IsAsleep = true,
            Lease = new LeaseTerms(TimeSpan.FromMilliseconds(900), TimeSpan.FromTicks(1)),
            Sessions = new SessionOptions
            {
                MaxSessions = 1,
                WindowCommands = 2,
                MaxReplyBytes = 3,
                ExpireAfter = TimeSpan.FromTicks(4),
                MaxNameBytes = 5,
                MaxExpiredNames = 6
            },
        }),
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [] }),
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], IsScheduledWorkSuspended = true }),
        new StatusReport(
            new GroupStatus { Group = "", Node = "", Role = "", Members = [], SetAsideTimers = 1, SetAsideResults = 2 }),
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], ScheduledWorkLoss = "lost" }),
        new DigestAnswer(new StateDigest(9, "abc", "def", "012")),
        new DigestAnswer(new StateDigest(0, "", null, "")),
        new GetLog(new LogIndex(1), new LogIndex(1000)),
        new LogDescription([new LogLine(1, 2, "noop", ulong.MaxValue), new LogLine(2, 2, "command", 0)]),
        new TransferLeadership("n2"),
        new ChangeMembership(MembershipStep.Remove, "n2", "there"),
        new ChangeMembership(MembershipStep.Remove, "n2", "") { Force = true },
        new ChangeLease(new LeaseTerms(TimeSpan.FromMilliseconds(900), TimeSpan.Zero)),
        new ChangeLease(null),
        new CommandBatch([]) { Replier = "akka.tcp://store@b:1", Zone = "east" },
        new ReplyBatch([new Reply { Kind = ReplyKind.ReplyTooLarge, Parts = new(7, 200_000, 65_536) }], null, null, TimeSpan.Zero),
        new ReadReplyParts(7, 2, 16),
        new ReplyPart(7, 2, "part"u8.ToArray()),
        new ReplyDelegation(ulong.MaxValue, [new DelegatedReply(3, 17, 99), default]),
        new Envelope(default, Bob, Bob, new Term(2), new Heartbeat(1, 0, new LogIndex(4), 9) { Announced = new LogIndex(6) }),
        new Envelope(default, Bob, Bob, new Term(2), new Heartbeat(1, 0, new LogIndex(4), 9)) { SenderLevel = 9 },
        new ChangeCommitQuorum(2),
        new StatusReport(
            new() { Group = "", Node = "", Role = "", Members = [], CommitQuorum = 2, ElectionQuorum = 4, IncomingCommitQuorum = 3 }),
        new ChangeMembership(MembershipStep.ChangePriority, "n2", "") { Priority = -1 },
        new ChangeSessions(new SessionOptions()),
        new AdministrationDone(true, true, "why", "n2") { IsRetryable = true },
        new AdministrationDone(false, false, "", null),
        JournalRecord.Of(
            new StoredRecord(
                Group, Ann, 4, 2, new HardState(new Term(5), Bob), new StorageRecord(12, null, Snapshot, LogIndex.Zero, Entries))),
        StorageIdentity.Of("bank", Ann),
        HighWaterMark.Of(Ann.Storage, 12),
        new MarkList([new ListedMark("smr:bank:ann:1:mark", 12)]),
        new SnapshotPiece(new byte[100]),
        new SnapshotManifest(Snapshot, [new PieceSummary(64 << 10, ulong.MaxValue), new PieceSummary(1, 0)]),
        new SnapshotList([new KnownSnapshot(new SnapshotName(Ann.Storage, At.Index), 5)]),
        .. EdgeSamples.All,
        new ReadEvents(3, ReadEvents.FromOldest, TimeSpan.FromSeconds(1)),
        new ReadEvents(0, 0, TimeSpan.Zero),
        new ReadEvents(5, 9, TimeSpan.Zero) { Chain = new(9, 100) },
        new ReadEvents(4, 9, TimeSpan.Zero) { ChecksPosition = true, Subscription = "mailer" },
        new EventsPage(4, EventsAnswer.NotSubscribed, 12, default),
        new EventsPage(3, EventsAnswer.Trimmed, 12, new byte[20]),
        new EventsPage(0, EventsAnswer.Events, 0, default),
        new AwaitIndex(3, 12, TimeSpan.FromSeconds(1)),
        new AwaitIndex(0, 0, TimeSpan.Zero),
        new IndexKnown(3, 12),
        new IndexKnown(0, 0),
        new GetInventory(1),
        new NodeInventory(1, [new InventoryGroup("notes", ["here"])], ["bank"]),
        new NodeInventory(2, [], ["bank"])
        {
            Parts = [new PartReport("bank", IsRegion: true, PartState.Data, [["here"]], HasLeader: true)],
            IsStarting = true,
            HasAdmittedMember = true,
        },
        new NodeInventory(3, [], ["bank"])
        {
            Parts = [new PartReport("bank", IsRegion: true, PartState.Outside, [], HasLeader: false) { MemberRole = "data" }],
            Roles = ["data"],
        },
        new NodeInventory(4, [], []) { IsStopping = true },
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], Moves = new(3, Model.DepartureStage.Urgent) }),
        new NodeInventory(5, [], ["bank"])
        {
            Parts = [new PartReport("bank", IsRegion: true, PartState.Proxy, [], HasLeader: false) { HasExisted = true }],
            Departed = ["there"],
        },
        new NodeInventory(6, [], ["bank"])
        {
            Parts = [new PartReport("bank", IsRegion: true, PartState.Proxy, [], HasLeader: false) { Follows = true }],
        },
        new NodeInventory(7, [], ["bank"])
        {
            Parts = [new PartReport("bank", IsRegion: true, PartState.Proxy, [], HasLeader: false) { Zone = "a", HasSlotProblem = true }],
            HasFailed = true,
        },
        new CommandBatch([new Request(1, EntryKind.Command, new byte[] { 1 }) { Mark = RequestMark.Of([7, ulong.MaxValue]) }]),
        new PastQuery(new Request(7, default, "q"u8.ToArray()) { Mark = RequestMark.Of([]) }, new StateAt(300)),
        new CheckCommandSupport(default, 0, default) { Mark = RequestMark.Of([7]) },
        new CommandSupportResponse(default, default, 0, "") { Properties = [(7, "lost"), (0, "")] },
        new StatusReport(new GroupStatus { Group = "", Node = "", Role = "", Members = [], Objections = ["n2", "n3"] }),
        new CommandBatch([]) { SeenStamp = 639_000_000_000_000_000 },
        new ReplyBatch([], null, null, TimeSpan.Zero) { SeenStamp = 639_000_000_000_000_000 },
        new CheckCommandSupport(default, -1, default) { IsTakeover = true },
        new CommandSupportResponse(default, default, -1, "") { Offer = TakeoverOffer.IsLeaving },
        .. SiteSamples.Of(Snapshot, Entries),
        new SnapshotList([]),
        new SnapshotList([default, new KnownSnapshot(new SnapshotName(Bob.Storage, LogIndex.Zero), -1)]),
        new Envelope(default, Bob, Bob, new Term(2), new ReadIndexRequest(1, 2, Lease: false)) { NamedClaims = ulong.MaxValue },
    ];
}
