using Akka.Event;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Events.Order;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Calls;
using Akka.Smr.Events;
using Akka.Smr.Extensibility;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Values.Payloads;
using Akka.Streams.Dsl;
using Google.Protobuf;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>
/// Copies a region's events in their order into its journal, from the stored positions on, until it fails or is cancelled.
/// It deserializes no event of the application, so the journal gets the bytes that the shard wrote.
/// </summary>
/// <remarks>
/// It is no <see cref="EventExport"/>, which subscribes before its first batch. The history's subscription shows that a journal has events
/// of the shard, so it must come after them.
/// </remarks>
internal sealed class Archiver(RegionArchive archive, ILoggingAdapter log)
{
    /// <summary>Each erasure removes up to 256 events in the command that archives it.</summary>
    public const int ErasuresPerBatch = 16;

    // A batch is one command. It has at least one event, of less than 64 KiB.
    private const int BatchBytes = 48 * 1024;
    private const int BytesPerEvent = 64;

    private static readonly TimeSpan ReleaseInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private static readonly EventStreamOptions Options = new()
    {
        Name = "history",
        IsOfHistory = true,
        Decode = static payload => EventCodec.Read(payload[UserPayload.HeadOf(payload.Span).Length..], serialization: null),
    };

    private volatile ArchiveRow _state = new();

    /// <summary>True once a batch was stored.</summary>
    public bool HasAdvanced { get; private set; }

