using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Canonical;

/// <summary>
/// Sorts the items of hash-ordered collections by their JSON, because the hash of a string differs between processes. Json.NET has no hook
/// for the order of items, so each collection is sorted in the output, right after it is written. An instance covers one output.
/// <see cref="Dictionary{TKey, TValue}"/> and <see cref="HashSet{T}"/> keep their order, which depends only on the operations on them.
/// </summary>
internal sealed class CanonicalOrder : IDisposable
{
    private static readonly HashSet<Type> HashOrdered =
    [
        typeof(ImmutableDictionary<,>), typeof(ImmutableDictionary<,>.Builder), typeof(ImmutableHashSet<>),
        typeof(ImmutableHashSet<>.Builder), typeof(FrozenDictionary<,>), typeof(FrozenSet<>), typeof(ConcurrentDictionary<,>),
        typeof(ConcurrentBag<>), typeof(Hashtable),
    ];

    private readonly CanonicalOrder? _outer = PayloadSession.Current.Order;
    private readonly StringBuilder _output;
    private Stack<int>? _starts;

    private CanonicalOrder(StringBuilder output) => _output = output;

    /// <summary>True if a collection was left unsorted, because reference ids are numbered in the order of writing.</summary>
    public bool HasSkippedReferences { get; private set; }

    /// <summary>Sorts the collections that this thread writes to the output until the result is disposed. Null if not compared.</summary>
    public static CanonicalOrder? Begin(StringBuilder output) =>
        PayloadSession.Rules.IsCompared ? PayloadSession.Current.Order = new CanonicalOrder(output) : null;

    /// <summary>Adds callbacks to the contract of a hash-ordered collection. Json.NET then refuses to read with that contract.</summary>
    public static void Apply(JsonContract contract)
    {
        if (contract is not (JsonArrayContract or JsonDictionaryContract) || !IsHashOrdered(contract.UnderlyingType))
            return;
        var isArray = contract is JsonArrayContract;
        contract.OnSerializingCallbacks.Add(static (_, _) => PayloadSession.Current.Order?.OnStart());
        contract.OnSerializedCallbacks.Add((_, _) => PayloadSession.Current.Order?.OnEnd(isArray));
    }

    public void Dispose() => PayloadSession.Current.Order = _outer;

    /// <summary>True if the order of a collection's items depends on their hash codes.</summary>
    public static bool IsHashOrdered(Type? type) =>
        type is not null
        && (HashOrdered.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type) || IsHashOrdered(type.BaseType));

    private void OnStart() => (_starts ??= []).Push(_output.Length);

    private void OnEnd(bool isArray)
    {
        var start = _starts!.Pop();
        var written = _output.ToString(start, _output.Length - start);

        // A separator may precede the collection. Nothing was written if a converter has used another writer.
        var open = written.AsSpan().IndexOfAny('[', '{');
        if (open < 0)
            return;
        if (written.Contains("\"$id\":", StringComparison.Ordinal) || written.Contains("\"$ref\":", StringComparison.Ordinal))
        {
            HasSkippedReferences = true;
            return;
        }

        _output.Length = start + open;
        _output.Append(Sort(written[open..], isArray));
    }

    /// <summary>Sorts an array or a dictionary. A type name stays first, and an array with a type name is the last member.</summary>
    private static string Sort(string json, bool isArray)
    {
        const string Values = "\"$values\":";
        var items = Split(json);
        var comparerMark = ComparerMarks.At(items[0]);
        items[0] = items[0][comparerMark.Length..];
        if (isArray && json[0] == '{')
        {
            items[^1] = Values + Sort(items[^1][Values.Length..], isArray);
        }
        else if (isArray && json.Contains((char)ComparisonForm.UnsetMark, StringComparison.Ordinal))
        {
            // An added member that is unset must not change the order.
            items = [.. items.OrderBy(
                static item => Encoding.UTF8.GetString(ComparisonForm.OfJson(Encoding.UTF8.GetBytes(item)).Span), StringComparer.Ordinal)];
        }
        else
        {
            var first = !isArray && items[0].StartsWith("\"$type\":", StringComparison.Ordinal) ? 1 : 0;
            items.Sort(first, items.Count - first, StringComparer.Ordinal);
        }

        return $"{json[0]}{comparerMark}{string.Join(',', items)}{json[^1]}";
    }

    /// <summary>Returns the items of an array or the members of an object. An empty one gives a single empty string.</summary>
    private static List<string> Split(string json)
    {
        List<string> items = [];
        var (start, depth, isInString) = (1, 0, false);
        for (var i = 1; i < json.Length - 1; i++)
        {
            switch (json[i])
            {
                case '\\':
                    i++;
                    break;
                case '"':
                    isInString = !isInString;
                    break;
                case '[' or '{' when !isInString:
                    depth++;
                    break;
                case ']' or '}' when !isInString:
                    depth--;
                    break;
                case ',' when !isInString && depth == 0:
                    items.Add(json[start..i]);
                    start = i + 1;
                    break;
            }
        }

        items.Add(json[start..^1]);
        return items;
    }
}
