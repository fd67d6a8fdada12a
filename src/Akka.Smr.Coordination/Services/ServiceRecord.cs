using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Services;

/// <summary>
/// The stored value of a service instance, as JSON that people and other tools can read. The service name and instance id are part of the
/// key.
/// </summary>
internal sealed record ServiceRecord(
    string Address, IReadOnlyList<string>? Tags, string? Zone, IReadOnlyDictionary<string, string>? Metadata, ServiceHealth Health,
    string? Note, string? Node)
{
    private const string Root = "services/";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>The keys of all services.</summary>
    public static KeyRange All => KeyRange.Prefix(Root);

    /// <summary>Returns the key prefix of one service.</summary>
    public static string PrefixOf(string service) => $"{Root}{Checked(service)}/";

    public static string KeyOf(ServiceInstance instance) => PrefixOf(instance.Service) + Checked(instance.Id);

    /// <summary>Extracts the service name from a key in <see cref="All"/>.</summary>
    public static string ServiceIn(string key) => key[Root.Length..].Split('/')[0];

    public static ReadOnlyMemory<byte> Write(ServiceInstance instance) => JsonSerializer.SerializeToUtf8Bytes(
        new ServiceRecord(instance.Address, instance.Tags, instance.Zone, instance.Metadata, instance.Health, instance.Note, instance.Node),
        Json);

    /// <summary>Parses an entry. Returns null if another writer has stored a value that is not a service record.</summary>
    public static ServiceInstance? Read(string service, KeyEntry entry)
    {
        try
        {
            return JsonSerializer.Deserialize<ServiceRecord>(entry.Value.Span, Json) is { Address: not null } found
                ? new ServiceInstance
                {
                    Service = service,
                    Id = entry.Key[PrefixOf(service).Length..],
                    Address = found.Address,
                    Tags = found.Tags ?? [],
                    Zone = found.Zone ?? string.Empty,
                    Metadata = found.Metadata ?? new Dictionary<string, string>(),
                    Health = found.Health,
                    Note = found.Note ?? string.Empty,
                    Node = found.Node ?? string.Empty,
                }
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string Checked(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return name.Contains('/')
            ? throw new ArgumentException($"Service names and instance ids must not contain a slash, but \"{name}\" does.", nameof(name))
            : name;
    }
}
