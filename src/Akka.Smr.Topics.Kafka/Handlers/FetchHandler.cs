using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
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
        var positions = request.Topics.Flatten(static (topic, one) =>
            new PartitionPosition { Topic = topic, Partition = one.Partition, Offset = one.Offset, MaxBytes = Math.Max(1, one.MaxBytes) });
        var fetched = positions is [] ? [] : await Read(request, positions).ConfigureAwait(false);
        return new(ThrottleMs: 0, KafkaError.None, SessionId: 0, request.Topics.Answer((asked, i) =>
        {
            // The end is both the high watermark and the last stable offset, and no transaction is aborted.
            var partition = fetched[i];
            var skip = partition.SkipsToEnd ? BatchWriter.Empty(partition.End - 1) : [];
            return new FetchResult(
                asked.Partition, (KafkaError)partition.Error, partition.End, partition.End, partition.Start, [], PreferredReplica: -1,
                new RecordSet([.. partition.Batches.Select(static batch => batch.Memory), skip]));
        }));
    }

    public async Task<ListOffsetsResponse> ListOffsets(ListOffsetsRequest request)
    {
        var (topics, found) = (listener.Topics, new List<(ErrorCode Error, long Offset, long Timestamp)>());
        TopicDetails? details = null;
        foreach (var (topic, partition, timestamp) in request.Topics.Flatten(static (name, one) => (name, one.Partition, one.Timestamp)))
        {
            if (timestamp >= 0)
            {
                var first = await topics.Records.FindTime(topic, partition, timestamp, disconnected).ConfigureAwait(false);
                found.Add((first.Error, first.Offset, first.Timestamp));
                continue;
            }

            var query = new DescribeTopic { Name = topic, WithPartitions = true };
            if (details?.Topic?.Name != topic)
                details = await topics.Query<TopicDetails>(query, disconnected).ConfigureAwait(false);
            found.Add((details.Partitions.ElementAtOrDefault(partition), timestamp) switch
            {
                (null, _) => (ErrorCode.UnknownTopicOrPartition, -1, -1),
                (var known, ListOffsetsRequest.Earliest) => (ErrorCode.None, known.Start, -1),
                (var known, ListOffsetsRequest.Latest) => (ErrorCode.None, known.End, -1),
                _ => ((ErrorCode)KafkaError.UnsupportedVersion, -1, -1),
            });
        }

        return new(ThrottleMs: 0, request.Topics.Answer((asked, i) => new ListOffsetsResult(
            asked.Partition, (KafkaError)found[i].Error, found[i].Offset >= 0 && asked.MaxOffsets > 0 ? [found[i].Offset] : [],
            found[i].Timestamp, found[i].Offset, LeaderEpoch: -1)));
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
