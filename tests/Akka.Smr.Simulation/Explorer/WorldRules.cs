using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Simulation.Explorer;

/// <summary>The parameters that are fixed for all states of a slice.</summary>
internal sealed record WorldRules
{
    /// <summary>The members of the bootstrap configuration. Other members start with an empty disk.</summary>
    public required IReadOnlyList<Member> InitialMembers { get; init; }

    /// <summary>How many members there are, those that wait to be added included.</summary>
    public required int Members { get; init; }

    /// <summary>The lease parameters of the group.</summary>
    public LeaseTerms? Lease { get; init; }

    /// <summary>The initial commit quorum; zero for a majority.</summary>
    public int CommitQuorum { get; init; }

    /// <summary>The member to which each command is announced; null for none.</summary>
    public int? AnnouncesTo { get; init; }

    /// <summary>True if any message on a link may be delivered next. False if only the first may, as in Akka.</summary>
    public bool Reorders { get; init; }

    /// <summary>The members whose writes complete in a separate action. The others' records are durable immediately.</summary>
    public IReadOnlyList<int> SlowDisks { get; init; } = [];

    /// <summary>True if all members share one clock, as lease reads require.</summary>
    public bool SharesClock { get; init; }

    /// <summary>The memberships that <see cref="ActionKind.Change"/> asks for.</summary>
    public IReadOnlyList<MembershipIntent> Intents { get; init; } = [];

    /// <summary>The mode of reads.</summary>
    public ReadMode ReadMode { get; init; } = ReadMode.ReadIndex;

    /// <summary>Members of equal role, by slot.</summary>
    public IReadOnlyList<int[]> Peers { get; init; } = [];

    /// <summary>The only members that may crash, fail writes, be wiped; all when empty.</summary>
    public IReadOnlyList<int> MayFail { get; init; } = [];

    /// <summary>The only members whose election timers fire; all when empty.</summary>
    public IReadOnlyList<int> MayTimeOut { get; init; } = [];

    public RaftOptions Options { get; init; } = Small;

    /// <summary>A heartbeat interval as long as allowed, so that a leader's timer fires seldom.</summary>
    public static RaftOptions Small { get; } = new()
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(1000),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(2000),
        HeartbeatInterval = TimeSpan.FromMilliseconds(500),
        PriorityDelay = TimeSpan.Zero,
    };
}
