using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Consumers;

/// <summary>Reads some partitions of a topic in order. It waits during an outage, and fails instead of skipping records.</summary>
internal sealed class TopicCursor(TopicsGateway gateway, TopicEntry topic)
{
    private static readonly TimeSpan LiveWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BoundedWait = TimeSpan.FromMilliseconds(50);
    private static readonly long MaxTimestamp = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private readonly List<Place> _places = [];

    public TopicEntry Topic => topic;

    /// <inheritdoc cref="ConsumedRecord.Starts" />
    public IReadOnlyDictionary<int, long>? Starts { get; init; }

    /// <summary>True if the offsets are a group's. A fork moves those back with the compaction, and refuses older commits.</summary>
    public bool IsOfGroup { get; init; }

    /// <summary>The number of partitions that have not reached their end.</summary>
    public int Count => _places.Count;

    /// <summary>Adds a partition. Without an offset, it is read from its oldest record.</summary>
    public void Add(int partition, long? offset, long end = long.MaxValue, CompactionMark? mark = null) => _places.Add(
        new Place(partition, end) { Offset = offset ?? 0, IsFixed = offset is not null, Mark = mark ?? CompactionMark.Unread });

    /// <summary>Returns the next records, or none after a short wait.</summary>
    public async Task<List<ConsumedRecord>> Next(CancellationToken cancellation)
    {
        var (records, room) = (new List<ConsumedRecord>(), (long)RecordBatch.MaxDecompressedBytes);
        var wait = _places.Exists(static place => place.End < long.MaxValue) ? BoundedWait : LiveWait;
        foreach (var (place, fetched) in await Fetch(wait, cancellation).ConfigureAwait(false))
        {
            if (fetched.Error == ErrorCode.OffsetOutOfRange && !place.IsFixed)
                place.Offset = fetched.Start;
            else if (FailureOf(place, fetched) is { } failure)
                throw failure;
            else
                Decode(place, fetched, records, ref room);
            if (place.Offset >= place.End || (fetched.SkipsToEnd && fetched.End >= place.End))
                _places.Remove(place);
        }

        return records;
    }

    /// <summary>Throws if a record that this cursor has returned is lost.</summary>
    public async Task CheckNothingLost(CancellationToken cancellation)
    {
        foreach (var place in _places.Where(static place => place.IsFixed))
        {
            var query = new Fetch { Partitions = { PositionOf(place) }, IsContinuation = true };
            var reply = await gateway.Retry(() => gateway.Query<Fetched>(query, cancellation), cancellation).ConfigureAwait(false);
            if (reply.Partitions is [{ Error: ErrorCode.RecordsLost } lost])
                throw FailureOf(place, lost)!;
        }
    }

    private static DateTimeOffset TimeOf(BatchRecord record) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(record.Timestamp, MaxTimestamp));

    private PartitionPosition PositionOf(Place place) => new()
    {
        Topic = topic.Name,
        TopicId = topic.Id,
        Partition = place.Partition,
        Offset = place.Offset,
        CompactedTo = place.Mark.Highest,
        SeenStable = place.Mark.Stable,
        SkipTo = place.SkipTo,
    };

    private async Task<List<(Place, FetchedPartition)>> Fetch(TimeSpan wait, CancellationToken cancellation)
    {
        if (_places.Count == 0)
        {
            await gateway.Clock.Delay(wait, cancellation).ConfigureAwait(false);
            return [];
        }

        var positions = _places.ConvertAll(PositionOf);
        var fetched = await gateway.Retry(() => gateway.Records.Fetch(positions, int.MaxValue, 1, wait, cancellation), cancellation)
            .ConfigureAwait(false);
        return [.. _places.Zip(fetched)];
    }

    /// <summary>Batches may expand greatly, so those beyond the room are left for the next fetch.</summary>
    private void Decode(Place place, FetchedPartition fetched, List<ConsumedRecord> records, ref long room)
    {
        place.Mark = place.Mark.After(fetched, hasAdvanced: fetched.Batches.Count > 0 || fetched.SkipTo > 0);
        (place.IsFixed, place.SkipTo) = (true, Math.Max(place.SkipTo, fetched.SkipTo));

        // A record before the end may have been replaced by one after it. The reader would otherwise miss that key.
        place.End = Math.Max(place.End, fetched.CompactedTo);
        for (var i = 0; i < fetched.Batches.Count && room > 0; i++)
        {
            foreach (var record in new RecordBatch(fetched.Batches[i].Span).Records())
            {
                if (record.Offset < place.Offset)
                    continue;
                (place.Offset, room) = (record.Offset + 1, room - BatchWriter.MaxSize(record));
                if (record.Offset >= place.End)
                    return;
                records.Add(new ConsumedRecord(
                    topic.Name, place.Partition, record.Offset, TimeOf(record), record.Key, record.Value,
                    record.Headers.Count == 0 ? [] : [.. record.Headers.Select(static one => new TopicHeader(one.Name, one.Value))])
                {
                    TopicId = topic.Id,
                    Compaction = place.Mark,
                    Starts = Starts,
                });
            }
        }
    }

    private TopicException? FailureOf(Place place, FetchedPartition fetched)
    {
        return fetched.Error switch
        {
            _ when fetched.IsCompactionUndone && (!IsOfGroup || fetched.Error == ErrorCode.RecordsLost) => Failure(
                TopicError.RecordsLost,
                "a restore, recovery or promotion has lost records, and brought back those that they had replaced by compaction. Undo "
                + "what was derived from the partition, and read from the start"),
            ErrorCode.None when place.Mark.HasMissedTombstones(place.Offset, fetched.TombstonesRemovedTo) => Failure(
                TopicError.TombstonesExpired,
                "tombstones have expired unread. Read from the start, with SetOffsets for a group, and raise TombstoneRetention. To "
                + "ignore the deletions, pass skipExpiredTombstones, or --skip-expired-tombstones to the tool"),
            ErrorCode.None => null,
            ErrorCode.OffsetOutOfRange => Failure(
                TopicError.OffsetOutOfRange,
                $"it starts at {fetched.Start} and ends at {fetched.End}. Read from such an offset, or call SetOffsets for a group"),
            ErrorCode.RecordsLost => Failure(
                TopicError.RecordsLost,
                $"a restore, recovery or promotion, or the topic's deletion, has lost the records from offset {fetched.LostFrom}. Undo "
                + "what was derived from them, and read from that offset"),
            _ => Failure((TopicError)fetched.Error, "it does not exist"),
        };

        TopicException Failure(TopicError error, string cause) =>
            new(error, $"Cannot read offset {place.Offset} of partition {place.Partition} of \"{topic.Name}\": {cause}.");
    }

    private sealed class Place(int partition, long end)
    {
        public int Partition => partition;

        public long End { get; set; } = end;

        public long Offset { get; set; }

        /// <summary>The end of the markers and aborted records after the offset, as far as they have been searched.</summary>
        public long SkipTo { get; set; }

        /// <summary>False while the reader takes whatever record is the oldest.</summary>
        public bool IsFixed { get; set; }

        public CompactionMark Mark { get; set; }
    }
}
