using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Records which kinds of values the JSON of logged messages has had at each member: the name of an enum's member, a named instance or a
/// union's case, a subtype, a fraction, a number beyond <see cref="int"/>, or a null. Older code may be unable to read one, so a leader
/// asks its members about the first. It is not thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class UsedValues
{
    // The member names of a JSON document are data, so there can be any number. Further values cause no question.
    private const int MaxValues = 4096;

    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789-."u8);
    private static readonly JsonReaderOptions Options = new() { MaxDepth = 2 * UserJson.MaxNestingDepth };

    private readonly Dictionary<Type, Kinds> _kinds = [];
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
    }

    /// <summary>True if <see cref="FindNew"/> has found a value that no logged message has had since.</summary>
    public bool HasUnlogged => _asked.Count > 0;

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>Returns a hash of a message's new kinds of values, which is a multiple of four. It is zero if there are none.</summary>
    public ulong FindNew(Type type, ReadOnlySpan<byte> payload)
    {
        if (_used.Count + _asked.Count >= MaxValues || !UserPayload.HasAllMembers(payload))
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
        if (!UserPayload.HasAllMembers(payload))
            return;
        Scan(payload, Kinds.Names | Kinds.Numbers | Kinds.Nulls);
        foreach (var value in _found)
        {
            if (_asked.Remove(value))
                _used.Add(value);
        }
    }

    private static ulong Hash(ReadOnlySpan<byte> text) => PartsHash.Append(0, text);

    // A member may have subtypes in an assembly that is not searched.
    private static Kinds KindsOf(Type declared) => Nullable.GetUnderlyingType(declared) is { } value ? Kinds.Nulls | KindsOf(value)
        : Type.GetTypeCode(declared) is >= TypeCode.UInt32 and <= TypeCode.Decimal ? Kinds.Numbers
        : !declared.IsSealed && TypeModel.Of(declared).Kind == TypeKind.Composite ? Kinds.Names | Kinds.Numbers
        : Kinds.None;

    private static IEnumerable<Type> PartsOf(Type type) => TypeModel.Of(type) switch
    {
        { Kind: TypeKind.Collection } model => [model.Collection.ItemType],
        _ when KnownTypes.IsLibrary(type) => type.GenericTypeArguments,
        var model => model.Content.Select(static member => member.Type),
    };

    // F# lists the cases of a union as the constants of a nested class.
    private static IEnumerable<string> NamesOf(Type type) => type.IsEnum
        ? Enum.GetValues(type).Cast<Enum>().Select(EnumNames.StoredNameOf).OfType<string>()
        : NamedInstances.Of(type).Select(static one => one.Names[0])
            .Concat((type.GetNestedType("Tags")?.GetFields() ?? []).Select(static tag => tag.Name));

    private Kinds KindsIn(Type root)
    {
        var subtypes = new Subtypes([root]);
        var parts = TypeSearch.From(PartsOf(root), type => PartsOf(type).Concat(subtypes.Of(type))).ToList();
        var names = parts.Append(root).SelectMany(NamesOf).ToList();
        _names.UnionWith(names.Select(static name => Hash(Encoding.UTF8.GetBytes(name))));
        return parts.Aggregate(names is [] ? Kinds.None : Kinds.Names, static (all, part) => all | KindsOf(part));
    }

    /// <summary>Finds the values that are not in use yet.</summary>
    private void Scan(ReadOnlySpan<byte> payload, Kinds kinds)
    {
        _found.Clear();
        var reader = new Utf8JsonReader(UserPayload.JsonOf(payload), Options);
        var (root, member, isType) = (0UL, 0UL, false);
        try
        {
            // Marks follow the root.
            while (reader.Read() && (reader.CurrentDepth > 0 || reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray))
            {
                var text = reader.ValueSpan;
                if (reader.CurrentDepth == 0)
                {
                    // A root with a converter is an array of its type and its value.
                    isType = true;
                }
                else if (reader.TokenType == JsonTokenType.PropertyName)
                {
                    isType = text.SequenceEqual("$type"u8);
                    member = text is [(byte)'$', ..] ? member : Fingerprint.Append(root, Hash(text));
                }
                else if (isType && root == 0)
                {
                    (root, isType) = (Hash(text), false);
                }
                else
                {
                    Classify(reader.TokenType, text, isType ? root : member, isType, kinds);
                }
            }
        }
        catch (JsonException)
        {
            // Json.NET accepts more, such as NaN. The values before that place still count.
        }
    }

    private void Classify(JsonTokenType token, ReadOnlySpan<byte> text, ulong member, bool isType, Kinds kinds)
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
            // The name of a type has an assembly, and flags are a list of names.
            foreach (var part in text.Split(", "u8))
            {
                if (Hash(text[part]) is var name && (isType || _names.Contains(name)))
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
