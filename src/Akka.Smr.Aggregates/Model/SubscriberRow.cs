namespace Akka.Smr.Aggregates.Model;

/// <summary>The state of a subscriber, as group 0 and backups store it. The texts have the forms of a projection's row.</summary>
/// <param name="Name">The subscriber's name.</param>
internal sealed record SubscriberRow(string Name)
{
    /// <summary>A random number that each write replaces; zero before the first.</summary>
    public long Token { get; init; }

    /// <summary>The key of the source that has issued the positions; empty until the subscriber has begun.</summary>
    public string Source { get; init; } = "";

    public string Positions { get; init; } = "";

    public string Runner { get; init; } = "";

    /// <summary>Counts the signs of life that a runner has given during a long batch, since the last write.</summary>
    [OmittedWhileEmpty]
    public long Renewals { get; init; }

    [OmittedWhileEmpty]
    public long LagMs { get; init; }

    public string Problem { get; init; } = "";

    [OmittedWhileEmpty]
    public bool IsStopped { get; init; }

    /// <summary>The skipped events, oldest first.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<SkippedPosition> Skipped { get; init; } = [];
}

/// <summary>An event that a subscriber has skipped.</summary>
/// <param name="Position">Its position, in the form of <see cref="SubscriberRow.Positions"/>.</param>
/// <param name="Aggregate">A hash of its region and aggregate id. No purge would remove the id itself from group 0.</param>
internal sealed record SkippedPosition(string Position, long Aggregate);
