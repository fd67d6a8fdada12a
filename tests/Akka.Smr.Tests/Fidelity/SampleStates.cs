using System.Collections;
using System.Collections.Immutable;
using System.Runtime.Serialization;
using Newtonsoft.Json;

namespace Akka.Smr.Tests.Fidelity;

internal sealed record Box<T>(T Value);

internal sealed record Line(string Article, int Count);

internal record Payment(decimal Amount);

internal sealed record CardPayment(decimal Amount, string Card) : Payment(Amount);

/// <summary>A mutable object that is compared by reference.</summary>
internal sealed class Cell
{
    public int Number { get; set; }

    public Cell? Next { get; set; }

    public static Cell Chain(int length) =>
        Enumerable.Range(0, length).Aggregate(default(Cell), (next, i) => new Cell { Number = i, Next = next })!;
}

/// <summary>Keeps its content in a private field, which JSON does not store.</summary>
internal sealed class Basket
{
    private readonly List<string> _lines = [];

    public IReadOnlyList<string> Lines => _lines;

    public Basket With(string line)
    {
        _lines.Add(line);
        return this;
    }
}

/// <summary>Has a cache that a getter fills on first use.</summary>
internal sealed class Memoized(int[] numbers)
{
    private int? _sum;

    public int[] Numbers { get; } = numbers;

    public int Sum => _sum ??= Numbers.Sum();

    public Memoized Used() => Sum > 0 ? this : throw new InvalidOperationException();
}

/// <summary>Has caches that only their attributes identify.</summary>
internal sealed class Marked
{
    [Transient]
    private int _lookups;

    [JsonIgnore]
    public int Hits { get; set; }

    [IgnoreDataMember]
    public int Misses { get; set; }

    public Marked Used()
    {
        Hits = Misses = ++_lookups;
        return this;
    }
}

internal sealed class Tags : List<string>
{
    public string? Owner { get; set; }
}

internal sealed class Endless : IEnumerable<int>
{
    public IEnumerator<int> GetEnumerator()
    {
        while (true)
            yield return 1;
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

internal sealed record Invoice(string Customer, ImmutableList<Line> Lines, ImmutableDictionary<string, decimal> Prices, DayOfWeek? Day);
