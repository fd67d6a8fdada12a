using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Explorer;

/// <summary>The slices that are searched exhaustively.</summary>
internal static class Slices
{
    private const int A = 0;
    private const int B = 1;
    private const int C = 2;
    private const int D = 3;
    private const int E = 4;
    private const int Plenty = 200;

    private static LeaseTerms Lease { get; } = new(TimeSpan.FromMilliseconds(900), TimeSpan.FromMilliseconds(100));

    private static RaftOptions OneByOne { get; } = WorldRules.Small with { MaxAppendEntries = 1, MaxInflightAppends = 2 };

    private static RaftOptions Snapshots { get; } = WorldRules.Small with { SnapshotAfterEntries = 2, TrailingEntries = 0 };

    /// <summary>The unrestricted model: its budgets exceed the length of any schedule.</summary>
    public static Slice WholeSmallWorld { get; } = new(
        "whole",
        Voters(3, waiting: 1) with { SlowDisks = [A, B, C], Options = Snapshots, Intents = [Intent([A, B, D]), Intent([B, C])] },
        new Budget
        {
            Timeouts = Plenty,
            Heartbeats = Plenty,
            Ages = Plenty,
            Crashes = Plenty,
            Drops = Plenty,
            Duplicates = Plenty,
            Proposals = Plenty,
            Reads = Plenty,
            FailedWrites = Plenty,
            Transfers = Plenty,
            Changes = Plenty,
            Hints = Plenty,
        },
        start => start);

