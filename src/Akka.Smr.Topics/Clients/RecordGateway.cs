using Akka.Smr.Retries;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Clients;

/// <summary>Writes and reads batches in as many messages as they need.</summary>
internal sealed class RecordGateway(TopicsGateway gateway)
{
    /// <summary>The maximum number of batches in one command, which bounds its work and its reply.</summary>
    public const int BatchesPerCommand = 512;

    private const int PartitionsPerQuery = 64;
    private const int MaxFetchBytes = 1 << 20;

    // Limits the queries of a reader that waits for more bytes while records keep arriving.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    // A replica that is cut off has no news either, so a reader without records asks the leader this often.
    private static readonly TimeSpan ConfirmInterval = TimeSpan.FromSeconds(5);

    private readonly TopicCodecs _codecs = new();

    // The log index of this node's last write or linearizable fetch, and the time of the next such fetch.
    private long _index;
    private long _confirmAtTicks;
    private int _rotation;

    /// <summary>A log index that this node has recently seen committed.</summary>
    public long KnownIndex => Volatile.Read(ref _index);

    /// <summary>Ends a transaction.</summary>
    public Task<Ack> End(EndTransaction command) => Execute<Ack>(command);

    /// <summary>Runs a transaction's command. This node's later fetches see the result, and so does <see cref="KnownIndex"/>.</summary>
    public async Task<T> Execute<T>(IMessage command)
    {
        var outcome = await gateway.Group.Execute<T>(command).ConfigureAwait(false);
        var reply = outcome.ValueOrThrow()!;
        Volatile.Write(ref _index, outcome.Index);
        return reply;
    }

    /// <summary>
    /// Appends batches in order, and returns the result of each. An unknown outcome is <see cref="ErrorCode.RequestTimedOut"/>, and a
    /// rejection <see cref="ErrorCode.NotLeaderOrFollower"/>. Batches after such a failure are rejected. Concurrent calls have no order.
    /// </summary>
    public async Task<OffsetResult[]> Produce(IReadOnlyList<PartitionBatch> batches)
    {
        var (results, compacted) = (new OffsetResult[batches.Count], new HashSet<string>(StringComparer.Ordinal));
        while (NextCommand(batches, results, compacted) is ({ } command, { Count: > 0 } sent))
        {
            var isTransactional = command.Batches.Any(static batch => new RecordBatch(batch.Data.Span).IsTransactional);
            IMessage message = isTransactional ? new ProduceTransactional { Produce = command } : command;
            var outcome = await gateway.Group.Execute<Produced>(message).ConfigureAwait(false);
            if (outcome is not { IsDone: true, Value: { } reply })
            {
                if (outcome.Outcome != SmrOutcome.Rejected)
                    sent.ForEach(i => results[i] = Refused(ErrorCode.RequestTimedOut, outcome.Detail));
                return Array.ConvertAll(results, result => result ?? Refused(ErrorCode.NotLeaderOrFollower, outcome.Detail));
            }

            Volatile.Write(ref _index, outcome.Index);
            _codecs.Learn(reply);
            compacted.UnionWith(reply.CompactedTopics);
            for (var i = 0; i < reply.Results.Count; i++)
                results[sent[i]] = reply.Results[i];
        }

        return results;
    }

    /// <summary>
    /// Reads from the nearest replica, and waits until it has <paramref name="minBytes"/> or an error. An error makes a consumer skip or
    /// repeat records, so it always comes from a linearizable read.
    /// </summary>
    public async Task<FetchedPartition[]> Fetch(
        IReadOnlyList<PartitionPosition> positions, int maxBytes, int minBytes, TimeSpan maxWait, CancellationToken cancellation = default)
    {
        var (clock, index) = (gateway.Clock, Volatile.Read(ref _index));
        var deadline = clock.Now + maxWait;
        maxBytes = Math.Min(maxBytes, Math.Min(MaxFetchBytes, gateway.MaxBatchBytes));
        for (var round = 0; ; round++)
        {
            (var fetched, index) = await Read(positions, maxBytes, index, cancellation).ConfigureAwait(false);
            if (HasError(fetched) || (SizeOf(fetched) == 0 && clock.Now.Ticks >= Volatile.Read(ref _confirmAtTicks)))
                (fetched, index) = await Read(positions, maxBytes, 0, cancellation).ConfigureAwait(false);
            var left = deadline - clock.Now;
            if (left <= TimeSpan.Zero || HasError(fetched) || SizeOf(fetched) >= minBytes || fetched.Zip(positions).Any(CannotGrow))
                return fetched;

            if (round > 0 && SizeOf(fetched) > 0)
                await clock.Delay(PollInterval, cancellation).ConfigureAwait(false);
            ChangeKey[] keys = [.. positions.Select(static position => new ChangeKey(position.Topic, position.Partition))];
            var wait = left < ConfirmInterval ? left : ConfirmInterval;
            if (await gateway.Changes.Wait(keys, index, wait, cancellation).ConfigureAwait(false) is { } changedAt)
                index = changedAt;
            else if (wait == left)
                return fetched;
        }

        // A native reader stays at its last record, so it keeps waiting before a gap.
        static bool CannotGrow((FetchedPartition Reply, PartitionPosition Position) read) => read.Reply.Batches is [.., var last]
            ? new RecordBatch(last.Span).LastOffset + 1 < read.Reply.EndFor(read.Position)
            : read.Reply.SkipTo > 0 || (read.Reply.SkipsToEnd && read.Position.TopicId == 0);
    }

