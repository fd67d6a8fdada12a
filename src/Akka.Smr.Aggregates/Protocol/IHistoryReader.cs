namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Reads a region's history for a rebuild. A call that fails throws an <see cref="Actor.AkkaException"/>. Thread-safe.</summary>
internal interface IHistoryReader
{
    /// <summary>Waits until the history has the events that all shards have now. Throws if it has stopped.</summary>
    Task WaitUntilCurrent(CancellationToken cancellationToken);

    /// <summary>The same for some of the shards.</summary>
    Task WaitForShards(IReadOnlyList<int> numbers, CancellationToken cancellationToken);

    /// <summary>Returns the present end of the rows of an id, linearizably.</summary>
    Task<HistoryEnd> EndOf(string id, CancellationToken cancellationToken);

    /// <summary>Reads the rows of an id after a number, up to an end.</summary>
    IAsyncEnumerable<HistoryRow> Read(string id, long after, HistoryEnd end, CancellationToken cancellationToken);
}

/// <summary>The end of the rows of an id.</summary>
/// <param name="Number">The number of the last row; zero if there is none.</param>
/// <param name="Index">The journal's log index at which that was read.</param>
internal readonly record struct HistoryEnd(long Number, long Index);

/// <summary>An event in the history.</summary>
/// <param name="Number">The row's number. It exceeds the event's sequence number if the id has been used before.</param>
/// <param name="UtcTicks">See <see cref="AggregateEvent.At"/>.</param>
/// <param name="Body">The user's event, in the bytes that the shard has published.</param>
/// <param name="FollowsGap">True if the event has a <see cref="AggregateEvent.MissingBefore"/>.</param>
internal readonly record struct HistoryRow(long Number, long UtcTicks, ReadOnlyMemory<byte> Body, bool FollowsGap = false);
