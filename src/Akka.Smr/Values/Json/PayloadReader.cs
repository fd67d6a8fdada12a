using System.Collections;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json;

/// <summary>A JSON reader that counts the items of each array, and reports a set that has received fewer.</summary>
internal sealed class PayloadReader : JsonTextReader
{
    // Hostile messages can have names of any length.
    private const int MaxPathCharacters = 200;

    private readonly PayloadReader? _outer = Current;
    private readonly PayloadSession _session = PayloadSession.Current;
    private readonly string _json;

    // The open arrays, by depth. Entries of other depths are meaningless.
    private (int Items, IEnumerable? Set, string? Mark)[] _arrays = new (int, IEnumerable?, string?)[8];

    public PayloadReader(string json)
        : base(new StringReader(json))
    {
        (DateParseHandling, MaxDepth, ArrayPool) = (DateParseHandling.None, UserJson.MaxNestingDepth, PooledCharacters.Instance);
        (_session.Reader, _json) = (this, json);
    }

    /// <summary>The innermost reader of the current thread that is not disposed yet.</summary>
    public static PayloadReader? Current => PayloadSession.Current.Reader;

    /// <summary>The comparer's mark of the array that has just started or ended; null if it has none.</summary>
    public string? ComparerMark => TokenType is JsonToken.StartArray or JsonToken.EndArray ? _arrays[Depth].Mark : null;

    /// <summary>The reason why a stored comparer was not applied; null if all were.</summary>
    public string? LostComparer { get; set; }

    /// <summary>True if the JSON is stored state, and not a message.</summary>
    public bool IsState { get; init; }

    /// <summary>The current path, for an error message.</summary>
    public string MemberPath => string.Concat(Path.Replace(".$values", "", StringComparison.Ordinal).Take(MaxPathCharacters));

    /// <summary>The JSON after the current token; empty if it is on a later line than the first, which no writer produces.</summary>
    public ReadOnlySpan<char> Rest => LineNumber == 1 ? _json.AsSpan(LinePosition) : default;

    /// <summary>The collections that <see cref="OwnersComparers"/> has replaced, so that a shared one stays shared.</summary>
    public Dictionary<object, object> Replaced => field ??= new(ReferenceEqualityComparer.Instance);

    /// <summary>The comparer for the next collection, unless that has a mark.</summary>
    public object? InterimComparer { get; set; }

    /// <summary>Names the set that receives the items of the array that has just started.</summary>
    public void Fill(IEnumerable set)
    {
        // Otherwise the set is read from tokens that a converter has buffered.
        if (TokenType == JsonToken.StartArray)
            _arrays[Depth].Set = set;
    }

    // Json.NET skips the value of a handled exception within its catch block. Throwing there would keep the stack short.
    public override bool Read() => _session.DeferredFailure is not { } failure ? Counted(base.Read())
        : RuntimeHelpers.TryEnsureSufficientExecutionStack() ? throw failure
        : false;

    public override bool? ReadAsBoolean() => Counted(base.ReadAsBoolean());

    public override byte[]? ReadAsBytes() => Counted(base.ReadAsBytes());

    public override DateTime? ReadAsDateTime() => Counted(base.ReadAsDateTime());

    public override DateTimeOffset? ReadAsDateTimeOffset() => Counted(base.ReadAsDateTimeOffset());

    public override decimal? ReadAsDecimal() => Counted(base.ReadAsDecimal());

    public override double? ReadAsDouble() => Counted(base.ReadAsDouble());

    public override int? ReadAsInt32() => Counted(base.ReadAsInt32());

    public override string? ReadAsString() => Counted(base.ReadAsString());

    protected override void Dispose(bool disposing)
    {
        _session.Reader = _outer;
        base.Dispose(disposing);
    }

    private T Counted<T>(T result)
    {
        if (TokenType is JsonToken.PropertyName or JsonToken.EndObject or JsonToken.Comment or JsonToken.None)
            return result;
        var depth = Depth;
        if (depth >= _arrays.Length)
            Array.Resize(ref _arrays, 2 * depth);
        if (TokenType == JsonToken.EndArray)
        {
            if (_arrays[depth] is (var items, { } set, _))
                LossyConversions.CheckCount(items, set);
            return result;
        }

        if (depth > 0)
            _arrays[depth - 1].Items++;
        _arrays[depth] = default;
        if (TokenType != JsonToken.StartArray || ComparerMarks.At(Rest) is not [_, ..] mark)
            return result;
        if (PayloadSession.Rules.IgnoresComparers)
            LostComparer ??= $"\"{MemberPath}\" keeps it once all members and all listed nodes of a standby run version 1.2.0.";
        else
            _arrays[depth].Mark = mark;
        return result;
    }
}
