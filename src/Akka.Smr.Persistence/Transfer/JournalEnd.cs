using System.Globalization;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Transfer;

/// <summary>A replicated journal as the target of an import or the source of an export.</summary>
internal sealed class JournalEnd(JournalClient client, bool isTarget, bool dropsManifests, CancellationToken cancellation) : ITransferEnd
{
    // The number of commands in flight. If one fails while a later one succeeds, Finish copies the events in between.
    private const int Window = 8;
    private const int StreamsPerPage = 1000;

    // The state machine reads each snapshot's row for its timestamp, and a row can be large.
    private const int SnapshotsPerPage = 64;

    // A new journal switches to the newest version of its state machine shortly after its start.
    private const int VersionChecks = 120;
    private static readonly TimeSpan VersionInterval = TimeSpan.FromMilliseconds(250);

    private readonly EventReader _events = new(client, whileClosed: isTarget);
    private readonly SnapshotClient _snapshots = new(client, whileClosed: isTarget);

    public bool KeepsWriters => true;

    /// <summary>The replay filter of an import's source.</summary>
    public ReplayFilterRow? SourceFilter { get; init; }

    public async Task<long> LastOffset() => (await _events.Head(cancellation).ConfigureAwait(false)).Value.LastOffset;

    public async Task<string> Fingerprint() => (await LastOffset().ConfigureAwait(false)).ToString(CultureInfo.InvariantCulture);

    public async Task<IReadOnlyList<TransferredEvent>> ReadEvents(long after, long upTo)
    {
        // A page is empty before the end of the range if all its events are deleted.
        for (var range = _events.Range(Listing.All, "", after, Math.Min(upTo, long.MaxValue - 1)); ;)
        {
            var page = await client.Query<Page>(range, 0, cancellation).ConfigureAwait(false);
            await foreach (var batch in _events.Events(page, cancellation).ConfigureAwait(false))
                return batch.ConvertAll(stored => EventOf(stored.Offset, dropsManifests ? stored.Row : Exportable(stored.Row)));
            if (page.Value.AtEnd)
                return [];
            range = EventReader.Following(range, page.Value);
        }
    }

    public IAsyncEnumerable<IReadOnlyList<HighestNumber>> HighestNumbers() =>
        List(ofSnapshots: false, StreamsPerPage, static key => new HighestNumber(key.PersistenceId, key.SequenceNr));

    public IAsyncEnumerable<IReadOnlyList<SnapshotKey>> SnapshotKeys() =>
        List(ofSnapshots: true, SnapshotsPerPage, static key => new SnapshotKey(key.PersistenceId, key.SequenceNr, key.Timestamp));

    public async Task<IReadOnlyList<long?>> SnapshotTimestamps(IReadOnlyList<SnapshotKey> keys) =>
        await Task.WhenAll(keys.Select(async key =>
        {
            var before = new NumberKey { PersistenceId = key.PersistenceId, SequenceNr = key.SequenceNr - 1 };
            return (await KeysAfter(before, ofSnapshots: true, 1).ConfigureAwait(false)).Items is [var next]
                && (next.PersistenceId, next.SequenceNr) == (key.PersistenceId, key.SequenceNr) ? next.Timestamp : (long?)null;
        })).ConfigureAwait(false);

    public async Task<TransferredSnapshot?> LoadSnapshot(SnapshotKey key) =>
        await _snapshots.Load(RangeOf(key)).WaitAsync(cancellation).ConfigureAwait(false) is { Row: var row }
            ? new TransferredSnapshot(
                key with { Timestamp = row.Timestamp }, row.Payload.Serializer, row.Payload.Manifest, row.Payload.Data.Memory)
            : null;

    public async Task<long> Begin() => ((HeadRow)(await Execute(new BeginImport()).ConfigureAwait(false))!).LastOffset;

