namespace Akka.Smr.Protocol.Discarding;

/// <summary>The reasons for a <see cref="DiscardVerdict"/>.</summary>
internal enum DiscardReason
{
    /// <summary>The other group has another id, as after a restore or a second bootstrap.</summary>
    OtherGroup,

    /// <summary>The other group is not later than the log.</summary>
    NoSuccessor,

    /// <summary>The successor has not described its forks or counted its events yet.</summary>
    AwaitsAncestry,

    /// <summary>The successor has all entries, but lacks events that this replica may have.</summary>
    AwaitsEvents,

    /// <summary>The successor has all entries, but the replica's tables may be ahead of them, and have not been read yet.</summary>
    AwaitsTables,

    /// <summary>An operator's call has given up the log.</summary>
    GivenUp,

    /// <summary>The successor has every entry that may have been committed, and all events.</summary>
    Contained,

    TwoHistories,

    /// <summary>A fork has trimmed events that this replica may have.</summary>
    LostEvents,

    /// <inheritdoc cref="LogRelation.Diverged" />
    Diverged,

    /// <inheritdoc cref="LogRelation.Rival" />
    Rival,

    /// <inheritdoc cref="LogRelation.Unknown" />
    Unproven,
}

/// <summary>The conclusion of <see cref="DiscardRule"/>.</summary>
/// <param name="Reason">The reason.</param>
/// <param name="FirstMissing">For <see cref="DiscardReason.Diverged"/>: see <see cref="LogComparison.FirstMissing"/>.</param>
internal readonly record struct DiscardVerdict(DiscardReason Reason, long FirstMissing = 0)
{
    public bool Discards => Reason is DiscardReason.GivenUp or DiscardReason.Contained;

    /// <summary>Tells the operator why a log of an earlier epoch is kept; null if it is not, or if that is not decided yet.</summary>
    public string? Explanation => Reason switch
    {
        DiscardReason.AwaitsEvents =>
            "The successor lacks published events that this replica may have. Start a member that has them, or call "
            + "SmrClient.DiscardLostEvents.",
        DiscardReason.TwoHistories => $"It has stopped with {ReplicaFault.TwoHistories}, so its log cannot be compared.",
        DiscardReason.LostEvents => "The recovery has lost published events that this replica may have.",
        DiscardReason.Diverged when FirstMissing > 0 => $"The successor lacks its entries from index {FirstMissing} on.",
        DiscardReason.Diverged => "The successor lacks some of its entries.",
        DiscardReason.Rival => "Its data is from another recovery or promotion, which the successor does not continue.",
        DiscardReason.Unproven => "The successor cannot show that it has all its entries.",
        _ => null,
    };
}
