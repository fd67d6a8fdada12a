namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>The result of comparing the stored position with the writer's last confirmed position.</summary>
internal enum PositionFinding
{
    /// <summary>No attempt has landed since the last confirmed batch. One may still land.</summary>
    Unchanged,

    /// <summary>An attempt has landed. It is durable only once a later commit has succeeded.</summary>
    Raised,

    /// <summary>The database has lost confirmed batches.</summary>
    Behind,

    /// <summary>A later claim has deleted the position, or the database has lost this claim.</summary>
    Gone,
}

/// <summary>The pure rules of a slot's writer.</summary>
internal static class WriterRules
{
    /// <summary>Returns true if claims may have a writer. A single such claim keeps version 1.4.0 from taking any slot.</summary>
    /// <param name="slots">All slots.</param>
    /// <param name="owners">The members that have data in the database. It matters only while no slot is used.</param>
    /// <param name="level">The level that this node's replica of the group has applied, or zero.</param>
    public static bool IsDue(IReadOnlyList<SlotView> slots, IReadOnlyList<string> owners, int level)
    {
        var isNewGroup = owners.Count == 0 && slots.All(static slot => slot.Claim is null);
        return isNewGroup || level >= Feature.SlotWriter.Level || slots.Any(static slot => slot.Claim is { HasWriter: true });
    }

    /// <param name="claim">The number of the writer's claim.</param>
    /// <param name="confirmed">The position after the last batch that has succeeded.</param>
    /// <param name="found">See <see cref="ISlotDatabase.ReadPosition"/>.</param>
    public static PositionFinding Judge(long claim, long confirmed, long? found) =>
        found is not { } position || position / StoredClaim.Positions != claim ? PositionFinding.Gone
        : position < confirmed ? PositionFinding.Behind
        : position == confirmed ? PositionFinding.Unchanged
        : PositionFinding.Raised;
}
