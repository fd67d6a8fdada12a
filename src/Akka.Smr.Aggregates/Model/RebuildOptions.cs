namespace Akka.Smr.Aggregates;

/// <summary>The options for rebuilding the states of aggregates from their events.</summary>
public sealed record RebuildOptions
{
    /// <summary>True, the default, to report what would change without changing it.</summary>
    public bool DryRun { get; init; } = true;

    /// <summary>
    /// Resumes the rebuild of a region after the <see cref="RebuildResult.Id"/> of an earlier result; null to start at the beginning.
    /// </summary>
    public string? After { get; init; }

    /// <summary>True to rebuild the aggregates that would otherwise be <see cref="RebuildOutcome.Unverified"/>.</summary>
    public bool AcceptUnverified { get; init; }
}
