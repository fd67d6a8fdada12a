using System.Globalization;
using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using static Akka.Smr.Topics.Kafka.Configs.TopicSetting;

namespace Akka.Smr.Topics.Kafka.Configs;

/// <summary>Translates between Kafka's topic settings and a topic's. A value whose promise would not be kept is refused.</summary>
/// <param name="maxMessageBytes">The listener's limit for a batch.</param>
/// <param name="commitQuorum">The number of members that store a record before it is acknowledged.</param>
internal sealed class TopicConfigs(int maxMessageBytes, int commitQuorum)
{
    /// <summary>The sources of a described value.</summary>
    public const byte FromTopic = 1, FromDefault = 5;

    private const string Policy = "cleanup.policy", RetentionMs = "retention.ms", RetentionBytes = "retention.bytes",
        MinLag = "min.compaction.lag.ms", MaxLag = "max.compaction.lag.ms", TombstoneMs = "delete.retention.ms",
        MaxBytes = "max.message.bytes", Compression = "compression.type", TimestampType = "message.timestamp.type";

    private const int MaxValueLength = 64;

    // In the order of their numbers in a batch.
    private static readonly string[] Codecs = ["uncompressed", "gzip", "snappy", "lz4", "zstd"];

    // Kafka compacts a record once its segment is closed. The default lag models that delay. So the settings that close segments
    // sooner lower that default. A size counts as one millisecond for each byte.
    private static readonly string[] LagLimits = [MaxLag, "segment.ms", "segment.bytes"];

    public List<TopicSetting> All { get; } =
    [
        new(Policy, "delete", List, static value => Items(value).All(one => one is "compact" or "delete"), "compact, delete or both"),
        Number(RetentionMs, TopicDefaults.Config.RetentionMs, -1),
        Number(RetentionBytes, TopicDefaults.Config.RetentionBytes, -1),
        Number(MinLag, TopicDefaults.Config.CompactionLagMs, 0) with { BrokerName = $"log.cleaner.{MinLag}" },
        Number(MaxLag, long.MaxValue, 1) with { BrokerName = $"log.cleaner.{MaxLag}" },
        Number(TombstoneMs, TopicDefaults.Config.TombstoneRetentionMs, 0) with { BrokerName = $"log.cleaner.{TombstoneMs}" },
        Number(MaxBytes, maxMessageBytes, 0, maxMessageBytes, ", the listener's max-message-bytes")
            with { BrokerName = "message.max.bytes" },
        Choice(Compression, Text, ["producer", .. Codecs]) with { BrokerName = Compression },
        Choice(TimestampType, Text, "CreateTime", "LogAppendTime"),

        // Every topic keeps the promises of these values.
        Number("min.insync.replicas", commitQuorum, 1, commitQuorum, ", the group's quorum") with { BrokerName = "min.insync.replicas" },
        Choice("unclean.leader.election.enable", TopicSetting.Boolean, "false") with { BrokerName = "unclean.leader.election.enable" },
        Number("message.timestamp.difference.max.ms", long.MaxValue, long.MaxValue, why: ", because timestamps are not limited"),
        new("message.format.version", "2.8-IV1", Text, HasCurrentFormat, "0.11.0 or later"),
        Number("flush.messages", long.MaxValue, 0) with { BrokerName = "log.flush.interval.messages" },
        Number("flush.ms", long.MaxValue, 0) with { BrokerName = "log.flush.interval.ms" },

        // These tune Kafka's files, or requests that are not served. Apart from LagLimits, they are only reported back.
        Choice("message.downconversion.enable", TopicSetting.Boolean, "true", "false"),
        Choice("preallocate", TopicSetting.Boolean, "false", "true"),
        new("min.cleanable.dirty.ratio", "0.5", TopicSetting.Double, IsRatio, "0 to 1") { BrokerName = "log.cleaner.min.cleanable.ratio" },
        Number("file.delete.delay.ms", TimeSpan.MillisecondsPerMinute, 0) with { BrokerName = "log.segment.delete.delay.ms" },
        Number("index.interval.bytes", 4096, 0, int.MaxValue),
        Number("segment.bytes", 1 << 30, 0, int.MaxValue),
        Number("segment.index.bytes", 10 << 20, 0, int.MaxValue) with { BrokerName = "log.index.size.max.bytes" },
        Number("segment.jitter.ms", 0, 0) with { BrokerName = "log.roll.jitter.ms" },
        Number("segment.ms", 7 * TimeSpan.MillisecondsPerDay, 0) with { BrokerName = "log.roll.ms" },
        NoThrottle("leader.replication.throttled.replicas"),
        NoThrottle("follower.replication.throttled.replicas"),
    ];

    /// <summary>Returns a topic's own values: the stated ones, and those that the native client has chosen since.</summary>
    public static Dictionary<string, string> OwnValues(TopicEntry topic, StatedSettings stated)
    {
        var own = stated.Values.ToDictionary(static one => one.Name, static one => one.Value);
        foreach (var (name, value) in ValuesOf(topic.Config).Except(ValuesOf(ConfigOf(own))))
            own[name] = value;
        return own;
    }

    public static StatedSettings Stated(Dictionary<string, string> own) =>
        new() { Values = { own.Select(static one => new StatedSetting { Name = one.Key, Value = one.Value }) } };

