using Akka.Smr.Aggregates.Events;
using Akka.Smr.Events;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The feeds or the history that a projection reads. A call throws if they are unavailable. Thread-safe.</summary>
internal interface IProjectionSource
{
    /// <summary>The number of the only feed of a history.</summary>
    const int HistoryFeed = -1;

    /// <summary>Describes the source. It is stored with the marks, so it must never change.</summary>
    string Key { get; }

    /// <summary>Throws unless this node reaches a leader of the source.</summary>
    Task Probe(CancellationToken cancellation);

    /// <summary>Returns the marks before the oldest event. There are none unless the source lacks trimmed events.</summary>
    Task<IReadOnlyList<ExportMark>> Beginning(CancellationToken cancellation);

    /// <summary>
    /// Streams the events after some marks. It fails with <see cref="SmrEventsGoneException"/> or
    /// <see cref="SmrInvalidPositionException"/> only if no retry can continue there.
    /// </summary>
    Source<ProjectedEvent, NotUsed> After(IReadOnlyList<ExportMark> marks, ReaderBacklog backlog, CancellationToken cancellation);
}

/// <summary>
/// The history of a region as a source, for the events that the feeds have trimmed. At the history's end its stream continues in the feeds,
/// and has their marks from then on. The package Akka.Smr.Aggregates.History has the implementation.
/// </summary>
internal interface IHistorySource : IProjectionSource
{
    /// <summary>Returns the last archived event of each shard. Throws if the history has stopped.</summary>
    Task<IReadOnlyList<ExportMark>> Archived(CancellationToken cancellation);

    /// <summary>Returns an offset that covers all events that were archived before the call, with the journal's origin.</summary>
    Task<ExportMark> End(CancellationToken cancellation);
}
