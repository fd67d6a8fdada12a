using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Simulation.World;

/// <summary>
/// The parameters that a seed determines: group size, network and disk speed, replica limits and client behaviour. The limits are small, so
/// that they are reached.
/// </summary>
internal sealed record SimulationParameters
{
    /// <summary>One millisecond of simulated time.</summary>
    public const long Ms = TimeSpan.TicksPerMillisecond;

    /// <summary>The seed.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of initial members.</summary>
    public required int InitialMembers { get; init; }

    /// <summary>The number of nodes, including those with empty disks that may be added later.</summary>
    public required int Nodes { get; init; }

    /// <summary>The initial member that is a witness, or -1.</summary>
    public required int Witness { get; init; }

    /// <summary>Whether members have different priorities.</summary>
    public required bool HasPriorities { get; init; }

    /// <summary>The lease parameters, or null.</summary>
    public required LeaseTerms? Lease { get; init; }

    /// <summary>Whether each link keeps its order.</summary>
    public required bool IsFifo { get; init; }

    /// <summary>The minimum message delay.</summary>
    public required long MinDelay { get; init; }

    /// <summary>The maximum message delay.</summary>
    public required long MaxDelay { get; init; }

    /// <summary>The longest time a flush takes.</summary>
    public required long MaxFlush { get; init; }

    /// <summary>The longest time a state machine takes for a piece of work.</summary>
    public required long MaxApply { get; init; }

    /// <summary>The longest time a snapshot takes until it is durable.</summary>
    public required long MaxSnapshot { get; init; }

    /// <summary>The loss rate between clients and nodes, per thousand messages.</summary>
    public required int ClientLossPerMille { get; init; }

    /// <summary>Clients.</summary>
    public required int Clients { get; init; }

    /// <summary>Operations that they start while faults happen.</summary>
    public required int Operations { get; init; }

    /// <summary>Keys of the store.</summary>
    public required int Keys { get; init; }

    /// <summary>Faults that happen.</summary>
    public required int Faults { get; init; }

    /// <summary>The duration of the fault phase.</summary>
    public required long FaultDuration { get; init; }

    /// <summary>How long a session lives without a command.</summary>
    public required long SessionTimeout { get; init; }

    /// <summary>How many sessions the table holds.</summary>
    public required int MaxSessions { get; init; }

    /// <summary>How many records in a thousand a disk falsely reports as flushed. Used only to test the checkers.</summary>
    public int FalseFlushesPerMille { get; init; }

    /// <summary>The initial commit quorum. Unless it is zero, membership changes also change the quorum.</summary>
    public int CommitQuorum { get; init; }

    /// <summary>True if each command is announced to some member.</summary>
    public bool Announces { get; init; }

    /// <summary>The replicas' limits; each gets a seed of its own.</summary>
    public required RaftOptions Options { get; init; }

    /// <summary>
    /// Returns the normal rate of a node's clock. With leases, it is accurate or at a bound of the allowed drift: a 160 ms lease on the
    /// slowest clock ends before a vote is withheld for 200 ms on the fastest.
    /// </summary>
    public long RateOf(int node) =>
        Lease is null
            ? NodeClock.Accurate
            : new SplitMixRandom(Seed).Fork(8).Fork((ulong)node).Pick([NodeClock.Slowest, NodeClock.Accurate, NodeClock.Fastest]);

    /// <summary>
    /// The session limits. In most simulations the reply cache is so small that some replies are evicted while clients wait for them.
    /// </summary>
    public SessionOptions Sessions => new()
    {
        MaxSessions = MaxSessions,
        ExpireAfter = TimeSpan.FromTicks(SessionTimeout),
        WindowCommands = 64,
        MaxReplyBytes = ReplyBytes(new SplitMixRandom(Seed).Fork(9)),
        MaxNameBytes = 32,
    };

    /// <summary>True if these limits are part of the bootstrap configuration, rather than only a setting of each node.</summary>
    public bool AgreesOnSessions => new SplitMixRandom(Seed).Fork(10).Happens(500);

    /// <summary>Returns the same parameters for four to six voters, of which two commit.</summary>
    public SimulationParameters WithCommitQuorum() => this with
    {
        InitialMembers = 4 + (int)(Seed % 3),
        Nodes = 7,
        Witness = -1,
        CommitQuorum = 2,
        Operations = Math.Min(Operations, 600),
    };

    /// <summary>Picks a limit for the reply cache.</summary>
    public static int ReplyBytes(SplitMixRandom random) => random.Pick([300, 1000, 64 << 20]);

