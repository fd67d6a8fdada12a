using System.Globalization;
using Akka.Smr.Topics.Kafka.Requests;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Translates between Kafka's topic settings and a topic's. A setting whose promise would not be kept is refused.</summary>
/// <param name="maxMessageBytes">The listener's limit for a batch.</param>
/// <param name="commitQuorum">The number of members that store a record before it is acknowledged.</param>
internal sealed class TopicConfigs(int maxMessageBytes, int commitQuorum)
{
    private const string Policy = "cleanup.policy", MinInSync = "min.insync.replicas";

    // These tune Kafka's files, which do not exist here.
    private static readonly string[] Ignored = ["flush.messages", "flush.ms", "min.cleanable.dirty.ratio", "segment.bytes", "segment.ms"];

    private static readonly (string Name, Func<TopicConfig, long> Get, Action<TopicConfig, long> Set)[] Numbers =
    [
        ("retention.ms", static config => config.RetentionMs, static (config, value) => config.RetentionMs = value),
        ("retention.bytes", static config => config.RetentionBytes, static (config, value) => config.RetentionBytes = value),
        ("min.compaction.lag.ms", static config => config.CompactionLagMs, static (config, value) => config.CompactionLagMs = value),
        ("delete.retention.ms", static config => config.TombstoneRetentionMs, static (config, ms) => config.TombstoneRetentionMs = ms),
    ];

    /// <summary>The settings that are the same for all topics.</summary>
    public List<ConfigValue> Fixed { get; } =
    [
        new("compression.type", "producer"), new("max.message.bytes", Text(maxMessageBytes)), new("message.timestamp.type", "CreateTime"),
        new(MinInSync, Text(commitQuorum)), new("unclean.leader.election.enable", "false"),
    ];

    public static List<ConfigValue> Describe(TopicConfig config) =>
    [
        new(Policy, $"{(config.Compact ? "compact" : "")},{(config.Delete ? "delete" : "")}".Trim(',')),
        .. Numbers.Select(number => new ConfigValue(number.Name, Text(number.Get(config)))),
    ];

    /// <summary>Applies values to the defaults. Returns why one is refused, or null.</summary>
    public string? Parse(List<ConfigValue> values, out TopicConfig config)
    {
        config = TopicDefaults.Config;
        foreach (var (name, value) in values)
        {
            if (value is not null && Apply(config, name, value.Trim()) is { } rule)
                return $"Cannot set {name} to [{value}]: {rule}.";
        }

        return null;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private string? Apply(TopicConfig config, string name, string value)
    {
        if (name == Policy)
        {
            var policies = value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            (config.Compact, config.Delete) = (policies.Contains("compact"), policies.Contains("delete"));
            return policies.All(static policy => policy is "compact" or "delete") ? null : "it must be compact, delete or both";
        }

        var isNumber = long.TryParse(value, CultureInfo.InvariantCulture, out var number);
        if (Array.Find(Numbers, known => known.Name == name).Set is { } set)
        {
            set(config, number);
            return isNumber ? null : "it must be a whole number";
        }

        if (Ignored.Contains(name) || (name == MinInSync && number > 0 && number <= commitQuorum))
            return null;
        return Fixed.Find(known => known.Name == name) is not { Value: var only }
            ? $"a topic's settings are {string.Join(", ", Describe(config).Select(static known => known.Name))}"
            : value == only ? null : $"it is {only} for all topics";
    }
}
