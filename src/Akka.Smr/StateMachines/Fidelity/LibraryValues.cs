using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Newtonsoft.Json.Linq;

namespace Akka.Smr.StateMachines.Fidelity;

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

        // For example, the ref of a terminated actor is read back as an instance of another class.
        _ => kind == TypeKind.Handle || original.Equals(readBack),
    };

    // A date or GUID in a JSON tree is read back as a string.
    public static JToken Reparsed(JToken token) => JToken.Parse(token.ToString(Newtonsoft.Json.Formatting.None, []));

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
