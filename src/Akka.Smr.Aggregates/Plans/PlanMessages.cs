using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>A node is there, and may have members. Said again and again, for who is silent for long is replaced.</summary>
/// <param name="Name">Its member's name in all groups.</param>
/// <param name="Address">Where it is.</param>
/// <param name="Zone">What it shares the fate of.</param>
/// <param name="Terms">What it would have the region be.</param>
/// <param name="Known">The version of the plan that it has. The answer is a <see cref="PlanUpdate"/>.</param>
internal sealed record NodeHeartbeat(string Name, string Address, string Zone, RegionParameters Terms, long Known) : IRegionMessage
{
    /// <summary>Whether it is a member of the group that keeps the plan.</summary>
    public bool IsKeeper { get; init; }
}

/// <summary>What the settings of a node say about the whole region. Those of the node with which it is complete count for the founding, later those heard last.</summary>
/// <param name="Nodes">With how many nodes the region is founded.</param>
/// <param name="Shards">How many shards it is founded with.</param>
/// <param name="Replicas">How many members each group is to have.</param>
internal sealed record RegionParameters(int Nodes, int Shards, int Replicas)
{
    /// <summary>For <see cref="Nodes"/>: it is not to be founded yet, however many there are.</summary>
    public const int NotYet = int.MaxValue;

    /// <summary>How many groups may be on the move at once.</summary>
    public int Moves { get; init; } = 1;

    /// <summary>After this time without a word a node is away.</summary>
    public TimeSpan AwayAfter { get; init; }

    /// <summary>After this time without a word others take its place.</summary>
    public TimeSpan GoneAfter { get; init; }
}

/// <summary>Asks for the plan, if there is one that is newer.</summary>
/// <param name="Known">The version that the asker has. The answer is a <see cref="PlanUpdate"/>.</param>
internal sealed record GetPlan(long Known) : IRegionMessage;

/// <summary>The plan, if it is newer than the asker's.</summary>
/// <param name="Plan">It; null for no news.</param>
internal sealed record PlanUpdate(RegionPlan? Plan) : IRegionMessage;

/// <summary>An operator asks for the plan, whatever he knows.</summary>
internal sealed record ShowPlan : IRegionMessage;

/// <summary>Asks for a part of a plan that is too large for one reply. The answer is a <see cref="PlanPage"/>.</summary>
/// <param name="Offset">Where it begins, in the bytes of a <see cref="PackedPlan"/>.</param>
/// <param name="MostBytes">How long it may be.</param>
internal sealed record ReadPlan(int Offset, int MostBytes) : IRegionMessage;

/// <summary>A part of the plan as it is now.</summary>
/// <param name="Stamp">Pages fit together if they have the same.</param>
/// <param name="Length">Of all pages together.</param>
/// <param name="Bytes">Of this one.</param>
internal sealed record PlanPage(long Stamp, int Length, byte[] Bytes) : IRegionMessage;
