using Akka.Smr.Topics.Kafka.Configs;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;
using static Akka.Smr.Topics.Kafka.Handlers.Responses;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Serves the requests that read and change settings.</summary>
internal sealed class ConfigHandler(ListenerContext listener)
{
    // The types of resources.
    private const byte Topic = 2, Broker = 4;

    // Limits the response to a request that names many brokers.
    private const int MaxBrokers = 64;

    private const string OnlyTopics = "Only the settings of topics can be changed. Configure nodes with HOCON.";

    private readonly SettingsGateway _settings = new(listener.Topics);

    public async Task<DescribeConfigsResponse> Describe(DescribeConfigsRequest request)
    {
        var stored = await _settings.Read(request.Resources.Select(static asked => asked.Name)).ConfigureAwait(false);
        var (configs, replicas) = await listener.ReadLimits().ConfigureAwait(false);
        var brokers = 0;
        return new(ThrottleMs: 0, [.. request.Resources.DistinctBy(static asked => (asked.Type, asked.Name)).Select(Answer)]);

        DescribedResource Answer(AskedConfigs asked)
        {
            return asked.Type switch
            {
                Topic when stored.Topics.TryGetValue(asked.Name, out var found) =>
                    With(configs.Describe(TopicConfigs.OwnValues(found.Topic, found.Stated), request.WithSynonyms)),
                Topic => Refused(KafkaError.UnknownTopicOrPartition, UnknownTopic(asked.Name).Detail),

                // The empty name stands for the defaults that were changed at run time.
                Broker when ++brokers <= MaxBrokers => With(asked.Name.Length == 0 ? [] : BrokerConfigs(configs, replicas)),
                _ => Refused(KafkaError.InvalidRequest, "Only topics and the group's brokers have settings."),
            };

            // Some clients rely on the order of their keys.
            DescribedResource With(IEnumerable<DescribedConfig> all) => new(
                KafkaError.None, null, asked.Type, asked.Name,
                [.. asked.Keys is [] ? all : asked.Keys.Distinct().Join(all, static key => key, static one => one.Name, (_, one) => one)]);

            DescribedResource Refused(KafkaError error, string text) => new(error, Message(text), asked.Type, asked.Name, []);
        }
    }

    /// <summary>As in Kafka, the settings that the request omits return to their defaults.</summary>
    public Task<AlterConfigsResponse> Replace(AlterConfigsRequest request) => Alter(
        request.Resources.Select(static one => new ChangedConfigs(one.Type, one.Name, Array.ConvertAll(one.Configs, ConfigChange.To))),
        request.ValidateOnly, isIncremental: false);

    public Task<AlterConfigsResponse> Change(IncrementalAlterConfigsRequest request) =>
        Alter(request.Resources, request.ValidateOnly, isIncremental: true);

    private static bool IsWellFormed(ConfigChange[] changes) => changes.DistinctBy(static one => one.Name).Count() == changes.Length
        && changes.All(static one => one is { Operation: ConfigChange.Delete } or { Operation: <= ConfigChange.Subtract, Value: not null });

    private IEnumerable<DescribedConfig> BrokerConfigs(TopicConfigs configs, int replicas)
    {
        (string Name, string Value, byte Type)[] all =
        [
            ("auto.create.topics.enable", listener.Settings.CreatesTopics ? "true" : "false", TopicSetting.Boolean),
            ("delete.topic.enable", "true", TopicSetting.Boolean),
            ("default.replication.factor", TopicSetting.Format(replicas), TopicSetting.Int),
            ("num.partitions", "1", TopicSetting.Int),
            .. configs.All.Select(static setting => (setting.BrokerName, setting.Default, setting.Type)),
        ];
        return all.Select(static one => new DescribedConfig(
            one.Name, one.Value, IsReadOnly: true, IsDefault: true, TopicConfigs.FromDefault, IsSensitive: false, [], one.Type));
    }

    private async Task<AlterConfigsResponse> Alter(IEnumerable<ChangedConfigs> resources, bool validateOnly, bool isIncremental) =>
        new(ThrottleMs: 0, await resources.InTurn(async resource =>
        {
            var result = resource.Type != Topic ? Refusal(KafkaError.InvalidRequest, OnlyTopics)
                : isIncremental && !IsWellFormed(resource.Changes)
                    ? Refusal(KafkaError.InvalidRequest, "Name each setting once, with a known operation and its value.")
                    : await AlterTopic(resource, validateOnly, isIncremental).ConfigureAwait(false);
            return new AlteredResource((KafkaError)result.Error, Message(result.Detail), resource.Type, resource.Name);
        }).ConfigureAwait(false));

    /// <summary>Starts again if another client has changed the settings meanwhile, so that neither change is lost.</summary>
    private async Task<Ack> AlterTopic(ChangedConfigs resource, bool validateOnly, bool isIncremental)
    {
        while (true)
        {
            var stored = await _settings.Read([resource.Name]).ConfigureAwait(false);
            if (!stored.Topics.TryGetValue(resource.Name, out var found))
                return UnknownTopic(resource.Name);
            var (configs, _) = await listener.ReadLimits().ConfigureAwait(false);
            var own = isIncremental ? TopicConfigs.OwnValues(found.Topic, found.Stated) : [];
            if (configs.Change(own, resource.Changes, stored.HasAdministration) is { } problem)
                return Refusal(KafkaError.InvalidConfig, problem);
            var result = await listener.Administer(new AlterTopic
            {
                Name = resource.Name,
                Config = TopicConfigs.ConfigOf(own),
                Stated = TopicConfigs.Stated(own),
                Rules = TopicConfigs.RulesOf(own),
                ExpectedConfig = found.Topic.Config,
                ExpectedStated = found.Stated,
                ValidateOnly = validateOnly,
                MaxBatchBytes = listener.Topics.MaxBatchBytes,
            }).ConfigureAwait(false);
            if (result.Error != ErrorCode.PositionMoved)
                return result;
        }
    }
}
