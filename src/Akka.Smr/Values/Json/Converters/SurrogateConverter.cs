using Akka.Actor;
using Akka.Util;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>Converts the types that Akka.NET serializes through a surrogate, mainly actor refs.</summary>
internal sealed class SurrogateConverter(ExtendedActorSystem system) : JsonConverter
{
    private readonly PolymorphicValueConverter _surrogates = new(system);

    public override bool CanConvert(Type objectType) => typeof(ISurrogated).IsAssignableFrom(objectType);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        PolymorphicValueConverter.Write(writer, ((ISurrogated)value!).ToSurrogate(system), serializer);

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        _surrogates.Read(reader, serializer);
}
