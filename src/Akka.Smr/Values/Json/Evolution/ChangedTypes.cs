using System.Globalization;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Reads JSON that was written when a member had another type. It is a second attempt with contracts of its own, so data that fits its
/// types is never converted, and is read no slower.
/// </summary>
internal static class ChangedTypes
{
    /// <summary>Returns true if a changed type may be the reason why the first attempt failed.</summary>
    public static bool MayExplain(Exception failure) => !PayloadSession.Rules.RequiresStoredTypes
        && failure is (JsonException or SerializationException or FormatException or InvalidCastException or ArgumentException)
            and not (UnknownMemberException or NameDeclarationException)
        && failure.GetBaseException() is not (OutOfMemoryException or InsufficientExecutionStackException);

    /// <summary>Converts a state that is itself a collection or an integer to its declared type. Returns null for any other.</summary>
    /// <param name="serialization">The actor system's serialization.</param>
    /// <param name="stored">The state as its stored type.</param>
    /// <param name="payload">The bytes from which it was read.</param>
    /// <param name="declared">The type that the snapshot declares.</param>
    public static object? ConvertRoot(
        Akka.Serialization.Serialization serialization, object? stored, ReadOnlySpan<byte> payload, Type declared)
    {
        // Akka.NET's own JSON loses the type of a number, so its fallback reader decides.
        if (stored is null || PayloadSession.Rules.RequiresStoredTypes || UserPayload.IsAkkaJson(payload))
            return null;
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (IsExactNumber(stored.GetType()) && IsExactNumber(type))
        {
            var number = Convert.ToDecimal(stored, CultureInfo.InvariantCulture);
            return type == typeof(decimal) || decimal.IsInteger(number)
                ? Convert.ChangeType(number, type, CultureInfo.InvariantCulture)
                : null;
        }

        return UserPayload.JsonOf(payload) is [_, ..] json && CollectionConversion.Instance.CanConvert(stored.GetType())
            && CollectionConversion.Instance.CanConvert(type)
                ? UserJson.Of(serialization).ReadConverted(json, type)
                : null;

        static bool IsExactNumber(Type type) =>
            !type.IsEnum && Type.GetTypeCode(type) is (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal;
    }

    /// <summary>Creates the serializer for one second attempt.</summary>
    /// <param name="settings">Settings whose contracts were passed to <see cref="Apply"/>.</param>
    public static JsonSerializer CreateReader(JsonSerializerSettings settings)
    {
        var serializer = JsonSerializer.Create(settings);
        serializer.ReferenceResolver = new SharedObjects();
        return serializer;
    }

    /// <summary>Makes a contract convert its scalar value, or the collections in its members or items.</summary>
    public static void Apply(JsonContract contract)
    {
        if (ScalarConversion.For(contract) is { } scalar)
            contract.Converter = scalar;
        if (contract is JsonArrayContract { ItemConverter: null, ItemTypeNameHandling: null } array
            && CollectionConversion.Instance.CanConvert(array.CollectionItemType ?? typeof(object)))
            array.ItemConverter = CollectionConversion.Instance;
        if (contract is not JsonObjectContract { ItemConverter: null, ItemTypeNameHandling: null } owner)
            return;
        foreach (var member in owner.Properties.Concat(owner.CreatorParameters))
        {
            if (HasDefaultHandling(member) && CollectionConversion.Instance.CanConvert(member.PropertyType!))
                member.Converter = CollectionConversion.Instance;
        }
    }

    /// <summary>True if a converter can read a member by its type alone, because no attribute on the member affects its value.</summary>
    public static bool HasDefaultHandling(JsonProperty member) => member is
    {
        Converter: null, ItemConverter: null, TypeNameHandling: null, ItemTypeNameHandling: null,
        ObjectCreationHandling: null or ObjectCreationHandling.Replace,
    };

    /// <summary>Creates the error for a stored value that its member's type cannot hold.</summary>
    public static SerializationException Misfit(Type type, string reason) =>
        new($"\"{PayloadReader.Current?.MemberPath}\" does not fit the type {type}: {reason}. {UnknownMembers.ConversionRemedy}");
}
