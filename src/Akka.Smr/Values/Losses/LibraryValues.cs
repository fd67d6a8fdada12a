using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Akka.Actor;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Types;
using Newtonsoft.Json.Linq;

namespace Akka.Smr.Values.Losses;

/// <summary>Compares the values that are not compared member by member: scalars, handles and the values of libraries.</summary>
internal static class LibraryValues
{
    /// <summary>Returns true for a type whose content is its text.</summary>
    public static bool IsDocument(Type type) =>
        type == typeof(StringBuilder) || type == typeof(JsonElement) || type.IsAssignableTo(typeof(JToken))
        || type.IsAssignableTo(typeof(JsonNode)) || type.IsAssignableTo(typeof(XNode));

    /// <summary>Returns true for a library's type that defines equality, and has no type argument that could be the user's.</summary>
    public static bool HasEquality(Type type) =>
        !type.IsGenericType && KnownTypes.IsLibrary(type)
        && type.GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType is { } owner && owner != typeof(object)
        && owner != typeof(ValueType);

    /// <summary>Returns true if the two have the same content. The scale of a decimal and the kind of a date are not content.</summary>
    public static bool AreEqual(object original, object readBack, TypeKind kind) => (original, readBack) switch
    {
        // UTF-8 replaces half of a surrogate pair. Text that a handler has cut there must not stop snapshots.
        (string left, string right) => left == right || Encoding.UTF8.GetBytes(left).AsSpan().SequenceEqual(Encoding.UTF8.GetBytes(right)),
        (DateTimeOffset left, DateTimeOffset right) => left.EqualsExact(right),
        _ when kind == TypeKind.Scalar => original.Equals(readBack)
            || (original.GetType() != readBack.GetType() && NumberOf(original) is { } number && number == NumberOf(readBack)),
        (JToken left, JToken right) => JToken.DeepEquals(left, right) || JToken.DeepEquals(Reparsed(left), Reparsed(right)),
        (JsonNode left, JsonNode right) => JsonNode.DeepEquals(left, right),
        (JsonElement left, JsonElement right) =>
            left.ValueKind == right.ValueKind && (left.ValueKind == JsonValueKind.Undefined || JsonElement.DeepEquals(left, right)),
        (StringBuilder or XNode or Regex, _) => original.ToString() == readBack.ToString(),
        (Uri or Type, _) => original.Equals(readBack),

        // HaveSameDetails compares the other handles.
        _ => kind == TypeKind.Handle || original.Equals(readBack),
    };

    /// <summary>Compares the content that <see cref="AreEqual"/> leaves out, and whose loss version 1.1 has accepted.</summary>
    public static bool HaveSameDetails(object original, object readBack, TypeKind kind) => (original, readBack) switch
    {
        (JToken left, JToken right) => LeavesOf(left).Zip(LeavesOf(right), KeepsDigits).All(static isKept => isKept),
        _ when kind != TypeKind.Handle => true,
        (Exception left, Exception right) => left.GetType() == right.GetType() && TextOf(left) == TextOf(right),

        // Whether an actor is reachable depends on the node and the time.
        (IActorRef, EmptyLocalActorRef) => true,
        (IActorRef or ActorPath or Encoding, _) => LibraryContent.OfHandle(original) == LibraryContent.OfHandle(readBack),
        (ActorSelection left, ActorSelection right) => (left.Path ?? []).SequenceEqual(right.Path ?? []),
        (Regex left, Regex right) => (left.Options | RegexOptions.Compiled) == (right.Options | RegexOptions.Compiled),
        (CultureInfo left, CultureInfo right) => SampleOf(left) == SampleOf(right),
        (TimeZoneInfo left, TimeZoneInfo right) => left.Id == right.Id && left.BaseUtcOffset == right.BaseUtcOffset,

        // Each compilation of an expression creates a method without a type.
        (Delegate left, Delegate right) => left.Method == right.Method || (left.Method.DeclaringType ?? right.Method.DeclaringType) is null,
        _ => original.ToString() == readBack.ToString(),
    };

    /// <summary>
    /// Returns the properties that libraries add to an exception. Even a <c>[Serializable]</c> one may lose them, as a SocketException
    /// loses its error code. Their private fields are not compared, because some are caches.
    /// </summary>
    public static IEnumerable<(string Name, object? Original, object? ReadBack)> DetailsOf(Exception original, Exception readBack) =>
        from property in original.GetType().GetProperties().Where(IsLibraryDetail)
        let after = ValueOf(property, readBack)
        where after is not JToken // A [Serializable] class receives a value that it declares as object in its stored form.
        select (property.Name, ValueOf(property, original), after);

    // A date or GUID in a JSON tree is read back as a string.
    public static JToken Reparsed(JToken token) => JToken.Parse(token.ToString(Newtonsoft.Json.Formatting.None, []));

    private static IEnumerable<object?> LeavesOf(JToken token) =>
        (token is JContainer tree ? tree.Descendants() : [token]).OfType<JValue>().Select(static leaf => leaf.Value);

    private static bool KeepsDigits(object? original, object? readBack) => original is not decimal exact || readBack is not double
        || (decimal.TryParse(NumberOf(readBack), NumberStyles.Float, CultureInfo.InvariantCulture, out var read) && read == exact);

    // Only the name of a culture is stored, and not the formats that the application has changed.
    private static string SampleOf(CultureInfo culture) =>
        string.Format(culture, "{0} {1:N} {1:C} {1:P} {2:F} {2:g}", culture.Name, -1234567.891m, DateTime.UnixEpoch);

    private static string? TextOf(Exception exception)
    {
        try
        {
            var entries = new List<string>();
            foreach (DictionaryEntry entry in exception.Data)
                entries.Add($"{entry.Key}={entry.Value}");
            return string.Join('\n', entries.Order(StringComparer.Ordinal).Prepend(exception.Message));
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // An overridden message may need a field that was lost.
            return null;
        }
    }

    private static object? ValueOf(PropertyInfo property, Exception exception)
    {
        try
        {
            return property.GetValue(exception);
        }
        catch (Exception thrown) when (thrown is TargetInvocationException or NotSupportedException)
        {
            // A getter may need a field that was lost, or return a span.
            return null;
        }
    }

    private static bool IsLibraryDetail(PropertyInfo property) =>
        property.GetMethod is { IsStatic: false } getter && getter.GetParameters() is []
        && getter.GetBaseDefinition().DeclaringType != typeof(Exception) && KnownTypes.IsLibrary(property.DeclaringType!)
        && property.PropertyType != typeof(CancellationToken) && TypeModel.Of(property.PropertyType).Kind != TypeKind.Service;

    // A number that is declared as object may be read back as another numeric type.
    private static string? NumberOf(object value) => value switch
    {
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        Enum number => number.ToString("D"),
        sbyte or byte or short or ushort or int or uint or long or ulong or float or double or BigInteger =>
            ((IFormattable)value).ToString(null, CultureInfo.InvariantCulture),
        _ => null,
    };
}
