using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using static Akka.Smr.Topics.Kafka.Handlers.Responses;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Directs clients to the group's leader, as the leader of every partition, the coordinator and the controller.</summary>
internal sealed class MetadataHandler(ListenerContext listener)
{
    private bool _needsAllBrokers;

    private string ClusterId => $"smr-{listener.Settings.Group}";

    /// <summary>
    /// Notes the client's software. From 2.10 on, librdkafka destroys a broker that the metadata omits. A transaction whose offsets are on
    /// their way to it must then be aborted, which stops Streamiz. So these clients get the leader's address for each unreachable member,
    /// and send the offsets again. Earlier versions would confuse two brokers with one address, so no one list suits all clients.
    /// </summary>
    public void Identify(string software, string version)
    {
        // Bindings put librdkafka's version last. Streamiz reports only its own.
        var last = version.Split('-', 8).Select(static part => Version.TryParse(part, out var parsed) ? parsed : null)
            .OfType<Version>().LastOrDefault();
        var isLibrdkafka = software.Contains("rdkafka", StringComparison.Ordinal)
            || software.StartsWith("confluent-kafka", StringComparison.Ordinal);
        _needsAllBrokers = (isLibrdkafka && last >= new Version(2, 10)) || (software == "streamiz-dotnet" && last >= new Version(1, 8));
    }

    public async Task<MetadataResponse> Describe(MetadataRequest request, RequestHeader header)
    {
        // The query waits for an election, so it precedes the list of brokers.
        var names = header.Version == 0 && request.Topics is [] ? null : request.Topics?.Select(static one => one.Name).Distinct().ToList();
        var listing = names is null ? listener.Topics.Topics() : listener.Topics.Topics(names);
        var known = (await listing.ConfigureAwait(false)).ToDictionary(static topic => topic.Name, StringComparer.Ordinal);
        var brokers = await listener.Brokers.Read().ConfigureAwait(false);

        // The leader changes within an epoch. Once it knows an epoch, librdkafka 2.4 to 2.6 accepts another leader only with a higher one.
        var first = new MetadataPartition(
            KafkaError.None, 0, brokers.Leader.Id, LeaderEpoch: -1, [.. brokers.Replicas], [.. brokers.InSync], Offline: []);
        var topics = await (names ?? [.. known.Keys]).InTurn(async name =>
        {
            var error = known.TryGetValue(name, out var topic) ? KafkaError.None
                : !Limits.IsTopicName(name) ? KafkaError.InvalidTopic
                : request.AllowsCreation ? await Create(name).ConfigureAwait(false)
                : KafkaError.UnknownTopicOrPartition;
            return new MetadataTopic(
                error, name, Uuid.OfTopic(topic?.Id ?? 0), IsInternal: false,
                [.. Enumerable.Range(0, topic?.Partitions ?? 0).Select(partition => first with { Partition = partition })],
                request.WithTopicOperations ? TopicOperations : OperationsOmitted);
        }).ConfigureAwait(false);
        var substitutes = _needsAllBrokers ? brokers.Replicas.Select(id => brokers.Leader with { Id = id }) : [];
        var listed = brokers.Listeners.UnionBy(substitutes, static one => one.Id);
        return new(
            ThrottleMs: 0, [.. listed.Select(static one => new MetadataBroker(one.Id, one.Host, one.Port))], ClusterId,
            brokers.Leader.Id, topics, request.WithClusterOperations ? ClusterOperations : OperationsOmitted);
    }

    public async Task<DescribeClusterResponse> DescribeCluster(DescribeClusterRequest request)
    {
        var brokers = await listener.Brokers.Read().ConfigureAwait(false);
        return new(
            ThrottleMs: 0, KafkaError.None, null, ClusterId, brokers.Leader.Id,
            [.. brokers.Listeners.Select(static one => new ClusterBroker(one.Id, one.Host, one.Port))],
            request.WithOperations ? ClusterOperations : OperationsOmitted);
    }

    /// <summary>Reports the sizes of the batches, in one directory that is named after the group.</summary>
    public async Task<DescribeLogDirsResponse> DescribeLogDirs(DescribeLogDirsRequest request)
    {
        var asked = request.Topics?.Flatten(static (topic, partition) => (topic, partition)).ToHashSet();
        var listing = asked is null ? listener.Topics.Topics() : listener.Topics.Topics(asked.Select(static one => one.topic));
        var topics = await (await listing.ConfigureAwait(false)).InTurn(async topic =>
        {
            var query = new DescribeTopic { Name = topic.Name, WithPartitions = true };
            var sizes = (await listener.Topics.Query<TopicDetails>(query).ConfigureAwait(false)).Partitions
                .Select(static (partition, i) => new PartitionSize(i, partition.Bytes));
            return new ByTopic<PartitionSize>(topic.Name, [.. sizes.Where(size => asked?.Contains((topic.Name, size.Partition)) ?? true)]);
        }).ConfigureAwait(false);
        return new(ThrottleMs: 0, [new(KafkaError.None, $"/{ClusterId}", Array.FindAll(topics, static one => one.Partitions.Length > 0))]);
    }

    public async Task<FindCoordinatorResponse> FindCoordinator(FindCoordinatorRequest _)
    {
        var leader = (await listener.Brokers.Read().ConfigureAwait(false)).Leader;
        return new(ThrottleMs: 0, KafkaError.None, null, leader.Id, leader.Host, leader.Port);
    }

    /// <summary>As in Kafka, the request that creates a topic gets an error that makes the client ask again.</summary>
    private async Task<KafkaError> Create(string name)
    {
        if (!listener.Settings.CreatesTopics)
        {
            listener.OnUnknownTopic(name);
            return KafkaError.UnknownTopicOrPartition;
        }

        var created = await listener.Topics.Execute<Ack>(new CreateTopic { Name = name, Partitions = 1 }).ConfigureAwait(false);
        return created.Error is ErrorCode.None or ErrorCode.TopicAlreadyExists ? KafkaError.LeaderNotAvailable : (KafkaError)created.Error;
    }
}
