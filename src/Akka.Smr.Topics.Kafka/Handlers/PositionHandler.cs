using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Serves the requests that look up offsets in partitions.</summary>
internal sealed class PositionHandler(ListenerContext listener, CancellationToken disconnected)
{
    public async Task<ListOffsetsResponse> ListOffsets(ListOffsetsRequest request) =>
        new(ThrottleMs: 0, await request.Topics.InTurn(async topic =>
        {
            var details = await Describe(topic.Topic).ConfigureAwait(false);
            return new ByTopic<ListOffsetsResult>(topic.Topic, await topic.Partitions.InTurn(async asked =>
            {
                var isolation = request.ReadsCommitted ? Isolation.ReadCommitted : Isolation.ReadUncommitted;
                var (error, offset, timestamp) = await Find(details, asked, isolation).ConfigureAwait(false);
                return new ListOffsetsResult(
                    asked.Partition, error, offset >= 0 && asked.MaxOffsets > 0 ? [offset] : [], timestamp, offset,
                    offset < 0 ? -1 : LeaderEpochs.Current(details.ForkedAtMs));
            }).ConfigureAwait(false));
        }).ConfigureAwait(false));

    /// <summary>
    /// An earlier epoch ends where the current one begins, after the fork's gap. A client that has read lost records therefore keeps its
    /// position, and its next fetch reports the loss. It would hide a truncation from the application.
    /// </summary>
    public async Task<OffsetForLeaderEpochResponse> EndsOfEpochs(OffsetForLeaderEpochRequest request) =>
        new(ThrottleMs: 0, await request.Topics.InTurn(async topic =>
        {
            var details = await Describe(topic.Topic).ConfigureAwait(false);
            return new ByTopic<EpochResult>(topic.Topic, Array.ConvertAll(topic.Partitions, asked => EndOf(details, asked)));
        }).ConfigureAwait(false));

    private static EpochResult EndOf(TopicDetails details, EpochPartition asked)
    {
        if (details.Partitions.ElementAtOrDefault(asked.Partition) is not { } partition)
            return new(KafkaError.UnknownTopicOrPartition, asked.Partition, -1, -1);
        var current = LeaderEpochs.Current(details.ForkedAtMs);
        var end = asked.LeaderEpoch < current && details.ForkOffset > 0 ? details.ForkOffset : partition.End;
        return new(KafkaError.None, asked.Partition, Math.Min(asked.LeaderEpoch, current), asked.LeaderEpoch < 0 ? -1 : end);
    }

    private Task<TopicDetails> Describe(string topic) =>
        listener.Topics.Query<TopicDetails>(new DescribeTopic { Name = topic, WithPartitions = true }, disconnected);

    private async Task<(KafkaError, long Offset, long Time)> Find(TopicDetails details, ListOffsetsPartition asked, Isolation isolation)
    {
        if (details.Partitions.ElementAtOrDefault(asked.Partition) is not { } partition)
            return (KafkaError.UnknownTopicOrPartition, -1, -1);
        if (asked.Timestamp is ListOffsetsRequest.Earliest or ListOffsetsRequest.Latest)
            return (KafkaError.None, asked.Timestamp == ListOffsetsRequest.Latest ? partition.EndFor(isolation) : partition.Start, -1);
        if (asked.Timestamp < 0)
            return (KafkaError.UnsupportedVersion, -1, -1);
        var (error, offset, timestamp, _) = await listener.Topics.Records
            .FindTime(details.Topic.Name, asked.Partition, asked.Timestamp, disconnected).ConfigureAwait(false);
        return offset < partition.EndFor(isolation) ? ((KafkaError)error, offset, timestamp) : (KafkaError.None, -1, -1);
    }
}
