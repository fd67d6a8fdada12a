using System.Text.RegularExpressions;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Adds the timeout to Json.NET's form of a <see cref="Regex"/>. Earlier versions skip it as they skip comparers, so the
/// <see cref="PayloadRules"/> of comparers apply and replicas do not compare it.
/// </summary>
internal sealed class RegexTimeoutConverter(bool isCompared) : RegexConverter
{
    private const string PatternName = "Pattern";
    private const string OptionsName = "Options";
    private const string TimeoutName = "$timeout";

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        if (value is not Regex regex || regex.MatchTimeout == Regex.InfiniteMatchTimeout || PayloadSession.Rules.OmitsComparers)
        {
            base.WriteJson(writer, value, serializer);
            return;
        }

        writer.WriteStartObject();
        writer.WritePropertyName(PatternName);
        writer.WriteValue(regex.ToString());
        writer.WritePropertyName(OptionsName);
        serializer.Serialize(writer, regex.Options);
        PayloadSession.Current.UnsetMember = isCompared ? TimeoutName : null;
        writer.WritePropertyName(TimeoutName);
        writer.WriteValue(regex.MatchTimeout.Ticks);
        writer.WriteEndObject();
    }

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        if (reader.TokenType != JsonToken.StartObject || PayloadSession.Rules.IgnoresComparers)
            return base.ReadJson(reader, objectType, existingValue, serializer);
        var (pattern, options, timeout) = (default(string), RegexOptions.None, default(TimeSpan?));
        while (reader.Read() && reader.Value is string name && reader.Read())
        {
            if (name.Equals(PatternName, StringComparison.OrdinalIgnoreCase))
                pattern = reader.Value as string;
            else if (name.Equals(OptionsName, StringComparison.OrdinalIgnoreCase))
                options = serializer.Deserialize<RegexOptions>(reader);
            else if (name == TimeoutName && reader.Value is long ticks)
                timeout = TimeSpan.FromTicks(ticks);
            reader.Skip();
        }

        return pattern is null ? throw new JsonSerializationException($"The Regex at {reader.Path} has no pattern.")
            : timeout is { } limit ? new Regex(pattern, options, limit)
            : new Regex(pattern, options);
    }
}