    /// <summary>Finds the first record with a timestamp of at least the given one. Its numbers are -1 if there is none.</summary>
    public async Task<(ErrorCode Error, long Offset, long Timestamp, long? ExpiredTombstone)> FindTime(
        string topic, int partition, long timestamp, CancellationToken cancellation = default)
    {
        for (var from = 0L; ;)
        {
            var query = new FindTime { Topic = topic, Partition = partition, Timestamp = timestamp, From = from };
            var found = await gateway.Query<FoundTime>(query, cancellation).ConfigureAwait(false);
            long? expired = found.HasExpiredTombstone ? found.ExpiredTombstone : null;
            foreach (var record in found.Batch.IsEmpty ? [] : new RecordBatch(found.Batch.Span).Records())
            {
                if (record.Offset >= found.Start && record.Timestamp >= timestamp)
                    return (ErrorCode.None, record.Offset, record.Timestamp, expired);
            }

            if ((from = found.Next) >= found.End)
                return (found.Error, -1, -1, expired);
        }
    }

    private static bool HasError(FetchedPartition[] fetched) => Array.Exists(fetched, static one => one.Error != ErrorCode.None);

    private static int SizeOf(IEnumerable<FetchedPartition> fetched) =>
        fetched.Sum(static one => one.Batches.Sum(static batch => batch.Length));

    private static OffsetResult Refused(ErrorCode error, string? detail) => new() { Error = error, Offset = -1, Detail = detail ?? "" };

    /// <summary>Collects the next batches without a result, and returns their indexes. It refuses those that fit no command.</summary>
    private (Produce, List<int>) NextCommand(IReadOnlyList<PartitionBatch> batches, OffsetResult?[] results, HashSet<string> compacted)
    {
        var (command, sent, bytes) = (new Produce(), new List<int>(), 0);
        for (var i = 0; i < batches.Count && sent.Count < BatchesPerCommand; i++)
        {
            if (results[i] is not null)
                continue;
            var batch = compacted.Contains(batches[i].Topic) ? Decompress(batches[i]) : _codecs.Apply(batches[i]);
            if (batch is null || batch.Data.Length > gateway.MaxBatchBytes)
            {
                results[i] = Refused(ErrorCode.MessageTooLarge, $"The batch exceeds the limit of {gateway.MaxBatchBytes} bytes.");
                continue;
            }

            if ((bytes += batch.CalculateSize()) > gateway.MaxBatchBytes && sent.Count > 0)
                break;
            command.Batches.Add(batch);
            sent.Add(i);
        }

        return (command, sent);
    }

    /// <summary>Returns null if the records of a validated batch are too large.</summary>
    private PartitionBatch? Decompress(PartitionBatch batch)
    {
        try
        {
            var header = new RecordBatch(batch.Data.Span);
            var flags = header.IsTransactional ? RecordBatch.TransactionalFlag : 0;
            var plain = BatchWriter.Write(header.Records(gateway.MaxBatchBytes), header.Producer, flags: flags);
            return new PartitionBatch(batch) { Data = UnsafeByteOperations.UnsafeWrap(plain) };
        }
        catch (InvalidBatchException)
        {
            return null;
        }
    }

    /// <summary>Reads each partition once, linearizably if the index is zero. Returns the lowest index of the states read.</summary>
    private async Task<(FetchedPartition[], long)> Read(
        IReadOnlyList<PartitionPosition> positions, int maxBytes, long atLeast, CancellationToken cancellation)
    {
        var (fetched, bytes, lowest) = (new FetchedPartition[positions.Count], 0, long.MaxValue);
        if (positions.Count == 0)
            return (fetched, atLeast);

        // One partition can fill the reply, so each read starts at another. Fibonacci hashing keeps readers from falling into step.
        var first = (int)((unchecked((uint)Interlocked.Increment(ref _rotation) * 0x9E3779B9u) * (ulong)positions.Count) >> 32);
        foreach (var part in Enumerable.Range(first, positions.Count).Select(i => i % positions.Count).Chunk(PartitionsPerQuery))
        {
            var query =
                new Fetch { Partitions = { part.Select(i => positions[i]) }, MaxBytes = maxBytes - bytes, IsContinuation = bytes > 0 };
            var (reply, index) = await gateway.QueryAt<Fetched>(query, atLeast, cancellation).ConfigureAwait(false);
            (bytes, lowest) = (bytes + SizeOf(reply.Partitions), Math.Min(lowest, index));
            foreach (var (i, partition) in part.Zip(reply.Partitions))
            {
                // A standby cannot tell a wrong position from one that it has not copied yet.
                if (partition.Error == ErrorCode.OffsetOutOfRange && positions[i].Offset > partition.End && gateway.IsCopy)
                    partition.Error = ErrorCode.None;
                fetched[i] = partition;
            }
        }

        if (atLeast == 0 || lowest < atLeast)
        {
            Volatile.Write(ref _index, lowest);
            Volatile.Write(ref _confirmAtTicks, (gateway.Clock.Now + ConfirmInterval).Ticks);
        }

        return (fetched, lowest);
    }
}