    public static TopicConfig ConfigOf(Dictionary<string, string> own)
    {
        var (defaults, policies) = (TopicDefaults.Config, Items(own.GetValueOrDefault(Policy, "delete")));
        return new TopicConfig
        {
            Compact = policies.Contains("compact"),
            Delete = policies.Contains("delete"),
            RetentionMs = NumberIn(own, RetentionMs) ?? defaults.RetentionMs,
            RetentionBytes = NumberIn(own, RetentionBytes) ?? defaults.RetentionBytes,
            CompactionLagMs = NumberIn(own, MinLag)
                ?? Math.Min(defaults.CompactionLagMs, LagLimits.Min(one => NumberIn(own, one) ?? long.MaxValue)),
            TombstoneRetentionMs = NumberIn(own, TombstoneMs) ?? defaults.TombstoneRetentionMs,
        };
    }

    public static AppendRules RulesOf(Dictionary<string, string> own)
    {
        var rules = new AppendRules { UsesAppendTime = own.GetValueOrDefault(TimestampType) == "LogAppendTime" };
        if (NumberIn(own, MaxBytes) is { } limit)
            rules.MaxBatchBytes = (int)limit;
        if (Array.IndexOf(Codecs, own.GetValueOrDefault(Compression)) is >= 0 and var codec)
            rules.Codec = codec;
        return rules;
    }

    /// <summary>Applies changes to a topic's own values. Returns why they are refused, or null.</summary>
    public string? Change(Dictionary<string, string> own, IEnumerable<ConfigChange> changes, bool hasAdministration)
    {
        foreach (var (name, operation, given) in changes)
        {
            if (All.Find(known => known.Name == name) is not { } setting)
                return $"Cannot set {name}: a topic's settings are {string.Join(", ", All.Select(static known => known.Name))}.";
            if (operation == ConfigChange.Delete || given is null)
            {
                own.Remove(name);
                continue;
            }

            if (operation != ConfigChange.Set && setting.Type != List)
                return $"Cannot append to or subtract from {name}, which is not a list. Set it instead.";
            var items = Items(own.GetValueOrDefault(name, setting.Default));
            var value = operation == ConfigChange.Set ? given.Trim()
                : string.Join(',', operation == ConfigChange.Append ? items.Union(Items(given)) : items.Except(Items(given)));
            if (value.Length > MaxValueLength || !System.Text.Ascii.IsValid(value) || !setting.Accepts(value))
                return $"Cannot set {name} to [{value}]: it must be {setting.Rule}.";
            own[name] = value;
            if (!hasAdministration && NeedsAdministration(RulesOf(own)))
                return $"Cannot set {name} to [{value}]: {SettingsGateway.NeedsUpgrade}.";
        }

        return NumberIn(own, MinLag) > NumberIn(own, MaxLag) ? $"{MinLag} is {own[MinLag]}, but must not exceed {MaxLag}." : null;
    }

    public IEnumerable<DescribedConfig> Describe(Dictionary<string, string> own, bool withSynonyms)
    {
        var effective = ValuesOf(ConfigOf(own));
        foreach (var setting in All)
        {
            var isOwn = own.TryGetValue(setting.Name, out var value);
            value ??= effective.GetValueOrDefault(setting.Name, setting.Default);
            ConfigSynonym[] synonyms = [new(setting.Name, value, FromTopic), new(setting.BrokerName, setting.Default, FromDefault)];

            // Kafka has the defaults of these in hours, and therefore lists none.
            var end = setting.Name is RetentionMs or "segment.ms" ? 1 : 2;
            yield return new(
                setting.Name, value, IsReadOnly: false, !isOwn, isOwn ? FromTopic : FromDefault, IsSensitive: false,
                withSynonyms ? synonyms[(isOwn ? 0 : 1)..end] : [], setting.Type);
        }
    }

    private static Dictionary<string, string> ValuesOf(TopicConfig config) => new()
    {
        [Policy] = $"{(config.Compact ? "compact" : "")},{(config.Delete ? "delete" : "")}".Trim(','),
        [RetentionMs] = Format(config.RetentionMs),
        [RetentionBytes] = Format(config.RetentionBytes),
        [MinLag] = Format(config.CompactionLagMs),
        [TombstoneMs] = Format(config.TombstoneRetentionMs),
    };

    private static long? NumberIn(Dictionary<string, string> own, string name) =>
        own.TryGetValue(name, out var value) ? long.Parse(value, CultureInfo.InvariantCulture) : null;

    private static bool IsRatio(string value) =>
        double.TryParse(value, CultureInfo.InvariantCulture, out var ratio) && ratio is >= 0 and <= 1;

    private static bool HasCurrentFormat(string value) =>
        Version.TryParse(value.Split('-')[0], out var version) && version >= new Version(0, 11);

    private static TopicSetting NoThrottle(string name) =>
        new(name, "", List, static value => value.Length == 0, "empty, because quotas are not supported") { BrokerName = name };

    private bool NeedsAdministration(AppendRules rules) =>
        rules.UsesAppendTime || rules.HasCodec || (rules.HasMaxBatchBytes && rules.MaxBatchBytes != maxMessageBytes);
}