    public static IReadOnlyList<Slice> All { get; } =
    [
        new(
            "elections",
            Voters(3) with { Peers = [[A, B, C]], SlowDisks = [A, B, C] },
            new Budget { Messages = 8, Timeouts = 2, Crashes = 1 },
            start => start),
        new(
            "elections-reordered",
            Voters(3) with { Peers = [[A, B]], Reorders = true },
            new Budget { Messages = 8, Duplicates = 1 },
            TwoCandidates),
        new(
            "elections-of-four",
            Voters(4) with { Peers = [[B, C, D]], MayTimeOut = [A, B] },
            new Budget { Messages = 9, Timeouts = 2, Duplicates = 1 },
            start => start),
        new(
            "figure-3-7",
            Voters(3) with { Options = OneByOne, MayTimeOut = [C] },
            new Budget { Messages = 11, Timeouts = 1, Crashes = 1, Ages = 1 },
            OldTermEntry),
        new(
            "truncation-under-slow-writes",
            Voters(3) with { Options = OneByOne, SlowDisks = [A], MayTimeOut = [A, C] },
            new Budget { Messages = 12, Timeouts = 2, Crashes = 1, Drops = 1 },
            DivergedLogs),
        new(
            "acknowledgements-reordered",
            Voters(3) with { Options = OneByOne, Reorders = true, SlowDisks = [B] },
            new Budget { Proposals = 2, Duplicates = 1 },
            start => start.Elect(A)),
        new(
            "leader-writes-beside",
            Voters(3) with { SlowDisks = [A], Peers = [[B, C]] },
            new Budget { Messages = 12, Proposals = 1, Timeouts = 1, FailedWrites = 1 },
            start => start.Elect(A).Age()),
        new(
            "joint-leader-crash",
            Voters(3, waiting: 1) with { Intents = [Intent([A, B, D])], MayTimeOut = [A, B] },
            new Budget { Messages = 11, Changes = 1, Crashes = 1, Timeouts = 1 },
            start => start.Elect(A).Age()),
        new(
            "joint-of-strangers",
            Voters(2, waiting: 2) with { Intents = [Intent([C, D])], MayTimeOut = [C, A], MayFail = [A, D] },
            new Budget { Messages = 17, Timeouts = 2, Crashes = 1, Heartbeats = 1 },
            JointOfStrangers),
        new(
            "leader-leaves",
            Voters(3) with { Intents = [Intent([B, C]), Intent([B])] },
            new Budget { Changes = 1, Timeouts = 1, Drops = 1 },
            start => start.Elect(A).Age()),
        new(
            "snapshot-against-append",
            Voters(3) with { Options = Snapshots, SlowDisks = [C] },
            new Budget { Proposals = 1, Heartbeats = 1, Crashes = 1, Drops = 1 },
            Behind),
        new(
            "read-against-deposed-leader",
            Voters(3) with { MayTimeOut = [B] },
            new Budget { Messages = 9, Reads = 1, Timeouts = 1, Heartbeats = 1, Proposals = 1 },
            start => start.Elect(A).Age()),
        new(
            "read-in-a-new-term",
            Voters(3) with { MayTimeOut = [B] },
            new Budget { Messages = 10, Reads = 1, Timeouts = 1 },
            start => start.Elect(A).Do(ActionKind.Propose, A).Exchange(A, B).Age()),
        new(
            "lease-read",
            Voters(3) with { Lease = Lease, ReadMode = ReadMode.Lease, SharesClock = true, MayTimeOut = [B] },
            new Budget { Messages = 9, Reads = 1, Heartbeats = 2, Transfers = 1 },
            start => start.Elect(A)),
        new(
            "asleep",
            Voters(3) with { Options = WorldRules.Small with { SleepAfter = TimeSpan.FromTicks(1) }, MayTimeOut = [B] },
            new Budget { Messages = 8, Timeouts = 1, Reads = 1, Proposals = 1, Hints = 1 },
            start => start.Elect(A).Do(ActionKind.Heartbeat, A)
                .Expect(world => world.Hosts[A].Replica.IsAsleep, "a sleeps")),
        new(
            "transfer",
            Voters(3) with { SlowDisks = [B] },
            new Budget { Messages = 11, Transfers = 1, Proposals = 1, Timeouts = 1 },
            start => start.Elect(A)),
        new(
            "wiped-member",
            Voters(3) with { MayFail = [C] },
            new Budget { Messages = 14, Wipes = 1, Timeouts = 2 },
            start => start.Elect(A).Age(leadersToo: true)),
        new(
            "vote-floor",
            Voters(3) with { MayFail = [B], MayTimeOut = [B, C] },
            new Budget { Messages = 8, Corruptions = 2, Timeouts = 2 },
            start => start.Elect(A).Do(ActionKind.Propose, A).Exchange(A, B).Lose().Age(leadersToo: true)),
        new(
            "repair-against-late-acknowledgements",
            Voters(3) with { Options = OneByOne, Reorders = true, MayFail = [B] },
            new Budget { Messages = 9, Corruptions = 2, Heartbeats = 1 },
            start => start.Elect(A).Do(ActionKind.Propose, A)),
        new(
            "two-of-five",
            Voters(5) with { CommitQuorum = 2, Peers = [[D, E]], MayTimeOut = [B, C] },
            new Budget { Messages = 12, Timeouts = 1 },
            start => start.Elect(A).Do(ActionKind.Propose, A).Exchange(A, B).Lose().Age(leadersToo: true)),
        new(
            "commit-quorum-shrinks",
            Voters(5) with { Intents = [Intent([A, B, C, D, E]) with { CommitQuorum = 2 }], Peers = [[D, E]], MayTimeOut = [C] },
            new Budget { Messages = 8, Timeouts = 1 },
            start => start.Elect(A).Age().Do(ActionKind.Change, A).Exchange(A, B)),
        new(
            "announcement-under-slow-writes",
            Voters(3) with { AnnouncesTo = B, SlowDisks = [A, B], MayFail = [A] },
            new Budget { Messages = 8, Proposals = 2, Crashes = 1, Drops = 1 },
            start => start.Elect(A)),
        new(
            "announcement-among-four",
            Voters(4) with { AnnouncesTo = B, Peers = [[C, D]] },
            new Budget { Proposals = 1 },
            start => start.Elect(A)),
        new(
            "announcement-against-old-tail",
            Voters(3) with { AnnouncesTo = A },
            new Budget { Messages = 7, Proposals = 1, Heartbeats = 1 },
            DivergedLogs),
        new(
            "announcement-in-a-new-term",
            Voters(3) with { AnnouncesTo = B, Options = OneByOne, MayTimeOut = [C], MayFail = [B] },
            new Budget { Messages = 6, Timeouts = 1, Crashes = 1, Drops = 1 },
            OldTermEntryOnFollower),
        new(
            "read-against-announcement",
            Voters(3) with { AnnouncesTo = B },
            new Budget { Messages = 7, Reads = 1, Drops = 1 },
            start => start.Elect(A).Do(ActionKind.Propose, A)),
        new(
            "lease-against-announcement",
            Voters(3) with { AnnouncesTo = B, Lease = Lease, ReadMode = ReadMode.Lease, SharesClock = true },
            new Budget { Messages = 7, Reads = 1 },
            start => start.Elect(A).Do(ActionKind.Heartbeat, A).Settle().Do(ActionKind.Propose, A)),
    ];

