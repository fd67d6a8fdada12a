using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Shards.Rebuilds;

/// <summary>The leader's progress with the events of one aggregate. It is only a cache, because the hash proves the result.</summary>
/// <param name="Incarnation">See <see cref="AggregateVersion.Incarnation"/>.</param>
/// <param name="Start">The number of the history's row after which the aggregate's events begin.</param>
/// <param name="Replayed">The result so far.</param>
internal sealed record PartialRebuild(long Incarnation, long Start, ReplayedState Replayed)
{
    /// <summary>The number of the last row that was applied.</summary>
    public long Reached { get; init; } = Start;

    /// <summary>The aggregate's sequence number at that time.</summary>
    public long Sequence { get; init; }
}

/// <summary>Reads the rows for one command of a rebuild. The aggregate gets no other command meanwhile.</summary>
/// <param name="id">The aggregate's id.</param>
/// <param name="record">Its record, which has events.</param>
/// <param name="known">The result of the earlier commands; null for none.</param>
internal sealed class HistoryFetch(string id, AggregateRecord record, PartialRebuild? known)
{
    // These limit the time for which the shard applies one aggregate's events.
    private const int MaxEvents = 1000;
    private const int MaxBytes = 1 << 20;

    /// <summary>The shards whose feeds the history must have caught up with; none to take the rows as they are.</summary>
    public required IReadOnlyList<int> AwaitedShards { get; init; }

    /// <summary>True to skip that wait if the present rows have the aggregate's hash. The wait costs two linearizable reads.</summary>
    public bool TriesPresentRows { get; init; }

    /// <summary>The progress that <see cref="Rows"/> continue; null if they are the first.</summary>
    public PartialRebuild? Continued { get; private set; }

    /// <inheritdoc cref="PartialRebuild.Start" />
    public long Start { get; private set; }

    public List<HistoryRow> Rows { get; } = [];

    /// <summary>True if the history has no further row.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>See <see cref="IHistoryReader.IsScanning"/>. There are no rows then.</summary>
    public bool IsScanning { get; private set; }

    /// <summary>Reads until a limit is reached. After a timeout or a failure, the rows so far are still valid.</summary>
    public async Task Run(IHistoryReader history, TaskClock clock, TimeSpan patience)
    {
        IsScanning = history.IsScanning(id, AwaitedShards);
        if (IsScanning)
            return;
        using var timeout = clock.Timeout(patience);
        try
        {
            if (!await TryReadPresentRows(history, timeout.Token).ConfigureAwait(false))
                await Read(await history.RowsOf(id, AwaitedShards, timeout.Token).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is AkkaException or OperationCanceledException)
        {
            // The caller gets the cause when it waits for the history itself.
            IsScanning = history.IsScanning(id, AwaitedShards);
        }
    }

    /// <summary>Keeps the rows only if they are complete, because those of a later command might be numbered differently.</summary>
    private async Task<bool> TryReadPresentRows(IHistoryReader history, CancellationToken cancellationToken)
    {
        var isProvable = record is { Sequence: <= MaxEvents, Metadata.EventHash: not EventHash.None };
        if (!TriesPresentRows || !isProvable || known is not null)
            return false;
        await Read(await history.RowsOf(id, [], cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        var hash = Rows.Aggregate(EventHash.Empty, static (before, row) => EventHash.Add(before, row.UtcTicks, row.Body.Span));
        IsAtEnd &= hash == record.Metadata.EventHash;
        if (!IsAtEnd)
            Rows.Clear();
        return IsAtEnd;
    }

    private async Task Read(HistoryRows stored)
    {
        // Earlier aggregates with this id have the rows before. An import may drop or split events, so their number is unknown.
        var isCountable = record.Metadata is { EventHash: not EventHash.None, LastImported: 0 };
        Start = isCountable ? Math.Max(0, stored.Last - record.Sequence) : 0;

        // While the history lags, its end says nothing new about the start.
        if (known is not null && known.Reached <= stored.Last && (AwaitedShards.Count == 0 || known.Start == Start))
            (Continued, Start) = (known, known.Start);

        // The events since the last command come on top of the limits, so that a rebuild overtakes a busy aggregate.
        var (events, bytes) = (Continued is null ? 0 : Continued.Sequence - record.Sequence, 0L);
        await foreach (var row in stored.After(Continued?.Reached ?? Start).ConfigureAwait(false))
        {
            Rows.Add(row);
            bytes += ++events > 0 ? row.Body.Length : 0;
            if ((events >= MaxEvents || bytes >= MaxBytes) && row.Number < stored.Last)
                return;
        }

        IsAtEnd = true;
    }
}
