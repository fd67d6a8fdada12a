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
    /// <param name="claim">The number of the writer's claim.</param>
    /// <param name="confirmed">The position after the last batch that has succeeded.</param>
    /// <param name="found">See <see cref="ISlotDatabase.ReadPosition"/>.</param>
    public static PositionFinding Judge(long claim, long confirmed, long? found) =>
        found is not { } position || position / StoredClaim.Positions != claim ? PositionFinding.Gone
        : position < confirmed ? PositionFinding.Behind
        : position == confirmed ? PositionFinding.Unchanged
        : PositionFinding.Raised;
}
