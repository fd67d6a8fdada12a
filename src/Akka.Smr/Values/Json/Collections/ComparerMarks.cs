using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text;
using Akka.Smr.Values.Names;

namespace Akka.Smr.Values.Json.Collections;

/// <summary>
/// Maps comparers to the marks that follow an array's opening bracket, and back. A comparer's id is a digit, and a name for a culture or a
/// type. Its mark is a tab and that many spaces, then a tab and the name's bytes in base 4. It is all white space, which earlier versions
/// skip. A comment would reach the user's converters as a token.
/// </summary>
internal sealed class ComparerMarks(UserTypeNames names)
{
    private const char OfCulture = '5';
    private const char OfType = '6';
    private const char OfBoth = '7';
    private const string Digits = " \t\v\f";
    private const int DigitsPerByte = 4;

    // The position plus one is the number of spaces.
    private static readonly StringComparer[] Standard =
    [
        StringComparer.Ordinal, StringComparer.OrdinalIgnoreCase, StringComparer.InvariantCulture,
        StringComparer.InvariantCultureIgnoreCase,
    ];

    private readonly ConcurrentDictionary<Type, string?> _ofTypes = new();

    /// <summary>True if bytes that contain payloads may have a mark.</summary>
    public static bool MayBeIn(ReadOnlySpan<byte> bytes) => bytes.IndexOf("[\t "u8) >= 0;

    /// <summary>Returns the mark that starts the text, or an empty string.</summary>
    public static string At(ReadOnlySpan<char> text) => text is ['\t', ' ', ..] ? text[..^text.TrimStart(Digits).Length].ToString() : "";

    /// <summary>Returns the JSON after a mark.</summary>
    public static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> json) => json.TrimStart(" \t\v\f"u8);

    /// <summary>Returns the name in an id.</summary>
    public static string NameIn(string id) => id[1..];

    /// <summary>Returns the mark for the ids of a key comparer and a value comparer; null if there is neither.</summary>
    public static string? Join(string? keys, string? values)
    {
        if ((values is null ? keys : $"{OfBoth}{keys}|{values}") is not { } id)
            return null;
        var mark = new StringBuilder("\t").Append(' ', id[0] - '0').Append(id.Length > 1 ? "\t" : "");
        foreach (var one in Encoding.UTF8.GetBytes(NameIn(id)))
            mark.Append(Digits[one >> 6]).Append(Digits[(one >> 4) & 3]).Append(Digits[(one >> 2) & 3]).Append(Digits[one & 3]);
        return mark.ToString();
    }

    /// <summary>Reverses <see cref="Join"/>. A missing id is empty.</summary>
    public static (string Keys, string Values) Split(string mark)
    {
        var rest = mark.AsSpan(1).TrimStart(' ');
        var (kind, bytes) = ((char)('0' + mark.Length - 1 - rest.Length), new byte[(rest.Length - 1) / DigitsPerByte]);
        for (var i = 0; i < bytes.Length * DigitsPerByte; i++)
            bytes[i / DigitsPerByte] = (byte)((bytes[i / DigitsPerByte] << 2) | Digits.AsSpan().IndexOf(rest[i + 1]));
        var name = Encoding.UTF8.GetString(bytes);
        return kind == OfBoth && name.Split('|') is [var keys, var values] ? (keys, values) : (kind + name, "");
    }

    /// <summary>Returns the id of a comparer; null if a reader could not rebuild the comparer.</summary>
    public string? IdOf(object? comparer)
    {
        if (comparer is null)
            return null;
        if (Array.IndexOf(Standard, comparer as StringComparer) is >= 0 and var position)
            return (position + 1).ToString(CultureInfo.InvariantCulture);
        return comparer is StringComparer text && StringComparer.IsWellKnownCultureAwareComparer(text, out var culture, out var options)
            ? string.Create(CultureInfo.InvariantCulture, $"{OfCulture}{(int)options}.{culture.Name}")
            : _ofTypes.GetOrAdd(comparer.GetType(), static (type, self) => self.OfComparerType(type), this);
    }

    /// <summary>Rebuilds a comparer. Throws if this process lacks its culture or type, or if it has none of the interfaces.</summary>
    public object Rebuild(string id, Type[] accepted)
    {
        object? comparer;
        if (id[0] == OfType)
        {
            // A type without fields needs no constructor, so a payload cannot make this node run one.
            var type = names.UnrestrictedTypeOf(NameIn(id));
            AllowedTypes.CheckComparer(type);
            var isComparer = Array.Exists(accepted, type.IsAssignableTo) && HasNoFields(type);
            comparer = isComparer ? RuntimeHelpers.GetUninitializedObject(type) : null;
        }
        else if (id[0] == OfCulture && NameIn(id).Split('.', 2) is [var options, var culture])
        {
            comparer = CompareInfo.GetCompareInfo(culture).GetStringComparer(Enum.Parse<CompareOptions>(options));
        }
        else
        {
            comparer = Standard.ElementAtOrDefault(id[0] - '1');
        }

        return comparer is not null && Array.Exists(accepted, comparer.GetType().IsAssignableTo)
            ? comparer
            : throw new SerializationException($"It must implement {accepted[0]} and have no fields.");
    }

    private static bool HasNoFields(Type? type) => type is null
        || (type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is [] && HasNoFields(type.BaseType));

    private string? OfComparerType(Type type)
    {
        // Deserialized keys are other instances, and the internal types of .NET change between its versions.
        if (!HasNoFields(type) || type.Namespace?.Split('.')[0] == nameof(System))
            return null;
        try
        {
            var name = names.FullNameOf(type);
            return names.UnrestrictedTypeOf(name) == type ? OfType + name : null;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // The user's binder does not allow the type.
            return null;
        }
    }
}