    public static Slice Named(string name) => All.Single(slice => slice.Name == name);

    private static WorldRules Voters(int voters, int waiting = 0) => new()
    {
        InitialMembers = [.. Enumerable.Range(0, voters).Select(slot => new Member(SmallWorld.FirstIdentity(slot), MemberRole.Voter))],
        Members = voters + waiting,
    };

    private static MembershipIntent Intent(int[] voters) =>
        new([.. voters.Select(slot => new Member(SmallWorld.FirstIdentity(slot), MemberRole.Voter))]);

    /// <summary>Two members are candidates in the same term, and the third has voted for neither.</summary>
    private static Preparation TwoCandidates(Preparation start) => start
        .Do(ActionKind.Timeout, A).Do(ActionKind.Timeout, B)
        .Do(ActionKind.Deliver, A, C).Do(ActionKind.Deliver, B, C)
        .Do(ActionKind.Drop, A, B).Do(ActionKind.Drop, B, A)
        .Do(ActionKind.Deliver, C, A).Do(ActionKind.Deliver, C, B);

    /// <summary>
    /// As in figure 3.7: only the first leader has an entry of an old term, and the third member has an entry of a later term at the same
    /// index. The first member now leads again and knows where to resume replication.
    /// </summary>
    private static Preparation OldTermEntry(Preparation start) => start
        .Elect(A)
        .Do(ActionKind.Propose, A).Lose()
        .Do(ActionKind.Crash, A).Age(leadersToo: true)
        .Do(ActionKind.Timeout, C).Exchange(C, B).Exchange(C, B)
        .Expect(world => Preparation.Leads(world, C), "c leads, and nobody has its no-op").Lose()
        .Age(leadersToo: true).Do(ActionKind.Timeout, A).Exchange(A, B).Lose()
        .Age(leadersToo: true).Do(ActionKind.Timeout, A).Exchange(A, B).Exchange(A, B).Do(ActionKind.Deliver, A, C)
        .Do(ActionKind.Deliver, A, C)
        .Expect(world => Preparation.Leads(world, A), "a leads again")
        .Exchange(A, B).Exchange(A, B);

    /// <summary>The follower has verified the entry of the old term but lacks the no-op, and the leader gets a command.</summary>
    private static Preparation OldTermEntryOnFollower(Preparation start) => OldTermEntry(start)
        .SettleUntil(world => ReplicaView.Last(world.Hosts[B].Replica).Value == 2, A, B).Lose()
        .Do(ActionKind.Heartbeat, A).Exchange(A, B).Exchange(A, C).Lose()
        .Expect(world => ReplicaView.Last(world.Hosts[B].Replica).Value == 2, "b lacks the no-op")
        .Expect(world => world.Hosts[A].Replica.MayAnnounceTo(world.Hosts[B].Identity), "a knows all versions")
        .Do(ActionKind.Propose, A);

    /// <summary>A deposed leader has entries that no other member has, and another member leads.</summary>
    private static Preparation DivergedLogs(Preparation start) => start
        .Elect(A)
        .Do(ActionKind.Propose, A).Do(ActionKind.Propose, A).Lose()
        .Age(leadersToo: true).Do(ActionKind.Timeout, B).Settle(B, C).Lose();

    /// <summary>
    /// Two members are being replaced by two new ones, which have received the joint configuration. The leader then falls silent.
    /// </summary>
    private static Preparation JointOfStrangers(Preparation start) => start
        .Elect(A)
        .Do(ActionKind.Change, A)
        .SettleUntil(world => ReplicaView.Configuration(world.Hosts[A].Replica)!.IsJoint)
        .Settle(A, C, D)
        .Expect(world =>
            ReplicaView.Configuration(world.Hosts[C].Replica) is { IsJoint: true }, "the strangers have the joint configuration").Lose()
        .Age(leadersToo: true);

    /// <summary>A follower lags so far that the leader can only send it a snapshot.</summary>
    private static Preparation Behind(Preparation start) => start
        .Elect(A)
        .Do(ActionKind.Propose, A).Settle(A, B).Lose()
        .Do(ActionKind.Propose, A).Settle(A, B).Lose()
        .Do(ActionKind.Propose, A).Settle(A, B).Lose();
}
