using System.Globalization;

namespace Akka.Smr.Aggregates.Events;

/// <summary>The last exported event of a feed, with its timestamp or zero. The feed of a plain group has the number zero.</summary>
internal readonly record struct ExportMark(int Feed, long Sequence, long Timestamp)
{
    /// <summary>The feed's region, if a projection reads several; otherwise null.</summary>
    public string? Region { get; init; }

    /// <summary>Returns the <see cref="AggregateEvent.Key"/> of the event at this mark.</summary>
    public string KeyIn(string region) => string.Create(CultureInfo.InvariantCulture, $"{region}/{Feed}:{Sequence}:{Timestamp}");
}

/// <summary>The stored positions of a source. A sink may derive from it to add what its appends compare.</summary>
internal record ExportState(IReadOnlyList<ExportMark> Marks);

/// <summary>An event with the marks of all feeds after it, which are computed on demand.</summary>
/// <param name="Envelope">The <c>EventEnvelope</c> of a group's event, or a <see cref="RegionEvent"/>.</param>
/// <param name="PublishedAt">The UTC ticks at which the event has entered its feed.</param>
/// <param name="Marks">The marks to store with this event.</param>
internal readonly record struct ExportedEvent(object Envelope, long PublishedAt, IEnumerable<ExportMark> Marks);

/// <summary>A store that takes events together with their position. Its calls retry while the store is unavailable.</summary>
internal interface IExportSink
{
    /// <summary>The name of the store's group.</summary>
    string Group { get; }

    /// <summary>Reads the stored state linearizably. It may run during an append.</summary>
    Task<ExportState> Load(CancellationToken cancellation);

    /// <summary>Stores events with their marks, and returns the new state. Returns null if the state is not the expected one.</summary>
    Task<ExportState?> Append(ExportState expected, IReadOnlyList<ExportedEvent> events, CancellationToken cancellation);

    /// <summary>Like <see cref="Append"/>, for a sink that records where an export continues after a loss, if there was one.</summary>
    Task<ExportState?> Skip(ExportState expected, IReadOnlyList<ExportMark> nearest, CancellationToken cancellation) =>
        Task.FromResult<ExportState?>(expected);
}
