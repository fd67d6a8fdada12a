using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// Records which kinds of values the JSON of logged messages has had at each member: the name of an enum's member, a named instance or a
/// union's case, a subtype, a fraction, a number beyond <see cref="int"/>, or a null. Older code may be unable to read one, so a leader
/// asks its members about the first. Of Hyperion's messages it records the types. It is not thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class UsedValues(Akka.Serialization.Serialization serialization)
{
    // The member names of a JSON document are data, so there can be any number. Further values cause no question.
    private const int MaxValues = 4096;

    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789-."u8);
    private static readonly JsonReaderOptions Options = new() { MaxDepth = 2 * UserJson.MaxNestingDepth };

    private readonly Dictionary<Type, Kinds> _kinds = [];
    private readonly Dictionary<ulong, Kinds> _kindsByName = [];
    private readonly Stack<ValuePlace> _outerPlaces = [];
    private readonly HashSet<ulong> _names = [];
    private readonly HashSet<ulong> _used = [];
    private readonly HashSet<ulong> _asked = [];

    // The result of the last scan.
    private readonly HashSet<ulong> _found = [];

    [Flags]
    private enum Kinds
    {
        None = 0,
        Names = 1,
        Numbers = 2,
        Nulls = 4,
        Subtypes = 8,

        // A member such as an object, whose value may be an array of its type and its content.
        Untyped = 16,

        // A union, whose cases string, int and bool are stored without a type name.
        Cases = 32,
        All = Names | Numbers | Nulls | Subtypes | Untyped | Cases,
    }

    /// <summary>True if <see cref="FindNew"/> has found a value that no logged message has had since.</summary>
    public bool HasUnlogged => _asked.Count > 0;

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>Like <see cref="FindNew"/>. For a union in a format that cannot be scanned, it returns a hash of the case.</summary>
    public ulong VariantOf(object message, ReadOnlySpan<byte> payload) =>
        CanScan(payload) ? FindNew(message.GetType(), payload) : UnionType.VariantOf(message);

    /// <summary>Returns a hash of a message's new kinds of values, which is a multiple of four. It is zero if there are none.</summary>
    /// <remarks>This node must have read the payload.</remarks>
    public ulong FindNew(Type type, ReadOnlySpan<byte> payload)
    {
        if (_used.Count + _asked.Count >= MaxValues || !CanScan(payload))
            return 0;
        if (!_kinds.TryGetValue(type, out var kinds))
            _kinds[type] = kinds = KindsIn(type);
        if (kinds == Kinds.None)
            return 0;
        Scan(payload, kinds);
        var sum = 0UL;
        foreach (var value in _found)
        {
            _asked.Add(value);
            sum += value;
        }

        return _found.Count == 0 ? 0 : (sum << 3) | 4;
    }

    /// <summary>Records a logged message.</summary>
    public void Add(ReadOnlySpan<byte> payload)
    {
        if (!CanScan(payload))
            return;
        Scan(payload, Kinds.All);
        foreach (var value in _found)
        {
            if (_asked.Remove(value))
                _used.Add(value);
        }
    }

    private static bool CanScan(ReadOnlySpan<byte> payload) => UserPayload.HasAllMembers(payload) || UserPayload.IsOfHyperion(payload);

    private static ulong Hash(ReadOnlySpan<byte> text) => PartsHash.Append(0, text);

    // A member may have subtypes in an assembly that is not searched.
    private static Kinds KindsOf(Type declared) => Nullable.GetUnderlyingType(declared) is { } value ? Kinds.Nulls | KindsOf(value)
        : Type.GetTypeCode(declared) is >= TypeCode.UInt32 and <= TypeCode.Decimal ? Kinds.Numbers
        : PolymorphicValueConverter.AppliesTo(declared) ? Kinds.All & ~(Kinds.Nulls | Kinds.Cases)
        : !declared.IsSealed && TypeModel.Of(declared).Kind == TypeKind.Composite ? Kinds.Names | Kinds.Numbers | Kinds.Subtypes
        : Kinds.None;

    // The kinds 1 to 3 are those of Classify.
    private static ulong KindOfCase(JsonTokenType token) => 4 + (ulong)(token == JsonTokenType.False ? JsonTokenType.True : token);

    // F# lists the cases of a union as the constants of a nested class.
    private static IEnumerable<string> NamesOf(Type type) => type.IsEnum
        ? Enum.GetValues(type).Cast<Enum>().Select(EnumNames.StoredNameOf).OfType<string>()
        : NamedInstances.Of(type).Select(static one => one.Names[0])
            .Concat((type.GetNestedType("Tags")?.GetFields() ?? []).Select(static tag => tag.Name));

    private Kinds KindsIn(Type root)
    {
        var parts = new Subtypes([root]).TypesInside(root).ToList();
        var names = parts.Append(root).SelectMany(NamesOf).ToList();
        _names.UnionWith(names.Select(static name => Hash(Encoding.UTF8.GetBytes(name))));
        var cases = parts.Append(root).Any(static part => UnionType.Of(Nullable.GetUnderlyingType(part) ?? part) is not null);
        var own = (names is [] ? Kinds.None : Kinds.Names) | (cases ? Kinds.Cases : Kinds.None);
        return parts.Aggregate(own, static (all, part) => all | KindsOf(part));
    }

    /// <summary>Returns the kinds in a type that a payload names, to which no declaration may lead; null for any other text.</summary>
    private Kinds? KindsInNamed(ReadOnlySpan<byte> text)
    {
        var name = Hash(text);
        if (_kindsByName.TryGetValue(name, out var kinds))
            return kinds;
        return _kindsByName.Count < MaxValues && UserJson.Of(serialization).ResolvedTypes.Find(Encoding.UTF8.GetString(text)) is { } type
            ? _kindsByName[name] = KindsIn(type)
            : null;
    }

    /// <summary>Finds the values that are not in use yet.</summary>
    private void Scan(ReadOnlySpan<byte> payload, Kinds kinds)
    {
        _found.Clear();
        if (UserPayload.IsOfHyperion(payload))
        {
            while (kinds.HasFlag(Kinds.Subtypes) && HyperionManifests.NextTypeName(ref payload) is { IsEmpty: false } name)
                Found(0, Hash(name));
            return;
        }

        try
        {
            ScanJson(new Utf8JsonReader(UserPayload.JsonOf(payload), Options), kinds);
        }
        catch (JsonException)
        {
            // Json.NET accepts more, such as NaN. The values before that place still count.
        }
    }

    private void ScanJson(Utf8JsonReader reader, Kinds kinds)
    {
        _outerPlaces.Clear();
        var (root, place) = (0UL, default(ValuePlace));
        ReadOnlySpan<byte> property = [];

        // Marks follow the root.
        while (reader.Read() && (reader.CurrentDepth > 0 || reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            var text = reader.ValueSpan;
            switch (reader.TokenType)
            {
                case JsonTokenType.PropertyName:
                    if ((property = text) is not [(byte)'$', ..])
                        place.BeginMember(Hash(text), isFields: text.SequenceEqual("Fields"u8));
                    continue;
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    place = _outerPlaces.Pop();
                    continue;
                case JsonTokenType.StartObject or JsonTokenType.StartArray:
                    place.BeginValue();
                    _outerPlaces.Push(place);
                    place = place.Enter(reader.TokenType == JsonTokenType.StartArray);
                    property = [];
                    continue;
            }

            // A root with a converter is also an array of its type and its content.
            place.BeginValue();
            var isType = place.IsArray
                ? place.Count == 1 && reader.TokenType == JsonTokenType.String
                    && (reader.CurrentDepth == 1 || (kinds.HasFlag(Kinds.Untyped) && KindsInNamed(text) is not null))
                : property.SequenceEqual("$type"u8);
            if (!isType)
            {
                Classify(reader.TokenType, text, Fingerprint.Append(root, place.Key), kinds);
                if (kinds.HasFlag(Kinds.Cases) && !place.IsArray && property.SequenceEqual("Value"u8))
                    Found(Fingerprint.Append(root, place.Key), KindOfCase(reader.TokenType));
                if (!place.IsArray && property.SequenceEqual("Case"u8) && _names.Contains(Hash(text)))
                    place.SetVariant(Hash(text), isCase: true);
            }
            else if (root == 0)
            {
                root = Hash(text);
            }
            else
            {
                kinds |= OnType(text, root, ref place, kinds);
            }
        }
    }

    private Kinds OnType(ReadOnlySpan<byte> text, ulong root, ref ValuePlace place, Kinds kinds)
    {
        var name = Hash(text);
        place.SetVariant(name, isCase: false);
        if (place.IsArray)
            place.BeginMember(name, isFields: false);
        if (kinds.HasFlag(Kinds.Names))
            Found(root, name);
        if (kinds.HasFlag(Kinds.Cases))
            Found(Fingerprint.Append(root, _outerPlaces.Peek().Key), name);
        return kinds.HasFlag(Kinds.Subtypes) ? KindsInNamed(text) ?? Kinds.None : Kinds.None;
    }

    private void Classify(JsonTokenType token, ReadOnlySpan<byte> text, ulong member, Kinds kinds)
    {
        if (token == JsonTokenType.Null && kinds.HasFlag(Kinds.Nulls))
        {
            Found(member, 1);
        }
        else if (token is JsonTokenType.String or JsonTokenType.Number && !text.ContainsAnyExcept(NumberBytes))
        {
            var hasFraction = text.IndexOf((byte)'.') is >= 0 and var point && text[point..].ContainsAnyExcept(".0"u8);
            if (kinds.HasFlag(Kinds.Numbers) && (hasFraction || (long.TryParse(text, Invariant, out var whole) && whole != (int)whole)))
                Found(member, hasFraction ? 2UL : 3UL);
        }
        else if (token == JsonTokenType.String && kinds.HasFlag(Kinds.Names))
        {
            // Flags are a list of names.
            foreach (var part in text.Split(", "u8))
            {
                if (Hash(text[part]) is var name && _names.Contains(name))
                    Found(member, name);
            }
        }
    }

    private void Found(ulong member, ulong kind)
    {
        if (Fingerprint.Append(member, kind) is var value && !_used.Contains(value))
            _found.Add(value);
    }
}
