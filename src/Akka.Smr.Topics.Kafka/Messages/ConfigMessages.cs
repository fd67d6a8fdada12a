using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Messages;

internal sealed record DescribeConfigsRequest(
    AskedConfigs[] Resources, [Versions(1)] bool WithSynonyms, [Versions(3)] bool WithDocumentation);

/// <summary>Asks for the settings of a resource: for all if the list of keys is empty.</summary>
internal sealed record AskedConfigs(byte Type, string Name, string[] Keys);

internal sealed record DescribeConfigsResponse(int ThrottleMs, DescribedResource[] Resources);

internal sealed record DescribedResource(KafkaError Error, string? Message, byte Type, string Name, DescribedConfig[] Configs);

internal sealed record DescribedConfig(
    string Name, string? Value, bool IsReadOnly, [Versions(0, 0)] bool IsDefault, [Versions(1)] byte Source, bool IsSensitive,
    [Versions(1)] ConfigSynonym[] Synonyms, [Versions(3)] byte Type, [Versions(3)] string? Documentation = null);

internal sealed record ConfigSynonym(string Name, string? Value, byte Source);

internal sealed record AlterConfigsRequest(ReplacedConfigs[] Resources, bool ValidateOnly);

internal sealed record ReplacedConfigs(byte Type, string Name, ConfigValue[] Configs);

internal sealed record ConfigValue(string Name, string? Value);

internal sealed record IncrementalAlterConfigsRequest(ChangedConfigs[] Resources, bool ValidateOnly);

internal sealed record ChangedConfigs(byte Type, string Name, ConfigChange[] Changes);

internal sealed record ConfigChange(string Name, byte Operation, string? Value)
{
    public const byte Set = 0, Delete = 1, Append = 2, Subtract = 3;

    public static ConfigChange To(ConfigValue value) => new(value.Name, Set, value.Value);
}

/// <summary>Answers both AlterConfigs and IncrementalAlterConfigs.</summary>
internal sealed record AlterConfigsResponse(int ThrottleMs, AlteredResource[] Resources);

internal sealed record AlteredResource(KafkaError Error, string? Message, byte Type, string Name);
