namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// Reads the events of single aggregates for a rebuild, from a region's history or from its feeds. A call that fails throws an
/// <see cref="Actor.AkkaException"/>. Thread-safe.
/// </summary>
internal interface IHistoryReader
{
    /// <summary>Waits until the events that all shards have now can be read. Throws if the history has stopped.</summary>
    Task WaitUntilCurrent(CancellationToken cancellationToken);

    /// <summary>Returns the reader for one command of an aggregate's rebuild.</summary>
    /// <param name="location">Where the aggregate's events are.</param>
    /// <param name="isAlone">True if no other aggregate is rebuilt with it.</param>
    IHistoryReader For(EventLocation location, bool isAlone) => this;

    /// <summary>Returns true while a long search for the events of an id goes on in the background.</summary>
    bool IsScanning(string id, IReadOnlyList<int> shards);

    /// <summary>Returns the present rows of an id, linearizably.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="shards">The shards whose present events the rows must include. Without any, the rows may lag.</param>
    /// <param name="cancellationToken">Cancels the wait, and the later reads of the rows.</param>
    Task<HistoryRows> RowsOf(string id, IReadOnlyList<int> shards, CancellationToken cancellationToken);
}

/// <summary>The rows of an id at one moment.</summary>
/// <param name="Last">The number of the last row; zero if there is none.</param>
/// <param name="After">Reads the rows after a number.</param>
internal sealed record HistoryRows(long Last, Func<long, IAsyncEnumerable<HistoryRow>> After);

/// <summary>An event in the history.</summary>
/// <param name="Number">The row's number. It exceeds the event's sequence number if the id has been used before.</param>
/// <param name="UtcTicks">See <see cref="AggregateEvent.At"/>.</param>
/// <param name="Body">The user's event, in the bytes that the shard has published.</param>
/// <param name="FollowsGap">True if the event has a <see cref="AggregateEvent.MissingBefore"/>, or may follow deleted ones.</param>
internal readonly record struct HistoryRow(long Number, long UtcTicks, ReadOnlyMemory<byte> Body, bool FollowsGap = false)
{
    /// <inheritdoc cref="AggregateEvent.StartId" />
    public ulong StartId { get; init; }
}
