using System.Globalization;
using System.Text;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Names;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Earlier;

/// <summary>
/// Writes requests in Akka.NET's JSON format, for groups with members that read no other format. The output differs from that of Akka.NET's
/// serializer only where those members would read the latter as a different object, or not at all.
/// </summary>
internal sealed class LegacyJsonWriter
{
    private readonly JsonSerializerSettings _settings;
    private readonly UserTypeNames _names;

    /// <param name="akkaDefaults">The settings of a private instance of Akka.NET's serializer.</param>
    public LegacyJsonWriter(JsonSerializerSettings akkaDefaults)
    {
        _names = new UserTypeNames(akkaDefaults.SerializationBinder);
        _settings = new JsonSerializerSettings(akkaDefaults)
        {
            SerializationBinder = _names,
            ContractResolver = new Contracts(new LegacyContracts(akkaDefaults, isForRequests: true))
        };
        if (!akkaDefaults.Converters.Any(converter => converter.CanConvert(typeof(DateTime))))
            _settings.Converters.Insert(0, new LocalTime.RequestDateConverter());
    }

    /// <summary>Produces the same JSON as Akka's serializer with these settings, without overflowing the stack.</summary>
    /// <param name="value">The object.</param>
    /// <param name="settings">The serializer's settings.</param>
    /// <param name="limitDepth">
    /// If true, rejects nesting that a reader with the same settings rejects: by default more than 64 levels.
    /// </param>
    public static string Serialize(object value, JsonSerializerSettings settings, bool limitDepth)
    {
        var json = Serialize(value, settings, limitDepth, out var hasUnsorted);
        if (!hasUnsorted)
            return json;
        try
        {
            // Readers do not need reference ids, which prevent the canonical order.
            var asTree = new JsonSerializerSettings(settings)
            {
                PreserveReferencesHandling = PreserveReferencesHandling.None,
                ReferenceLoopHandling = ReferenceLoopHandling.Error,
                EqualityComparer = ReferenceEqualityComparer.Instance,
            };
            return Serialize(value, asTree, limitDepth, out _);
        }
        catch (JsonSerializationException)
        {
            // The object contains a cycle.
            return json;
        }
    }

    private static string Serialize(object value, JsonSerializerSettings settings, bool limitDepth, out bool hasUnsorted)
    {
        var serializer = JsonSerializer.CreateDefault(settings);
        serializer.Formatting = Formatting.None;
        var maxDepth = limitDepth ? serializer.MaxDepth ?? settings.MaxDepth : null;
        var text = new StringWriter(CultureInfo.InvariantCulture);
        using var order = CanonicalOrder.Begin(text.GetStringBuilder());
        using (var writer = new DepthLimitedWriter(text, maxDepth ?? int.MaxValue))
            writer.Write(serializer, value);
        hasUnsorted = order?.HasSkippedReferences == true;
        return text.ToString();
    }

    public byte[] Write(object value, bool limitDepth)
    {
        var json = Serialize(value, _settings, limitDepth);

        // Without its type a Guid would be a string, and an enum a number.
        if (value is Guid or Enum or TimeSpan or DateOnly or TimeOnly or char or byte or sbyte or short or ushort or uint or ulong)
            json = $$"""{"$type":{{JsonConvert.ToString(_names.FullNameOf(value.GetType()))}},"$value":{{json}}}""";
        return Encoding.UTF8.GetBytes(json);
    }

    /// <summary>
    /// Akka.NET's contracts, except that dictionaries that only a constructor can fill get no reference id, because it would make them
    /// unreadable.
    /// </summary>
    private sealed class Contracts(IContractResolver akkaDefaults) : IContractResolver
    {
        public JsonContract ResolveContract(Type type)
        {
            var contract = akkaDefaults.ResolveContract(type);
            if (contract is JsonDictionaryContract { DefaultCreator: null, IsReference: null })
                contract.IsReference = false;
            return contract;
        }
    }
}