    /// <summary>Runs the archiver. It returns if another archiver has changed the positions, or the journal has lost them.</summary>
    public async Task Run(CancellationToken cancellation)
    {
        _state = await archive.State(cancellation).ConfigureAwait(false);
        if (_state.Stop is not null)
        {
            // This removes the stop if the region has been restored to a state that matches.
            await archive.CheckPositions(cancellation).ConfigureAwait(false);
            _state = await archive.State(cancellation).ConfigureAwait(false);
        }

        if (_state.Positions.Count == 0)
            await archive.WhenAvailable(CheckFirstStart, archive.Settings.Group.RequestTimeout, cancellation).ConfigureAwait(false);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var (releasing, watching, copying) = (ReleaseArchived(ended.Token), WaitForLoss(ended.Token), Task.CompletedTask);
        try
        {
            copying = Copy(ended.Token);
            await Task.WhenAny(copying, watching).Unwrap().ConfigureAwait(false);
        }
        finally
        {
            await archive.Clock.Cancel(ended).ConfigureAwait(false);
            await Task.WhenAll(releasing, watching, copying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task CheckFirstStart() =>
            await archive.CheckNotArchivedElsewhere(await archive.Shards(cancellation).ConfigureAwait(false), cancellation)
                .ConfigureAwait(false);
    }

    public static EventRow RowOf(RegionArchive archive, AggregateEvent happened, byte[] body) => new()
    {
        PersistenceId = archive.PersistenceIdOf(happened.AggregateId),
        SequenceNr = happened.Sequence,
        Timestamp = happened.At.UtcTicks,
        Tags = { TagsOf(happened).Select(RegionArchive.Storable) },
        Notes = { HistoryMetadata.NotesOf(happened) },
        IsLast = happened.IsLast,
        SourceSequenceNr = happened.Sequence,
        SourceIncarnation = happened.Incarnation,
        SourceStartState = happened.StartId,
        Payload = new Payload
        {
            Serializer = AggregateSerializer.Id,
            Manifest = AggregateSerializer.ArchivedEvent,
            Data = UnsafeByteOperations.UnsafeWrap(body),
        },
    };

    private static bool IsErasure(RegionEvent read, byte[] erased) => read.Happened.IsLast && BodyOf(read).AsSpan().SequenceEqual(erased);

    private static long SizeOf(RegionEvent read) => BytesPerEvent + BodyOf(read).Length + (3 * read.Happened.AggregateId.Length)
        + TagsOf(read.Happened).Concat(HistoryMetadata.NotesOf(read.Happened)).Sum(static tag => 3 * (tag.Length + 1));

    private static IEnumerable<string> TagsOf(AggregateEvent happened) =>
        HistoryTransactions.TagsOf(happened).Concat(HistoryEventGaps.TagsOf(happened));

    private static byte[] BodyOf(RegionEvent read) => ((SerializedEvent)read.Happened.Event).Body;

    private Task Copy(CancellationToken cancellation)
    {
        var system = archive.Smr.System;
        var erased = EntityMessages.Encode(system.Serialization, new AggregateErased());
        var backlog = new ReaderBacklog();
        var region = new ExportSource(archive.Smr, archive.Settings.Name, IsRegion: true);
        var reader = new OrderedReader([region], Options with { Backlog = backlog })
        {
            MaxUnarchivedBytes = archive.Settings.Group.Feed.MaxBytes is > 0 and var limit ? limit / 2 : long.MaxValue,
        };
        var marks = _state.Positions.Select(static one => new ExportMark(one.Feed, one.Offset, one.Timestamp));
        var events = reader.After([.. marks], cancellation).Select(static next => next.Read);
        return new BatchReader<RegionEvent>(system, events, BatchBytes, WeightOf, cancellation)
            .CopyTo(batch => Store(batch, erased, cancellation), backlog, read => RegionReader.PublishedAt(read, system.Scheduler));

        long WeightOf(RegionEvent read) => Math.Max(SizeOf(read), IsErasure(read, erased) ? BatchBytes / ErasuresPerBatch : 0);
    }

    private async Task<bool> Store(List<RegionEvent> batch, byte[] erased, CancellationToken cancellation)
    {
        if (_state.Positions.Count == 0)
            await new MissedEvents(archive).Record(cancellation).ConfigureAwait(false);
        var last = batch[^1];
        var changed = last.Places
            .Select(at =>
                new ArchivePosition { Feed = at.Key, Offset = at.Value, Timestamp = last.PlaceTimestamps.GetValueOrDefault(at.Key) })
            .Except(_state.Positions);
        var events = batch.ConvertAll(read => new ArchivedEvent
        {
            Row = RowOf(archive, read.Happened, BodyOf(read)),
            ErasesEarlier = IsErasure(read, erased),
        });
        if (await archive.Append(_state, [.. changed], events, cancellation).ConfigureAwait(false) is not { } next)
            return false;
        (_state, HasAdvanced) = (next, true);
        return true;
    }

    /// <summary>
    /// Ends when the journal has lost archived events. Without new events no append would notice that, and the shards may trim the lost
    /// ones, because they were told that those are archived.
    /// </summary>
    private async Task WaitForLoss(CancellationToken cancellation)
    {
        while (true)
        {
            await archive.Clock.Delay(CheckInterval, cancellation).ConfigureAwait(false);
            try
            {
                if (await archive.HasLost(_state, cancellation).ConfigureAwait(false))
                    return;
            }
            catch (Actor.AkkaException failure)
            {
                log.Debug("Region {0}: the positions of the history cannot be read: {1}", archive.Settings.Name, failure.Message);
            }
        }
    }

    /// <summary>Tells the shards what is archived. A shard that is unavailable delays neither the others nor the copying.</summary>
    private async Task ReleaseArchived(CancellationToken cancellation)
    {
        var inherited = _state;
        var released = new Dictionary<int, Task<long>>();
        while (true)
        {
            await archive.Clock.Delay(ReleaseInterval, cancellation).ConfigureAwait(false);
            foreach (var position in _state.Positions)
            {
                var last = released.GetValueOrDefault(position.Feed);
                if (last is null || (last.IsCompleted && await last.ConfigureAwait(false) < position.Offset))
                    released[position.Feed] = Release(position, isInherited: inherited.Positions.Contains(position), cancellation);
            }
        }
    }

    /// <summary>Returns the offset that the shard has accepted; zero after a failure.</summary>
    private async Task<long> Release(ArchivePosition position, bool isInherited, CancellationToken cancellation)
    {
        try
        {
            // The reader starts a shard's proxy when it finds the shard in the plan. Until then this throws.
            var shard = archive.ShardOf(position.Feed);

            // A position that this archiver has not read itself may belong to an earlier region of the same name.
            if (isInherited && !await RegionArchive.IsValid(shard, position, cancellation).ConfigureAwait(false))
                return 0;
            await RegionArchive.Release(shard, position.Offset, cancellation).ConfigureAwait(false);
            return position.Offset;
        }
        catch (Exception failure) when (failure is Actor.AkkaException or InvalidOperationException or OperationCanceledException)
        {
            log.Debug("Region {0}: shard {1} was not told what is archived: {2}", archive.Settings.Name, position.Feed, failure.Message);
            return 0;
        }
    }
}
