using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Gives a constructor parameter that is missing from the data the default that it declares. That is correct only for
/// <see cref="PayloadFormatVersion.Fourth"/>, in which a missing member did not exist when the data was written.
/// </summary>
internal static class DeclaredDefaults
{
    // Json.NET passes null both for a stored null and for a missing member.
    private static readonly object StoredNull = new();

    /// <summary>Returns a parameter's declared default; null if it has none, or if that is the default of its type.</summary>
    public static object? Of(ParameterInfo parameter)
    {
        if (!parameter.HasDefaultValue || parameter.DefaultValue is not { } value)
            return null;
        var type = parameter.ParameterType;
        if ((Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: true } named)
            value = Enum.ToObject(named, value);
        return type.IsValueType && type == value.GetType() && value.Equals(RuntimeHelpers.GetUninitializedObject(type)) ? null : value;
    }

    /// <summary>True if a contract's parameter receives a declared default when it is missing.</summary>
    public static bool AppliesTo(JsonProperty parameter) => parameter.Converter is ArgumentConverter;

    /// <summary>Returns a converter for a parameter that passes a placeholder for a stored null, and null for a missing member.</summary>
    public static JsonConverter KeepingNull(JsonConverter? declared) => new ArgumentConverter(declared, Required.Default);

    /// <summary>Returns the value that an argument of <see cref="KeepingNull"/> stands for.</summary>
    public static object? WithoutPlaceholder(object argument) => ReferenceEquals(argument, StoredNull) ? null : argument;

    /// <summary>Applies the defaults of the constructor to which a reader passes the members.</summary>
    public static void Apply(JsonObjectContract contract, ConstructorInfo constructor)
    {
        var defaults = Array.ConvertAll(constructor.GetParameters(), Of);
        if (defaults.Length != contract.CreatorParameters.Count || Array.TrueForAll(defaults, static value => value is null))
            return;
        for (var i = 0; i < defaults.Length; i++)
        {
            var parameter = contract.CreatorParameters[i];
            if (HasOwnRule(contract, parameter)
                || HasOwnRule(contract, contract.Properties.GetClosestMatchProperty(parameter.PropertyName!)))
                defaults[i] = null;
            else if (defaults[i] is not null)
                parameter.Converter = new ArgumentConverter(parameter.Converter ?? contract.ItemConverter, parameter.Required);
        }

        var invoker = ConstructorInvoker.Create(constructor);
        contract.OverrideCreator = stored =>
        {
            var arguments = new object?[stored.Length];
            for (var i = 0; i < arguments.Length; i++)
                arguments[i] = ReferenceEquals(stored[i], StoredNull) ? null : stored[i] ?? defaults[i];
            return invoker.Invoke(arguments.AsSpan());
        };
    }

    /// <summary>Applies the defaults of a struct's constructor, which a reader does not call.</summary>
    public static void ApplyToStruct(JsonObjectContract contract, Type type)
    {
        if (contract.DefaultCreator is not { } create
            || type.GetConstructors().MaxBy(static one => one.GetParameters().Length) is not { } constructor)
            return;
        var defaults = constructor.GetParameters()
            .Select(parameter => (Value: Of(parameter), Member: contract.Properties.FirstOrDefault(member =>
                member.PropertyType == parameter.ParameterType
                && string.Equals(member.UnderlyingName, parameter.Name, StringComparison.OrdinalIgnoreCase))))
            .Where(one => one is { Value: not null, Member.Writable: true } && !HasOwnRule(contract, one.Member)).ToArray();
        if (defaults.Length == 0)
            return;
        contract.DefaultCreator = () =>
        {
            var created = create();
            foreach (var (value, member) in defaults)
                member!.ValueProvider!.SetValue(created, value);
            return created;
        };
    }

    /// <summary>True if the user has told Json.NET to omit some values of the member, so that its absence stands for those.</summary>
    private static bool HasOwnRule(JsonObjectContract contract, JsonProperty? member) => member is not null
        && (member.DefaultValueHandling is not (null or DefaultValueHandling.Include) || member.ShouldSerialize is not null
            || member.GetIsSpecified is not null
            || ((member.NullValueHandling ?? contract.ItemNullValueHandling) == NullValueHandling.Ignore
                && (!member.PropertyType!.IsValueType || Nullable.GetUnderlyingType(member.PropertyType) is not null)));

    /// <summary>Reads an argument as usual, but returns a placeholder for null.</summary>
    private sealed class ArgumentConverter(JsonConverter? declared, Required required) : JsonConverter
    {
        public override bool CanWrite => false;

        public override bool CanConvert(Type objectType) => true;

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) => throw new NotSupportedException();

        public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
        {
            // Json.NET refuses a fraction only if it reads the token itself.
            if (declared is null && reader.TokenType == JsonToken.Float && (objectType == typeof(int) || objectType == typeof(int?))
                && serializer.ContractResolver is not UserContracts { Converts: true })
                throw new JsonSerializationException($"{reader.Value} is not a valid integer, at {reader.Path}.");
            var value = declared is { CanRead: true }
                ? declared.ReadJson(reader, objectType, existingValue, serializer)
                : serializer.Deserialize(reader, objectType);
            return value ?? (required is Required.Always or Required.DisallowNull ? null : StoredNull);
        }
    }
}
