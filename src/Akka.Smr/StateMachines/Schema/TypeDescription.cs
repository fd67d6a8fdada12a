using System.Globalization;
using System.Text;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>
/// Describes the types that a state machine or an aggregate stores. The TestKit keeps its text in the user's repository, and a snapshot
/// has it in its header. Equal descriptions have equal text. See <c>docs/internals/formats.md</c>.
/// </summary>
internal sealed class TypeDescription
{
    private const string KnownPrefix = "known ";
    private const string RetiredPrefix = "[retired] ";
    private const string DroppedPrefix = "[dropped] ";
    private const string SubtypePrefix = "[subtype] ";
    private const string ValuePrefix = "[value] ";

    // Version 2.0.0 skips a value that names no member. It would refuse a new kind of line, and report a subtype that does not derive.
    private const string CasePrefix = $"{ValuePrefix}of type ";
    private const string NoConstructor = "[no constructor]";

    private readonly Dictionary<(string Format, string Name), TypeShape> _shapes = [];

    /// <summary>The versions that the code can run; null in a snapshot, which has only the types of its own version.</summary>
    public (int Oldest, int Newest)? Versions { get; set; }

    /// <summary>True for the description in a snapshot, for which only the data that is already stored matters.</summary>
    public bool IsOfSnapshot => Versions is null;

    /// <summary>The key type of each table; empty in a snapshot.</summary>
    public SortedDictionary<string, string> Tables { get; } = new(StringComparer.Ordinal);

    public List<StoredRoot> Roots { get; } = [];

    /// <summary>The names of Hyperion's known types in their order; empty if Hyperion stores no root.</summary>
    public List<string> Known { get; } = [];

    public IEnumerable<TypeShape> Shapes => _shapes.Values;

    /// <summary>Parses lines of the text, and ignores comments. Throws <see cref="FormatException"/> for any other line.</summary>
    public static TypeDescription Parse(IEnumerable<string> lines)
    {
        var description = new TypeDescription();
        var (shape, number) = (default(TypeShape), 0);
        foreach (var line in lines)
        {
            number++;
            if (string.IsNullOrWhiteSpace(line) || line.StartsWith('#'))
                continue;
            var isValid = char.IsWhiteSpace(line[0])
                ? shape is not null && TryAddTo(shape, line.Trim())
                : description.TryAdd(line.TrimEnd(), out shape);
            if (!isValid)
                throw new FormatException($"Line {number} is not part of a description of stored types: \"{line}\".");
        }

        return description;
    }

    public void Add(TypeShape shape) => _shapes.TryAdd((shape.Format, shape.Name), shape);

    /// <summary>Returns the shape that a reference names; null for a scalar, a collection or a type of a library.</summary>
    public TypeShape? Find(string format, string reference) => _shapes.GetValueOrDefault((format, reference));

    public override string ToString()
    {
        var text = new StringBuilder();
        if (Versions is var (oldest, newest))
            Line(string.Create(CultureInfo.InvariantCulture, $"versions {oldest} {newest}"));
        foreach (var (name, key) in Tables)
            Line($"table {name} {key}");
        foreach (var root in Roots.Select(static root => $"{root.Role} {root.Format} {root.Name}").Distinct().Order(StringComparer.Ordinal))
            Line(root);
        foreach (var name in Known)
            Line($"{KnownPrefix}{name}");
        foreach (var shape in _shapes.Values.OrderBy(static shape => $"{shape.Name} {shape.Format}", StringComparer.Ordinal))
        {
            Line("");
            Line($"type {shape.Format} {shape.Kind.ToString().ToLowerInvariant()} {shape.StoredName}");
            foreach (var member in shape.Members)
                Line($"  {member.Name}: {member.Type}");
            foreach (var name in shape.Dropped.Order(StringComparer.Ordinal))
                Line($"  {DroppedPrefix}{name}");
            foreach (var member in shape.Retired.Order(StringComparer.Ordinal))
                Line($"  {RetiredPrefix}{member}");
            foreach (var value in shape.Values.Order(StringComparer.Ordinal))
                Line($"  {ValuePrefix}{value}");
            foreach (var name in shape.Cases.Order(StringComparer.Ordinal))
                Line($"  {CasePrefix}{name}");
            foreach (var name in shape.Subtypes.Order(StringComparer.Ordinal))
                Line($"  {SubtypePrefix}{name}");
        }

        return text.ToString();

        void Line(string line) => text.Append(line).Append('\n');
    }

    private static bool TryAddTo(TypeShape shape, string line)
    {
        // Only version 1.3.0 writes this line.
        if (line == NoConstructor)
            return true;
        if (line.StartsWith(DroppedPrefix, StringComparison.Ordinal))
            shape.Dropped.Add(line[DroppedPrefix.Length..]);
        else if (line.StartsWith(RetiredPrefix, StringComparison.Ordinal))
            shape.Retired.Add(line[RetiredPrefix.Length..]);
        else if (line.StartsWith(CasePrefix, StringComparison.Ordinal))
            shape.Cases.Add(line[CasePrefix.Length..]);
        else if (line.StartsWith(ValuePrefix, StringComparison.Ordinal))
            shape.Values.Add(line[ValuePrefix.Length..]);
        else if (line.StartsWith(SubtypePrefix, StringComparison.Ordinal))
            shape.Subtypes.Add(line[SubtypePrefix.Length..]);
        else if (line.LastIndexOf(": ", StringComparison.Ordinal) is >= 0 and var colon)
            shape.Members.Add(new ShapeMember(line[..colon], line[(colon + 2)..]));
        else
            return false;
        return true;
    }

    private static int? NumberOf(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private bool TryAdd(string line, out TypeShape? shape)
    {
        shape = null;
        switch (line.Split(' ', 3))
        {
            case ["versions", var first, var last] when NumberOf(first) is { } oldest && NumberOf(last) is { } newest:
                Versions = (oldest, newest);
                return true;
            case ["known", _, ..]:
                Known.Add(line[KnownPrefix.Length..]);
                return true;
            case ["table", var name, var key]:
                Tables[name] = key;
                return true;
            case ["type", var format, var rest]
                when rest.Split(' ', 2) is [var word, var storedName] && Enum.TryParse<ShapeKind>(word, ignoreCase: true, out var kind):
                Add(shape = new TypeShape(format, kind, storedName));
                return true;
            case [var role, var format, var name] when StoredRoot.IsRole(role):
                Roots.Add(new StoredRoot(role, format, name));
                return true;
            default:
                return false;
        }
    }
}
