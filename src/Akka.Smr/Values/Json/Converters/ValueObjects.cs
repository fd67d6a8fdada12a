using System.ComponentModel;
using System.Reflection;
using Akka.Smr.Values.Json.Contracts;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using TextJson = System.Text.Json;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Stores a value object through its own converter, if Json.NET cannot restore it. A converter of System.Text.Json takes precedence over a
/// <see cref="TypeConverter"/>, whose text may depend on the culture.
/// </summary>
internal static class ValueObjects
{
    /// <summary>Returns true if a type needs its converter of System.Text.Json, because its members do not hold its content.</summary>
    public static bool NeedsConverter(JsonObjectContract contract)
    {
        var type = contract.CreatedType;
        if (type.IsAbstract || type.IsDefined(typeof(JsonObjectAttribute)) || !HasTextJsonConverter(type))
            return false;
        var (members, fields) = (new Reconstruction(contract), NamedInstances.FieldsOf(type));
        return !members.IsPossible || (members.Members is [] && fields is not [])
            || (!members.HasArguments && HasConstructorWithParameters(type) && Array.Exists(fields, IsHiddenScalar));

        static bool IsHiddenScalar(FieldInfo field) =>
            field.IsInitOnly && (field.FieldType.IsValueType || field.FieldType == typeof(string))
            && NamedInstances.DeclarationOf(field) is FieldInfo { IsPublic: false }
            && !field.IsDefined(typeof(JsonPropertyAttribute)) && !field.IsDefined(typeof(TextJson.Serialization.JsonIncludeAttribute))
            && !field.IsDefined(typeof(System.Runtime.Serialization.DataMemberAttribute));
    }

    /// <summary>
    /// Returns true for an application's <see cref="IConvertible"/> that has a converter. Json.NET writes it as a scalar, and then asks
    /// that scalar to convert itself to the type, which fails.
    /// </summary>
    public static bool IsUnreadableScalar(JsonPrimitiveContract contract) =>
        contract.CreatedType is { IsEnum: false, IsAbstract: false } type && type.IsAssignableTo(typeof(IConvertible))
        && type.Namespace?.Split('.')[0] != nameof(System) && (HasTextJsonConverter(type) || HasTypeConverter(type));

    /// <summary>Makes a contract store every value through the type's converter.</summary>
    public static void Apply(JsonObjectContract contract, bool reads)
    {
        var (type, members) = (contract.CreatedType, new Reconstruction(contract));
        if (HasTextJsonConverter(type))
        {
            // As a string, the JSON keeps the digits of its numbers, and none of its properties is taken for a type name.
            var json = TextFor("$json", value => TextJson.JsonSerializer.Serialize(value, type, ReflectedJson.Options));
            members.Intercept(
                json.AddTo(contract, reads),
                content => NotNull(TextJson.JsonSerializer.Deserialize((string)content, type, ReflectedJson.Options)));
            return;
        }

        var converter = TypeDescriptor.GetConverter(type);
        var text = TextFor("$text", value => NotNull(converter.ConvertToInvariantString(value)));
        members.Intercept(text.AddTo(contract, reads), content => NotNull(converter.ConvertFromInvariantString((string)content)));

        object NotNull(object? converted) => converted ?? throw new JsonSerializationException($"The converter of {type} returns null.");
    }

    private static StandIn TextFor(string name, Func<object, object> textOf) =>
        new(name, typeof(string), static _ => true, textOf) { ReplacesAllMembers = true };

    private static bool HasConstructorWithParameters(Type type) => Array.Exists(
        type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        constructor => constructor.GetParameters().Any(parameter => parameter.ParameterType != type));

    private static bool HasTypeConverter(Type type) => TypeDescriptor.GetConverter(type).CanConvertFrom(typeof(string));

    private static bool HasTextJsonConverter(Type type)
    {
        try
        {
            return type.IsDefined(typeof(TextJson.Serialization.JsonConverterAttribute), inherit: false)
                && ReflectedJson.Options.GetConverter(type) is not null;
        }
        catch (Exception unusable) when (unusable is InvalidOperationException or NotSupportedException or MissingMethodException)
        {
            // The converter needs services or options. The loss check reports the content that is missing without it.
            return false;
        }
    }
}