    /// <summary>Starts or resumes an import that does not keep the source's offsets. Returns the last offset that is in use.</summary>
    public async Task<long> BeginWithNewOffsets()
    {
        for (var checks = 1; !(await _events.Stream("", cancellation).ConfigureAwait(false)).Value.TakesParts; checks++)
        {
            if (checks == VersionChecks)
            {
                throw new JournalTransferException(
                    $"Cannot import until all members of \"{client.Group.Group}\" have reported their version. Start them.");
            }

            await client.Delay(VersionInterval).ConfigureAwait(false);
        }

        return ((HeadRow)(await Execute(new BeginImport { HasNewOffsets = true }).ConfigureAwait(false))!).LastOffset;
    }

    public async Task<long> HighestOf(string id) => (await _events.Stream(Name(id), cancellation).ConfigureAwait(false)).Value.Highest;

    /// <summary>Returns the events of an id in a range of sequence numbers, by number.</summary>
    public async Task<Dictionary<long, TransferredEvent>> EventsOf(string id, long after, long upTo) =>
        await _events.Pages(_events.Range(Listing.Stream, id, after, upTo), 0, cancellation)
            .SelectMany(page => _events.Events(page, cancellation)).SelectMany(static batch => batch)
            .Select(static stored => EventOf(stored.Offset, stored.Row) with { AdapterManifest = stored.Row.AdapterManifest })
            .ToDictionaryAsync(static one => one.SequenceNr, null, cancellation).ConfigureAwait(false);

    /// <summary>Returns the snapshots of an id, by number.</summary>
    public async Task<Dictionary<long, SnapshotKey>> SnapshotsOf(string id)
    {
        var (found, after) = (new Dictionary<long, SnapshotKey>(), new NumberKey { PersistenceId = id, SequenceNr = -1 });
        while ((await KeysAfter(after, ofSnapshots: true, 1).ConfigureAwait(false)).Items is [var next] && next.PersistenceId == id)
            (found[next.SequenceNr], after) = (new SnapshotKey(id, next.SequenceNr, next.Timestamp), next);
        return found;
    }

    public async Task PutEvents(IReadOnlyList<TransferredEvent> events)
    {
        var imported = new List<ImportedEvent>(events.Count);
        foreach (var one in events)
        {
            var row = RowOf(one);
            await client.Blobs.StageIfLarge(row, row.Payload).AsTask().WaitAsync(cancellation).ConfigureAwait(false);
            imported.Add(new ImportedEvent { Offset = one.Offset, Row = row });
        }

        await ExecuteInBatches(imported, static batch => new ImportRows { Events = { batch } }).ConfigureAwait(false);
    }

    public Task RemoveEvents(IReadOnlyList<long> offsets) => Execute(new ImportRows { RemovedOffsets = { offsets } });

    public Task RaiseHighestNumbers(IReadOnlyList<HighestNumber> numbers) => ExecuteInBatches(
        numbers.Select(static one => new NumberKey { PersistenceId = Name(one.PersistenceId), SequenceNr = one.SequenceNr }),
        static batch => new ImportRows { HighestNumbers = { batch } });

    public async Task PutSnapshot(TransferredSnapshot snapshot)
    {
        var key = snapshot.Key;
        var row =
            new SnapshotRow { Timestamp = key.Timestamp, Payload = PayloadOf(snapshot.SerializerId, snapshot.Manifest, snapshot.Payload) };
        await client.Blobs.StageIfLarge(row, row.Payload).AsTask().WaitAsync(cancellation).ConfigureAwait(false);
        var put = new PutSnapshot { PersistenceId = Name(key.PersistenceId), SequenceNr = key.SequenceNr, Row = row };
        await Execute(new ImportRows { Snapshot = put }).ConfigureAwait(false);
    }

    public Task RemoveSnapshot(SnapshotKey key) => Execute(new ImportRows { RemovedSnapshot = RangeOf(key) });

    public async Task Complete(long lastOffset)
    {
        // A leader of 2.0.0 may still hold a level at which the journal would drop the filter.
        if (!(await client.Query<ImportRow>(new GetImport(), 0, cancellation).ConfigureAwait(false)).Value.TakesFilter)
        {
            throw new JournalTransferException(
                $"Cannot finish the import, because \"{client.Group.Group}\" is below feature level 10, and cannot keep the source's "
                + "replay filter. Upgrade all its members, and then call Finish again.");
        }

        await Execute(new FinishImport { LastOffset = lastOffset, SourceFilter = SourceFilter }).ConfigureAwait(false);
    }

