namespace Akka.Smr;

/// <summary>The operator's decisions for a recovery.</summary>
public sealed record RecoveryOptions
{
    /// <summary>The highest <see cref="Revision"/>. It leaves room for the revisions that follow.</summary>
    internal const long MaxRevision = long.MaxValue / 2;

    /// <summary>
    /// Confirms that the members that did not answer are stopped, and not merely unreachable. It must be true. If a majority of them still
    /// runs, it acknowledges commands that the successor never gets.
    /// </summary>
    public required bool MissingMembersAreStopped { get; init; }

    /// <summary>
    /// The names of the successor's voters, chosen from <see cref="RecoveryPlan.Survivors"/>. They must include
    /// <see cref="RecoveryPlan.Source"/>. Empty for <see cref="RecoveryPlan.Members"/>, together with the surviving learners.
    /// </summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>
    /// For the coordination group: the lowest revision from which the store may continue. It must exceed every revision that was ever
    /// issued. The store uses the current UTC time, in microseconds since 1970, if that is higher.
    /// </summary>
    public long Revision { get; init; }

    /// <summary>
    /// For a region: the shards whose aggregates may be given up. Without this, a recovery stops and names the shards if one has no
    /// surviving replica, or has lost slices that it had received. Those slices then start empty, or continue from an older copy.
    /// </summary>
    public IReadOnlyList<int> AcceptLossOfShards { get; init; } = [];

    /// <summary>Throws an <see cref="ArgumentException"/> if the options do not allow a recovery.</summary>
    internal static void Check(RecoveryOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(options.Members);
        ArgumentNullException.ThrowIfNull(options.AcceptLossOfShards);
        ArgumentOutOfRangeException.ThrowIfNegative(options.Revision);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Revision, MaxRevision);
        if (!options.MissingMembersAreStopped)
        {
            throw new ArgumentException(
                $"Make sure that the missing members are stopped, and not merely unreachable. Then set {nameof(MissingMembersAreStopped)}.",
                nameof(options));
        }
    }
}
