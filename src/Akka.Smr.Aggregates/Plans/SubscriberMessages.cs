using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Queries group 0 for a <see cref="SubscriberReply"/>.</summary>
/// <param name="Name">The subscriber's name.</param>
/// <param name="WithSkipped">True to include <see cref="SubscriberRow.Skipped"/>.</param>
internal sealed record GetSubscriber(string Name, bool WithSkipped) : IRegionMessage;

/// <summary>A subscriber's row, which is empty if group 0 has none.</summary>
/// <param name="Row">The row.</param>
/// <param name="Skipped">The number of its skipped events.</param>
/// <param name="IsSuspended">True while the region must have no outside effects, after a restore and during a recovery.</param>
internal sealed record SubscriberReply(SubscriberRow Row, int Skipped, bool IsSuspended) : IRegionMessage;

/// <summary>Queries group 0 for the names of its subscribers. The reply is a <see cref="SubscriberNames"/>.</summary>
internal sealed record ListSubscribers : IRegionMessage;

/// <summary>The sorted names of a region's subscribers.</summary>
internal sealed record SubscriberNames(IReadOnlyList<string> Names) : IRegionMessage;

/// <summary>Replaces a subscriber's row, except its skipped events. The reply is false if the row has another token.</summary>
/// <param name="Token">The expected token.</param>
/// <param name="Row">The new row. Its skipped events are added to the stored ones.</param>
internal sealed record WriteSubscriber(long Token, SubscriberRow Row) : IRegionMessage
{
    /// <summary>True to forget all skipped events.</summary>
    [OmittedWhileEmpty]
    public bool IsReset { get; init; }

    /// <summary>The position of a skipped event to forget.</summary>
    [OmittedWhileEmpty]
    public string? Retried { get; init; }

    /// <summary>The aggregates whose skipped events to forget; see <see cref="SkippedPosition.Aggregate"/>.</summary>
    [OmittedWhileEmpty]
    public IReadOnlyList<long> Erased { get; init; } = [];
}

/// <summary>Shows that the runner with a token is alive. The reply is false if it may not continue.</summary>
internal sealed record RenewSubscriber(string Name, long Token) : IRegionMessage;

/// <summary>Deletes a subscriber's row. The reply is true.</summary>
internal sealed record RemoveSubscriber(string Name) : IRegionMessage;
