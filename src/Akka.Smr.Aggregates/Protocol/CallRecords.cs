using Akka.Smr.Aggregates.Model;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// What a shard knows of its calls with other regions and with replicated actors. It is not part of the digest, because version 2.0.0
/// ignores it. A replica that has run that version may therefore lack positions, but never has a wrong one.
/// </summary>
internal sealed record CallRecords
{
    public static CallRecords None { get; } = new();

    /// <summary>For each fork of each other group, the last entry on which this shard has acted.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<GroupPosition> Dependencies { get; init; } = [];

    /// <summary>The entries, also of other groups, up to which an operator has accepted a loss.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<GroupPosition> Accepted { get; init; } = [];

    /// <summary>True if the shard has had <see cref="Feature.RecordedCalls"/> since its first decision.</summary>
    [OmittedWhileEmpty]
    public bool IsComplete { get; init; }

    /// <summary>Returns the name of the region or the replicated actor that a position belongs to.</summary>
    public static string OwnerOf(GroupPosition position) =>
        position.IsActor ? position.Group : Transactions.TransactionClock.RegionOf(position.Group);
}

/// <summary>The calls of a shard in its <see cref="Holdings"/>.</summary>
/// <param name="Records">The records.</param>
/// <param name="Forks">The shard's own forks, oldest first.</param>
/// <param name="Index">The last index that the shard has applied.</param>
/// <param name="CanCall">True if the aggregates handle the answer to a call.</param>
internal sealed record ShardCallStatus(CallRecords Records, IReadOnlyList<ForkPoint> Forks, long Index, bool CanCall)
{
    /// <summary>
    /// Returns true if the shard lacks one of its own entries, unless a recovery has dropped it. The operator has accepted that loss.
    /// </summary>
    public bool HasLost(GroupPosition position)
    {
        var start = 0L;
        foreach (var fork in Forks)
        {
            if (position.Fork == start)
                return fork.IsRestore && position.Index > fork.Kept;
            start = fork.StartsAt;
        }

        return position.Fork != start || position.Index > Index;
    }
}
