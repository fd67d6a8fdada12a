using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// Maps comparers to the marks that follow an array's opening bracket, and back. A mark is a tab and a number of spaces. For a culture or a
/// type, a comment with the name follows. Earlier versions skip all of it.
/// </summary>
internal sealed class ComparerMarks(UserTypeNames names)
{
    private const string OfCulture = "\t     /*";
    private const string OfType = "\t      /*";
    private const string OfBoth = "\t       /*";
    private const string End = "*/";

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
    public static string At(ReadOnlySpan<char> text)
    {
        if (text is not ['\t', ' ', ..])
            return "";
        var rest = text[1..].TrimStart(' ');
        if (rest is ['/', '*', .. var name] && name.IndexOf(End) is >= 0 and var end)
            rest = name[(end + End.Length)..];
        return text[..^rest.Length].ToString();
    }

    /// <summary>Returns the JSON after a mark, given the JSON after the mark's tab.</summary>
    public static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> json)
    {
        var rest = json.TrimStart((byte)' ');
        return rest.StartsWith("/*"u8) ? rest[(rest.IndexOf("*/"u8) + End.Length)..] : rest;
    }

    /// <summary>Returns the name in a mark, for an error message.</summary>
    public static string NameIn(string mark) => Uri.UnescapeDataString(mark.Trim().Trim('/', '*'));

    /// <summary>Combines the marks of a dictionary's key comparer and value comparer.</summary>
    public static string? Join(string? keys, string? values) => values is null ? keys : Named(OfBoth, $"{keys}|{values}");

    /// <summary>Reverses <see cref="Join"/>. A missing mark is empty.</summary>
    public static (string Keys, string Values) Split(string mark) =>
        mark.StartsWith(OfBoth, StringComparison.Ordinal) && NameIn(mark).Split('|') is [var keys, var values]
            ? (keys, values)
            : (mark, "");

    /// <summary>Returns the mark of a comparer; null if a reader could not rebuild the comparer.</summary>
    public string? Of(object? comparer)
    {
        if (comparer is null)
            return null;
        if (Array.IndexOf(Standard, comparer as StringComparer) is >= 0 and var position)
            return "\t".PadRight(position + 2);
        return comparer is StringComparer text && StringComparer.IsWellKnownCultureAwareComparer(text, out var culture, out var options)
            ? Named(OfCulture, string.Create(CultureInfo.InvariantCulture, $"{(int)options}.{culture.Name}"))
            : _ofTypes.GetOrAdd(comparer.GetType(), static (type, self) => self.OfComparerType(type), this);
    }

    /// <summary>Rebuilds a comparer. Throws if this process lacks its culture or type, or if it has none of the interfaces.</summary>
    public object Rebuild(string mark, Type[] accepted)
    {
        object? comparer;
        if (mark.StartsWith(OfType, StringComparison.Ordinal))
        {
            // A type without fields needs no constructor, so a payload cannot make this node run one.
            var type = names.TypeOf(NameIn(mark));
            var isComparer = Array.Exists(accepted, type.IsAssignableTo) && HasNoFields(type);
            comparer = isComparer ? RuntimeHelpers.GetUninitializedObject(type) : null;
        }
        else if (mark.StartsWith(OfCulture, StringComparison.Ordinal) && NameIn(mark).Split('.', 2) is [var options, var culture])
        {
            comparer = CompareInfo.GetCompareInfo(culture).GetStringComparer(Enum.Parse<CompareOptions>(options));
        }
        else
        {
            comparer = Standard.ElementAtOrDefault(mark.Length - 2);
        }

        return comparer is not null && Array.Exists(accepted, comparer.GetType().IsAssignableTo)
            ? comparer
            : throw new SerializationException($"It must implement {accepted[0]} and have no fields.");
    }

    // The escaped name has none of the characters that structure JSON or end a comment.
    private static string Named(string start, string name) => start + Uri.EscapeDataString(name) + End;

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
            return names.TypeOf(name) == type ? Named(OfType, name) : null;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // The user's binder does not allow the type.
            return null;
        }
    }
}
