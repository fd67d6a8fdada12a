using Akka.Smr.Aggregates.Events;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The stored state of a projection.</summary>
/// <param name="Version">The version of the code that has filled the tables; zero before the first reset.</param>
/// <param name="Source">The <see cref="IProjectionSource.Key"/> of the source that has issued the marks.</param>
/// <param name="Token">A random number that each write replaces. A counter would repeat after a restore of the database.</param>
/// <param name="Marks">The last applied event of each feed.</param>
internal sealed record ProjectionRow(int Version, string Source, long Token, IReadOnlyList<ExportMark> Marks)
{
    /// <summary>The limit of <see cref="Skipped"/>, which every load counts.</summary>
    public const int MaxSkipped = 10_000;

    public static ProjectionRow Unused { get; } = new(0, "", 0, []);

    /// <summary>The active runner's address, a space and its id. If it is empty, any runner may take over at once.</summary>
    public string Runner { get; init; } = "";

    /// <summary>The lag at the time of the write, for the other nodes.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>See <see cref="ProjectionStatus.Problem"/>; empty for none.</summary>
    public string Problem { get; init; } = "";

    /// <summary>True if the last runner has found that the marks are lost.</summary>
    public bool IsStopped { get; init; }

    /// <summary>True while the application writes a batch. It is stored only if the application commits, perhaps too early.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>See <see cref="ProjectionStatus.FailingEvent"/>; empty for none.</summary>
    public string FailingEvent { get; init; } = "";

    /// <summary>The attempts that have failed at these marks, for an event or a refusal of the database; null for none.</summary>
    public FailureStreak? Failure { get; init; }

    /// <summary>The recent skips for errors of the database.</summary>
    public SkipStreaks Skips { get; init; } = SkipStreaks.None;

    /// <summary>The key of an event that an operator wants to be skipped; empty for none.</summary>
    public string EventToSkip { get; init; } = "";

    /// <summary>The UTC ticks at which an operator has paused the projection; null unless it is paused.</summary>
    public long? PausedAt { get; init; }

    /// <summary>The number of skipped events. A load counts them, and a write ignores the value.</summary>
    public int Skipped { get; init; }

    /// <summary>The signs of life that a subscriber's runner has given with this token. A write ignores the value.</summary>
    public long Renewals { get; init; }

    /// <summary>The times that an idle turn has found this token in the store, instead of a write. It is not stored.</summary>
    public long Checks { get; init; }

    /// <summary>The reason why a subscriber may not run yet; empty for none. It is not stored.</summary>
    public string Hold { get; init; } = "";
}

/// <summary>An event on its way to a projection.</summary>
/// <param name="Event">An <see cref="AggregateEvent"/> or a <see cref="PublishedEvent"/>; null if only the position advances.</param>
/// <param name="At">The event's feed and offset, and its timestamp there.</param>
/// <param name="Marks">The marks of all feeds after it, which are computed on demand.</param>
internal readonly record struct ProjectedEvent(object? Event, ExportMark At, IEnumerable<ExportMark> Marks)
{
    /// <summary>The serialized bytes that the source has read since the previous event. They may include those of later events.</summary>
    public long Bytes { get; init; }

    /// <summary>Null unless this node's code cannot read the whole event.</summary>
    public PartialRead? Partial { get; init; }

    /// <summary>The application's event, or the <see cref="SmrUnreadableEventException"/> in its place.</summary>
    public object? Content => Event is AggregateEvent happened ? happened.Event : (Event as PublishedEvent)?.Event;

    /// <inheritdoc cref="RegionReader.PublishedAt(AggregateEvent, long, Actor.ITimeProvider)" />
    public long PublishedAt(Actor.ITimeProvider clock) =>
        Event is AggregateEvent happened ? RegionReader.PublishedAt(happened, At.Timestamp, clock) : At.Timestamp;
}

/// <summary>The row of one projection, with the application's code. In SQL, each write is one transaction. No call is retried.</summary>
internal interface IProjectionStore
{
    /// <summary>True if the database may fail over to a standby that lags. It is known after the first <see cref="Load"/>.</summary>
    bool MayLoseCommits => false;

    /// <summary>Reads the row, and creates it if it is missing. It may run during a write.</summary>
    Task<ProjectionRow> Load(CancellationToken cancellation);

    /// <summary>Returns true if the row still has a token, and needs no write. It is cheaper than a load, and may lag.</summary>
    async Task<bool> IsUnchanged(long token, CancellationToken cancellation) =>
        (await Load(cancellation).ConfigureAwait(false)).Token == token;

    /// <summary>Replaces the row and resets the application's tables, if the row has a lower version.</summary>
    Task Reset(ProjectionRow next, CancellationToken cancellation);

    /// <summary>
    /// Replaces the row and applies any number of events. Returns false, and does neither, if the row has another token. It may also do so
    /// while another runner's transaction is open.
    /// </summary>
    /// <exception cref="EventFailedException">The failure may be caused by one of the events.</exception>
    Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation);

    /// <summary>Asks the application whether to skip an event.</summary>
    Task<bool> MaySkip(object failed, Exception failure);

    /// <summary>Like <see cref="Apply"/>, but records that an event was skipped.</summary>
    Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation);
}