    private static string Name(string text, string kind = "persistence id")
    {
        try
        {
            return Payloads.Storable(text, kind);
        }
        catch (ArgumentException invalid)
        {
            throw new JournalTransferException($"A row cannot be imported. {invalid.Message}");
        }
    }

    // Akka.Persistence.Sql gives an event adapter the serializer's manifest.
    private static EventRow Exportable(EventRow row) => row.AdapterManifest.Length == 0 || row.AdapterManifest == row.Payload.Manifest
        ? row
        : throw new JournalTransferException(
            $"Event {row.SequenceNr} of \"{row.PersistenceId}\" has the event adapter's manifest \"{row.AdapterManifest}\", which the SQL "
            + "tables cannot store. Make the adapter independent of it, and then set SqlTables.DropAdapterManifests.");

    private static Payload PayloadOf(int serializer, string manifest, ReadOnlyMemory<byte> bytes) =>
        new() { Serializer = serializer, Manifest = Name(manifest, "manifest"), Data = UnsafeByteOperations.UnsafeWrap(bytes) };

    private static EventRow RowOf(TransferredEvent one) => one.SequenceNr is > 0 and < long.MaxValue
        ? new EventRow
        {
            PersistenceId = Name(one.PersistenceId),
            SequenceNr = one.SequenceNr,
            Timestamp = one.Timestamp,
            Writer = one.Writer,

            // Akka.Persistence.Sql gives event adapters the serializer's manifest, so they keep getting that.
            AdapterManifest = Name(one.AdapterManifest ?? one.Manifest, "manifest"),
            Tags = { one.Tags.Select(static tag => Name(tag, "tag")) },
            Payload = PayloadOf(one.SerializerId, one.Manifest, one.Payload),
        }
        : throw new JournalTransferException(
            $"The event at offset {one.Offset} has the sequence number {one.SequenceNr}, but numbers start at 1. Correct its row.");

    private static TransferredEvent EventOf(long offset, EventRow row) => new(
        offset, row.PersistenceId, row.SequenceNr, row.Timestamp, row.Writer, row.Payload.Serializer, row.Payload.Manifest,
        row.Payload.Data.Memory, row.Tags);

    private static SnapshotRange RangeOf(SnapshotKey key) => SnapshotClient.RangeOf(key.PersistenceId, key.SequenceNr);

    private async IAsyncEnumerable<IReadOnlyList<T>> List<T>(bool ofSnapshots, int rows, Func<NumberKey, T> convert)
    {
        NumberKey? after = null;
        while ((await KeysAfter(after, ofSnapshots, rows).ConfigureAwait(false)).Items is [.., var last] keys)
        {
            yield return [.. keys.Select(convert)];
            after = last;
        }
    }

    private async Task<Keys> KeysAfter(NumberKey? after, bool ofSnapshots, int rows) => (await client.Query<Keys>(
        new ListKeys { OfSnapshots = ofSnapshots, After = after, MaxRows = rows, MaxBytes = client.PageBytes }, 0, cancellation)
        .ConfigureAwait(false)).Value;

    /// <summary>Sends items in commands that are small enough not to be staged.</summary>
    private async Task ExecuteInBatches<T>(IEnumerable<T> items, Func<List<T>, ImportRows> commandOf)
        where T : IMessage
    {
        var (batches, bytes) = (new List<List<T>>(), Limits.RowBytes);
        foreach (var item in items)
        {
            var size = 1 + CodedOutputStream.ComputeMessageSize(item);
            if ((bytes += size) > Limits.RowBytes)
            {
                batches.Add([]);
                bytes = size;
            }

            batches[^1].Add(item);
        }

        foreach (var some in batches.Chunk(Window))
            await Task.WhenAll(some.Select(batch => Execute(commandOf(batch)))).ConfigureAwait(false);
    }

    private async Task<object?> Execute(IMessage command)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return await client.Execute(command).WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (SmrCommandFailedException refused)
        {
            throw new JournalTransferException(refused.Message);
        }
    }
}
