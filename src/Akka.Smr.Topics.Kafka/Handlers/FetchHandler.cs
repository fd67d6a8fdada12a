using System.Buffers.Binary;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Serves the requests that read partitions.</summary>
internal sealed class FetchHandler(ListenerContext listener, CancellationToken disconnected)
{
    private const int MaxWaitMs = 60_000;
    private const int RepeatedSkipDelayMs = 100;

    private readonly LossDetector _losses = new();
    private bool _hasOnlySkipped;

    public async Task<FetchResponse> Fetch(FetchRequest request)
    {
        // The session id zero tells the client to list all its partitions in every request.
        if (request.SessionEpoch > 0)
            return new(ThrottleMs: 0, KafkaError.FetchSessionIdNotFound, SessionId: 0, []);
        var positions = request.Topics.Flatten((topic, one) => new PartitionPosition
        {
            Topic = topic,
            Partition = one.Partition,
            Offset = one.Offset,
            MaxBytes = Math.Max(1, one.MaxBytes),
            Isolation = request.ReadsCommitted ? Isolation.ReadCommitted : Isolation.ReadUncommitted,
        });
        var fetched = positions is [] ? [] : await Read(request, positions).ConfigureAwait(false);
        return new(ThrottleMs: 0, KafkaError.None, SessionId: 0, request.Topics.Answer((_, i) => ResultOf(positions[i], fetched[i])));
    }

    private static FetchResult ResultOf(PartitionPosition position, FetchedPartition fetched)
    {
        // The epoch is not stored, and no checksum covers it.
        var (parts, epoch) = (new List<ReadOnlyMemory<byte>>(), new byte[sizeof(int)]);
        BinaryPrimitives.WriteInt32BigEndian(epoch, fetched.HasEpoch ? fetched.Epoch : -1);
        foreach (var batch in fetched.Batches)
            parts.AddRange([batch.Memory[..RecordBatch.LeaderEpochAt], epoch, batch.Memory[RecordBatch.VersionAt..]]);
        if (fetched.SkipsToEnd)
            parts.Add(BatchWriter.Empty(fetched.EndFor(position) - 1));
        var aborted = fetched.Aborted.Select(static one => new AbortedRange(one.Producer, one.FirstOffset));
        return new FetchResult(
            position.Partition, (KafkaError)fetched.Error, fetched.End, fetched.HasStable ? fetched.Stable : fetched.End, fetched.Start,
            [.. aborted.OrderBy(static one => one.FirstOffset)], PreferredReplica: -1, new RecordSet([.. parts]));
    }

    private async Task<FetchedPartition[]> Read(FetchRequest request, List<PartitionPosition> positions)
    {
        var wait = Math.Clamp(request.MaxWaitMs, 0, MaxWaitMs);
        var maxBytes = Math.Clamp(request.MaxBytes, 1, listener.Settings.MaxRequestBytes);
        positions.ForEach(_losses.Prepare);
        var fetched = await listener.Topics.Records
            .Fetch(positions, maxBytes, request.MinBytes, TimeSpan.FromMilliseconds(wait), disconnected).ConfigureAwait(false);
        foreach (var (i, position) in positions.Index())
        {
            if (LossDetector.IsInDeletedTopic(position, fetched[i]))
                fetched[i] = new FetchedPartition { Error = ErrorCode.OffsetOutOfRange, Start = fetched[i].Start, End = fetched[i].End };
            if (_losses.Check(position, fetched[i]) is not { } loss)
                continue;
            fetched[i] = new FetchedPartition { Error = LossDetector.Error, Start = fetched[i].Start, End = fetched[i].End };
            listener.Warn(
                $"Refused a Kafka client's fetch at offset {position.Offset} of partition {position.Partition} of {position.Topic}. "
                + $"{loss} Rebuild what it has derived. It continues if it polls again.");
        }

        // kafkajs does not advance at an empty batch, and would ask for it in a tight loop.
        var onlySkips = fetched.Any(static one => one.SkipsToEnd) && fetched.All(static one => one.Batches.Count == 0);
        if (onlySkips && _hasOnlySkipped)
            await Task.Delay(Math.Min(wait, RepeatedSkipDelayMs), disconnected).ConfigureAwait(false);
        _hasOnlySkipped = onlySkips;
        return fetched;
    }
}
