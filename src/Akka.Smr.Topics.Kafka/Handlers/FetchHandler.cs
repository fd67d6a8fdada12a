using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka.Requests;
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

    public async Task Fetch(FetchRequest request, WireWriter to)
    {
        // The session id zero tells the client to list all its partitions in every request.
        to.Throttle().Since(7)?.Error(request.IsIncremental ? KafkaError.FetchSessionIdNotFound : KafkaError.None).Int32(0);
        var positions = request.IsIncremental ? [] : request.Positions;
        var fetched = positions is [] ? [] : await Read(request).ConfigureAwait(false);
        to.Partitions(positions.Select(static position => (position.Topic, position.Partition)), i =>
        {
            // The end is both the high watermark and the last stable offset, and no transaction is aborted.
            var partition = fetched[i];
            to.Error(partition.Error).Int64(partition.End).Int64(partition.End).Since(5)?.Int64(partition.Start);
            var skip = partition.SkipsToEnd ? BatchWriter.Empty(partition.End - 1) : [];
            to.EmptyArray().Int32(partition.Batches.Sum(static batch => batch.Length) + skip.Length);
            foreach (var batch in partition.Batches)
                to.Raw(batch.Span);
            to.Raw(skip);
        });
    }

    public async Task ListOffsets(ListOffsetsRequest request, WireWriter to)
    {
        var (topics, found) = (listener.Topics, new List<(ErrorCode Error, long Offset, long Timestamp)>());
        TopicDetails? details = null;
        foreach (var (topic, partition, timestamp) in request.Partitions)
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

        to.Throttle(since: 2).Partitions(
            request.Partitions.Select(static each => (each.Topic, each.Partition)),
            i => to.Error(found[i].Error).Int64(found[i].Timestamp).Int64(found[i].Offset));
    }

    private async Task<FetchedPartition[]> Read(FetchRequest request)
    {
        var wait = Math.Clamp(request.MaxWaitMs, 0, MaxWaitMs);
        var maxBytes = Math.Clamp(request.MaxBytes, 1, listener.Settings.MaxRequestBytes);
        request.Positions.ForEach(_losses.Prepare);
        var fetched = await listener.Topics.Records
            .Fetch(request.Positions, maxBytes, request.MinBytes, TimeSpan.FromMilliseconds(wait), disconnected).ConfigureAwait(false);
        foreach (var (i, position) in request.Positions.Index())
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
