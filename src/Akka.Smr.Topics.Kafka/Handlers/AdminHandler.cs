using Akka.Smr.Topics.Kafka.Configs;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using static Akka.Smr.Topics.Kafka.Handlers.Responses;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Serves the requests that create, extend and delete topics.</summary>
internal sealed class AdminHandler(ListenerContext listener)
{
    private static readonly Ack NoAssignments =
        Refusal(KafkaError.InvalidReplicaAssignment, "Every member of the group stores every partition. Remove the replica assignment.");

    private static readonly Ack Repeated = Refusal(KafkaError.InvalidRequest, "The request names this topic more than once.");

    private static readonly Ack TooMany = Refusal(KafkaError.PolicyViolation, $"A request may create at most {Limits.Partitions} topics.");

    public async Task<CreateTopicsResponse> CreateTopics(CreateTopicsRequest request)
    {
        var hasAdministration = (await new SettingsGateway(listener.Topics).Read([]).ConfigureAwait(false)).HasAdministration;
        var (configs, replicas) = await listener.ReadLimits().ConfigureAwait(false);
        var results = await request.Topics.GroupBy(static topic => topic.Name).InTurn(Create).ConfigureAwait(false);
        var created = await Find(results.Where(static one => one.Error == KafkaError.None).Select(static one => one.Name))
            .Or(KafkaError.None, static (_, _) => []).ConfigureAwait(false);
        return new(ThrottleMs: 0, [.. results.Select(one => one with { Id = Uuid.OfTopic(created.GetValueOrDefault(one.Name)?.Id ?? 0) })]);

        async Task<CreatedTopic> Create(IEnumerable<NewTopic> namesakes)
        {
            var (topic, own) = (namesakes.First(), new Dictionary<string, string>());
            var partitions = topic.Partitions == -1 ? 1 : topic.Partitions;
            var result = (namesakes.Skip(1).Any() ? Repeated : Check(topic, own)) ?? await listener.Administer(new CreateTopic
            {
                Name = topic.Name,
                Partitions = partitions,
                Config = TopicConfigs.ConfigOf(own),
                Stated = TopicConfigs.Stated(own),
                Rules = TopicConfigs.RulesOf(own),
                ValidateOnly = request.ValidateOnly,
            }).ConfigureAwait(false);
            if (result.Error != ErrorCode.None)
                return new(topic.Name, default, (KafkaError)result.Error, Message(result.Detail), Configs: []);
            var values = configs.Describe(own, withSynonyms: false)
                .Select(static one => new CreatedConfig(one.Name, one.Value, one.IsReadOnly, one.Source));
            return new(topic.Name, default, KafkaError.None, null, partitions, (short)replicas, [.. values]);
        }

        Ack? Check(NewTopic topic, Dictionary<string, string> own)
        {
            if (request.Topics.Length > Limits.Partitions)
                return TooMany;
            if (topic.Assignments.Length > 0)
                return NoAssignments;
            if (topic.Replicas is 0 or < -1 || topic.Replicas > replicas)
            {
                var text = $"The replication factor is {topic.Replicas}, but the group has {replicas} replicas. Pass -1 to use them all.";
                return Refusal(KafkaError.InvalidReplicationFactor, text);
            }

            var problem = configs.Change(own, topic.Configs.Select(ConfigChange.To), hasAdministration);
            return problem is null ? null : Refusal(KafkaError.InvalidConfig, problem);
        }
    }

    public async Task<DeleteTopicsResponse> DeleteTopics(DeleteTopicsRequest request)
    {
        var all = request.Topics.Any(static one => one.Name is null) ? await listener.Topics.Topics().ConfigureAwait(false) : [];
        var names = all.ToDictionary(static topic => Uuid.OfTopic(topic.Id), static topic => topic.Name);
        var asked = request.Topics.Union(request.Names.Select(static name => new TopicReference(name, default)));
        return new(ThrottleMs: 0, await asked.InTurn(async topic =>
        {
            var name = topic.Name ?? names.GetValueOrDefault(topic.Id);
            var result = name is null ? Refusal(KafkaError.UnknownTopicId, "No topic has this id.")
                : topic.Name is not null && topic.Id != default ? Refusal(KafkaError.InvalidRequest, "Pass either a name or an id.")
                : await listener.Administer(new DeleteTopic { Name = name }).ConfigureAwait(false);
            return new DeletedTopic(name, topic.Id, (KafkaError)result.Error, Message(result.Detail));
        }).ConfigureAwait(false));
    }

    public async Task<CreatePartitionsResponse> CreatePartitions(CreatePartitionsRequest request) =>
        new(ThrottleMs: 0, await request.Topics.GroupBy(static topic => topic.Name).InTurn(async namesakes =>
        {
            var topic = namesakes.First();
            var command = new AlterTopic { Name = topic.Name, Partitions = topic.Count, ValidateOnly = request.ValidateOnly };
            var result = namesakes.Skip(1).Any() ? Repeated
                : topic.Assignments.Length > 0 ? NoAssignments
                : await listener.Administer(command).ConfigureAwait(false);
            return new ExtendedTopic(topic.Name, (KafkaError)result.Error, Message(result.Detail));
        }).ConfigureAwait(false));

    /// <summary>As in Kafka, a topic's cleanup policy must include deletion. The native client may clear any topic.</summary>
    public async Task<DeleteRecordsResponse> DeleteRecords(DeleteRecordsRequest request)
    {
        var topics = await Find(request.Topics.Select(static one => one.Topic)).ConfigureAwait(false);
        var results = await request.Topics
            .Flatten(static (topic, one) => new DeleteRecords { Topic = topic, Partition = one.Partition, Before = one.Before })
            .InTurn(command => topics.GetValueOrDefault(command.Topic) is { Config.Delete: false }
                ? Task.FromResult(Failed(ErrorCode.PolicyViolation, ""))
                : listener.Topics.Execute<OffsetResult>(command).Or(KafkaError.NotLeaderOrFollower, Failed, KafkaError.RequestTimedOut))
            .ConfigureAwait(false);
        return new(
            ThrottleMs: 0,
            request.Topics.Answer((one, i) => new DeleteRecordsResult(one.Partition, results[i].Offset, (KafkaError)results[i].Error)));

        static OffsetResult Failed(ErrorCode error, string detail) => new() { Error = error, Detail = detail, Offset = -1 };
    }

    /// <summary>The group's leader leads every partition, so there is no other to prefer.</summary>
    public async Task<ElectLeadersResponse> ElectLeaders(ElectLeadersRequest request)
    {
        var topics = await Find(request.Topics.Select(static one => one.Topic)).ConfigureAwait(false);
        var exist = request.Topics.Flatten((topic, partition) => partition >= 0 && partition < topics.GetValueOrDefault(topic)?.Partitions);
        return new(ThrottleMs: 0, KafkaError.None, request.Topics.Answer((partition, i) =>
            new ElectionResult(partition, exist[i] ? KafkaError.ElectionNotNeeded : KafkaError.UnknownTopicOrPartition)));
    }

    /// <summary>No partition ever moves, but tools ask before they describe or change a topic.</summary>
    public static Task<ListPartitionReassignmentsResponse> ListReassignments(ListPartitionReassignmentsRequest _) =>
        Task.FromResult(new ListPartitionReassignmentsResponse(ThrottleMs: 0, KafkaError.None, null, []));

    private async Task<Dictionary<string, TopicEntry>> Find(IEnumerable<string> names) =>
        (await listener.Topics.Topics(names).ConfigureAwait(false)).ToDictionary(static topic => topic.Name);
}
