using System.Globalization;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// Requests as Akka's own JSON, for groups with members that read nothing else. Those read all that it writes, and get the same object:
/// where its own bytes would be read as another one, or not at all, they are others.
/// </summary>
internal sealed class LegacyJsonWriter
{
    private readonly JsonSerializerSettings _settings;
    private readonly UserTypeNames _names;

    /// <param name="akkas">The settings of a serializer of Akka's that nobody else uses.</param>
    public LegacyJsonWriter(JsonSerializerSettings akkas)
    {
        _names = new UserTypeNames(akkas.SerializationBinder);
        _settings = new JsonSerializerSettings(akkas) { SerializationBinder = _names, ContractResolver = new Contracts(akkas.ContractResolver!) };
        if (!akkas.Converters.Any(converter => converter.CanConvert(typeof(DateTime))))
            _settings.Converters.Insert(0, new LocalTime.Guard());
    }

    /// <summary>Produces the same JSON as Akka's serializer with these settings, without overflowing the stack.</summary>
    /// <param name="value">The object.</param>
    /// <param name="settings">The serializer's settings.</param>
    /// <param name="limitDepth">
    /// Whether to refuse nesting that a reader with the same settings refuses: by default more than 64 levels.
    /// </param>
    public static string Serialize(object value, JsonSerializerSettings settings, bool limitDepth)
    {
        var serializer = JsonSerializer.CreateDefault(settings);
        serializer.Formatting = Formatting.None;
        var maxDepth = limitDepth ? serializer.MaxDepth ?? settings.MaxDepth : null;
        var text = new StringWriter(CultureInfo.InvariantCulture);
        using (var writer = new DepthLimitedWriter(text, maxDepth ?? int.MaxValue))
            writer.Write(serializer, value);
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

    /// <summary>Akka's own, but for dictionaries that only a constructor fills: written with a number to refer to, they can't be read.</summary>
    private sealed class Contracts(IContractResolver akkas) : IContractResolver
    {
        public JsonContract ResolveContract(Type type)
        {
            var contract = akkas.ResolveContract(type);
            if (contract is JsonDictionaryContract { DefaultCreator: null, IsReference: null })
                contract.IsReference = false;
            return contract;
        }
    }
}
