using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The coordinator's record of the current or last recovery, so that a repeated call reports all that was found.</summary>
internal sealed record RecoveryState : IRegionMessage
{
    /// <summary>The cluster time at which a call last began or resumed the recovery.</summary>
    public TimeSpan BegunAt { get; init; }

    /// <summary>
    /// A version above that of any plan that a node may hold from the lost part of the log. Until the plan takes it, such nodes keep their
    /// replicas running, where the recovery can find them.
    /// </summary>
    public long MinVersion { get; init; }

    /// <summary>A number that no handover from before the recovery exceeds.</summary>
    public long LastHandover { get; init; }

    /// <summary>True if the findings are those of a recovery that has finished.</summary>
    public bool IsFinished { get; init; }

    public IReadOnlyList<int> RecoveredShards { get; init; } = [];

    /// <summary>The shards without a survivor whose loss the operator has accepted.</summary>
    public IReadOnlyList<int> LostShards { get; init; } = [];

    /// <summary>For each slice, its <see cref="SliceDoubt"/> plus one, or zero. Empty if no slice is in doubt.</summary>
    public IReadOnlyList<int> Doubts { get; init; } = [];
}

/// <summary>Stops all moves and handovers until <see cref="FinishRecovery"/>. The reply is the <see cref="RecoveryState"/>.</summary>
internal sealed record BeginRecovery : IRegionMessage
{
    /// <summary>The site's term, if this prepares a switch-over; see <see cref="RegionPlan.PreparedIn"/>.</summary>
    [OmittedWhileEmpty]
    public long? PreparedIn { get; init; }

    /// <summary>True if the caller undoes a preparation. It then joins the recovery that is in progress, and begins none.</summary>
    [OmittedWhileEmpty]
    public bool IsRelease { get; init; }
}

/// <summary>During a recovery, replaces the members that the plan lists for some shards, and adds shards that it lacks.</summary>
internal sealed record PlaceShards(IReadOnlyList<ShardPlacement> Shards) : IRegionMessage;

/// <summary>The nodes that run a shard.</summary>
internal sealed record ShardPlacement(int Shard, IReadOnlyList<RegionNode> Members);

/// <summary>
/// Adds to the <see cref="RecoveryState"/>, before the shards are changed in a way that would hide the findings. The reply is false if no
/// recovery is in progress.
/// </summary>
internal sealed record RecordFindings(IReadOnlyList<int> RecoveredShards, IReadOnlyList<int> Doubts) : IRegionMessage
{
    /// <summary>See <see cref="RecoveryState.LostShards"/>.</summary>
    public IReadOnlyList<int> LostShards { get; init; } = [];

    /// <summary>The lost shards, and those without a survivor that never had a slice. They are never used again.</summary>
    public IReadOnlyList<int> AbandonedShards { get; init; } = [];

    /// <inheritdoc cref="FinishRecovery.OnlyIfBegunAt" />
    [OmittedWhileEmpty]
    public TimeSpan? OnlyIfBegunAt { get; init; }
}

/// <summary>Adopts the shards' holdings and resumes moves. The reply is the <see cref="RecoveryState"/>.</summary>
/// <param name="Slices">The shard of each slice.</param>
/// <param name="LastHandover">The highest handover number that any shard knows.</param>
internal sealed record FinishRecovery(IReadOnlyList<int> Slices, long LastHandover) : IRegionMessage
{
    /// <summary>The <see cref="RecoveryState.BegunAt"/> that a release has joined. It must not finish what another call began later.</summary>
    [OmittedWhileEmpty]
    public TimeSpan? OnlyIfBegunAt { get; init; }
}
