namespace Akka.Smr;

/// <summary>Describes what a promotion of the standby would keep, and what it may lose.</summary>
public sealed record PromotionPlan
{
    /// <summary>The site that would become the primary.</summary>
    public required string Site { get; init; }

    /// <summary>The reason why the site cannot be promoted now, with the remedy; null if it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>False if only <see cref="PromotionOptions.AcceptInconsistentCut"/> allows the promotion.</summary>
    public bool HasConsistentCut { get; init; }

    /// <summary>The primary's time at the cut. Commands that it acknowledged later may be lost. Null if there is no cut.</summary>
    public DateTimeOffset? CutAt { get; init; }

    /// <summary>True if a node of the other site has answered.</summary>
    public bool IsOtherSiteReachable { get; init; }

    /// <summary>
    /// The time that the promotion waits for the other site's lease to end. Null if it needs
    /// <see cref="PromotionOptions.OtherSiteIsStopped"/> instead.
    /// </summary>
    public TimeSpan? LeaseWait { get; init; }

    /// <summary>The position of each group, sorted by name. Without a consistent cut, only the report has the final positions.</summary>
    public IReadOnlyList<PromotedGroup> Groups { get; init; } = [];

    /// <summary>Sentences that the operator should read before the promotion.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The groups of the warning about published events that were not copied.</summary>
    internal IReadOnlyList<string> GroupsLackingEvents { get; init; } = [];
}

/// <summary>The position up to which a promotion keeps a group's commands.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Index">The last index that is kept. A command whose <c>SmrResult</c> has a higher index is lost.</param>
/// <param name="KnownLostEntries">The number of later entries of which the standby has heard. The primary may have had more.</param>
public sealed record PromotedGroup(string Group, long Index, long KnownLostEntries);

/// <summary>The operator's confirmations for a promotion.</summary>
public sealed record PromotionOptions
{
    /// <summary>Confirms that all nodes of the other site are stopped, and not merely unreachable. A site lease replaces it.</summary>
    public bool OtherSiteIsStopped { get; init; }

    /// <summary>
    /// Allows a promotion without a consistent cut. Each group then keeps its whole stored log, so one group may have a command whose
    /// cause in another group is lost. It has no effect if there is a consistent cut.
    /// </summary>
    public bool AcceptInconsistentCut { get; init; }

    /// <summary>See <see cref="RecoveryOptions.AcceptLossOfShards"/>. Only a promotion without a consistent cut can need it.</summary>
    public IReadOnlyList<int> AcceptLossOfShards { get; init; } = [];

    /// <inheritdoc cref="RecoveryOptions.Revision" />
    public long Revision { get; init; }
}

/// <summary>The result of a promotion.</summary>
public sealed record PromotionReport
{
    /// <summary>The site that is now the primary.</summary>
    public required string Site { get; init; }

    /// <summary>True if all groups continue from one consistent cut.</summary>
    public bool IsConsistent { get; init; }

    /// <inheritdoc cref="PromotionPlan.CutAt" />
    public DateTimeOffset? CutAt { get; init; }

    /// <summary>The position of each group, sorted by name.</summary>
    public IReadOnlyList<PromotedGroup> Groups { get; init; } = [];

    /// <summary>The warnings of the plan that this call has carried out, such as lost events. They are also logged.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <inheritdoc cref="PromotionPlan.GroupsLackingEvents" />
    internal IReadOnlyList<string> GroupsLackingEvents { get; init; } = [];
}
