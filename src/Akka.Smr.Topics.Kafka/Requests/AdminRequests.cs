using Akka.Smr.Topics.Kafka.Wire;

namespace Akka.Smr.Topics.Kafka.Requests;

/// <summary>Asks for the brokers and for topics: for all topics if the list is null.</summary>
internal sealed record MetadataRequest(List<string>? Topics, bool AllowsCreation)
{
    public static MetadataRequest Read(WireReader from)
    {
        var topics = from.NullableArray(from.String)?.Distinct().ToList();
        return new(from.Version == 0 && topics is [] ? null : topics, from.Version < 4 || from.Boolean());
    }
}

/// <summary>Names topics or groups. Repeated names are dropped, because they would multiply the size of the response.</summary>
internal sealed record NamesRequest(List<string> Names)
{
    public static NamesRequest Read(WireReader from) => new([.. from.Array(from.String).Distinct()]);
}

internal sealed record ConfigValue(string Name, string? Value)
{
    public static List<ConfigValue> ReadAll(WireReader from) => from.Array(() => new ConfigValue(from.String(), from.NullableString()));
}

internal sealed record NewTopic(string Name, int Partitions, short Replicas, bool AssignsReplicas, List<ConfigValue> Configs);

internal sealed record CreateTopicsRequest(List<NewTopic> Topics, bool ValidateOnly)
{
    public static CreateTopicsRequest Read(WireReader from)
    {
        var topics = from.Array(() => new NewTopic(from.String(), from.Int32(), from.Int16(), HasAssignments(), ConfigValue.ReadAll(from)));
        from.Skip(sizeof(int)); // The timeout.
        return new(topics, from.Boolean());

        bool HasAssignments() => from.Array(() => (from.Int32(), from.Array(from.Int32))).Count > 0;
    }
}

internal sealed record CreatePartitionsRequest(List<(string Name, int Count, bool AssignsReplicas)> Topics, bool ValidateOnly)
{
    public static CreatePartitionsRequest Read(WireReader from)
    {
        var topics = from.Array(() => (from.String(), from.Int32(), from.Array(() => from.Array(from.Int32)).Count > 0));
        from.Skip(sizeof(int)); // The timeout.
        return new(topics, from.Boolean());
    }
}

internal sealed record ConfigResource(byte Type, string Name)
{
    public bool IsTopic => Type == 2;

    public bool IsBroker => Type == 4;

    public static ConfigResource Read(WireReader from) => new(from.Int8(), from.String());
}

/// <summary>Asks for settings: for all of a resource if its list of names is empty.</summary>
internal sealed record DescribeConfigsRequest(List<(ConfigResource Resource, List<string> Names)> Resources)
{
    public static DescribeConfigsRequest Read(WireReader from) =>
        new(from.Array(() => (ConfigResource.Read(from), from.Array(from.String))));
}

internal sealed record AlterConfigsRequest(List<(ConfigResource Resource, List<ConfigValue> Configs)> Resources, bool ValidateOnly)
{
    public static AlterConfigsRequest Read(WireReader from) =>
        new(from.Array(() => (ConfigResource.Read(from), ConfigValue.ReadAll(from))), from.Boolean());
}
