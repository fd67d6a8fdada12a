using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>Stores the settings that Kafka's clients have stated. They are apart from the topic's row, which every append reads.</summary>
internal sealed class SettingsTable(TopicTables tables, StateMachineApi api)
{
    /// <summary>Stores a command's settings, if it has any. Returns the topic with its rules, which the caller saves.</summary>
    public TopicEntry Apply(TopicEntry topic, StatedSettings? stated, AppendRules? rules)
    {
        if (stated is null || !api.CommandHas(Feature.KafkaAdministration))
            return topic;
        topic.Rules = rules?.CalculateSize() > 0 ? rules : null;
        if (stated.Values.Count > 0)
            tables.Meta[KeyOf(topic)] = stated.ToByteArray();
        else
            Remove(topic);
        return topic;
    }

    /// <summary>True if a command was derived from settings that have changed since.</summary>
    public bool IsOutdated(TopicEntry topic, AlterTopic command) =>
        command.Stated is not null && api.CommandHas(Feature.KafkaAdministration)
        && !(topic.Config.Equals(command.ExpectedConfig) && Of(topic).Equals(command.ExpectedStated));

    public void Remove(TopicEntry topic)
    {
        if (tables.Meta.Contains(KeyOf(topic)))
            tables.Meta.Remove(KeyOf(topic));
    }

    public TopicPage AddTo(TopicPage page)
    {
        page.HasAdministration = api.Has(Feature.KafkaAdministration);
        page.Stated.AddRange(page.Topics.Select(Of));
        return page;
    }

    private static string KeyOf(TopicEntry topic) => $"settings/{topic.Name}";

    private StatedSettings Of(TopicEntry topic) => StatedSettings.Parser.ParseFrom(tables.Meta.Get(KeyOf(topic)) ?? []);
}