    /// <summary>Generates the parameters for a seed.</summary>
    public static SimulationParameters Of(ulong seed)
    {
        var random = new SplitMixRandom(seed).Fork(1);
        var founders = random.Pick<int>([1, 2, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7]);
        var hasSlowWires = random.Happens(250);
        var hasSlowDisks = random.Happens(250);

        // The lease lasts as long as the minimum election timeout, or sometimes twice as long.
        var times = seed % 4 == 2 ? 2 : 1;
        var lease = random.Happens(450)
            ? new LeaseTerms(times * TimeSpan.FromMilliseconds(200), times * TimeSpan.FromMilliseconds(40))
            : null;
        var parameters = new SimulationParameters
        {
            Seed = seed,
            InitialMembers = founders,
            Nodes = Math.Min(founders + 2, 8),
            Witness = founders >= 3 && random.Happens(200) ? random.Below(founders) : -1,
            HasPriorities = random.Happens(200),
            Lease = lease,
            IsFifo = random.Happens(500),
            MinDelay = Ms / 5,
            MaxDelay = hasSlowWires ? 10 * Ms : 4 * Ms,
            MaxFlush = hasSlowDisks ? 10 * Ms : 3 * Ms,
            MaxApply = random.Happens(250) ? 10 * Ms : Ms,
            MaxSnapshot = random.Happens(300) ? 1500 * Ms : 50 * Ms,
            ClientLossPerMille = random.Below(30),
            Clients = 3 + random.Below(4),
            Operations = founders switch { 1 => 3600, 2 => 1500, _ => 600 },
            Keys = 3 + random.Below(4),
            Faults = 20 + random.Below(36),
            FaultDuration = 36_000 * Ms,
            SessionTimeout = (2500 + random.Below(4000)) * Ms,
            MaxSessions = 3 + random.Below(12),
            Options = LimitsOf(random, isTight: founders > 1 && !hasSlowWires && !hasSlowDisks),
        };

        var pacing = new SplitMixRandom(seed).Fork(12);
        parameters = parameters with
        {
            Options = parameters.Options with
            {
                MaxAppendHold = TimeSpan.FromMilliseconds(pacing.Pick<int>([0, 10, 10, 40])),
                SpareFollowerDelay = TimeSpan.FromMilliseconds(pacing.Pick<int>([0, 0, 10, 40])),
            },
        };

        // A machine that is slow and gets one entry at a time falls ever further behind.
        return parameters.MaxApply > Ms && parameters.Options.MaxApplyingEntries == 1
            ? parameters with { Options = parameters.Options with { MaxApplyingEntries = 8 } }
            : parameters;
    }

    private const int NoThreshold = 100_000;
    private const int SmallLog = 16_000;

    /// <summary>
    /// Uses wide windows when the network or the disks are slow, because a group that is starved by its own limits tests nothing.
    /// </summary>
    private static RaftOptions LimitsOf(SplitMixRandom random, bool isTight)
    {
        var options = DrawLimits(random, isTight);

        // Without an entry threshold for snapshots, the log reaches its size limit.
        return options.SnapshotAfterEntries == NoThreshold
            ? options with { SnapshotAfterBytes = SmallLog, MaxLogBytes = SmallLog }
            : options;
    }

    private static RaftOptions DrawLimits(SplitMixRandom random, bool isTight) => new()
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(200),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(600),
        PriorityDelay = TimeSpan.FromMilliseconds(100),
        HeartbeatInterval = TimeSpan.FromMilliseconds(40),
        LeadershipTransferTimeout = TimeSpan.FromMilliseconds(400),
        SnapshotTransferTimeout = TimeSpan.FromMilliseconds(3000),
        ReadTimeout = TimeSpan.FromMilliseconds(600),
        MaxAppendEntries = isTight ? random.Pick<int>([1, 3, 16, 64]) : random.Pick<int>([16, 64]),
        MaxAppendBytes = isTight ? random.Pick<int>([150, 1000, 16_000]) : random.Pick<int>([1000, 16_000]),
        MaxInflightEntries = isTight ? random.Pick<int>([4, 32, 256]) : random.Pick<int>([32, 256]),
        MaxInflightBytes = isTight ? random.Pick<int>([1000, 64_000]) : random.Pick<int>([64_000, 64_000]),
        MaxInflightAppends = isTight ? random.Pick<int>([1, 4, 16]) : random.Pick<int>([4, 16]),
        MaxRecordEntries = isTight ? random.Pick<int>([1, 4, 64]) : random.Pick<int>([16, 64]),
        MaxRecordBytes = isTight ? random.Pick<int>([200, 32_000]) : random.Pick<int>([8_000, 32_000]),
        MaxUncommittedEntries = random.Pick<int>([8, 64, 1024]),
        SnapshotAfterEntries = random.Pick<int>([15, 40, 100, NoThreshold]),
        SnapshotAfterBytes = 1 << 20,
        MaxLogBytes = 4 << 20,
        TrailingEntries = random.Pick<int>([0, 5, 50]),
        TrailingBytes = 2000,
        MaxApplyingEntries = isTight ? random.Pick<int>([1, 8, 256]) : random.Pick<int>([8, 256]),
        MaxPendingReads = random.Pick<int>([8, 1024]),
        MaxHeldMessages = random.Pick<int>([32, 64]),
        CommitNewsDelay = TimeSpan.FromMilliseconds(random.Pick<int>([0, 10, 40])),
        SleepAfter = TimeSpan.FromMilliseconds(random.Pick<int>([0, 0, 1, 200])),
    };
}
