using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using Akka.Actor;

namespace Akka.Smr.Tests.Serialization;

public enum Colour : long
{
    None = 0,
    Red = long.MaxValue,
}

public readonly record struct Place(int Row, string Hall);

public sealed record Line(string Item, decimal Price, IReadOnlyList<int> Sizes);

public sealed record Order(Guid Id, Place At, IReadOnlyList<Line> Lines, object? Note = null, Colour? Colour = null);

public sealed record Loaded(
    string Name, IEnumerable<int> Numbers, IReadOnlyDictionary<Place, Line> ByPlace, IDictionary<string, object?> Extras);

/// <summary>
/// A class written without regard to serializers. Some members are set only by the constructor, and others have initial values.
/// </summary>
public sealed class Cart
{
#pragma warning disable CA1051 // User code has public fields.
    public readonly int Limit;
#pragma warning restore CA1051

    public Cart()
        : this(0, [])
    {
    }

    public Cart(int limit, IEnumerable<string> items)
    {
        Limit = limit;
        Items.AddRange(items);
    }

    public List<string> Items { get; } = [];

    public string? Label { get; set; } = "none";

    public int Copies { get; init; } = 1;

    public int Count => throw new InvalidOperationException("What is computed is nobody's to write.");
}

/// <summary>Samples of the kinds of objects that users send, store and receive.</summary>
public static class PayloadSamples
{
    private static readonly DateTime Noon = new DateTime(2024, 5, 1, 12, 0, 0).AddTicks(7);

    /// <summary>Samples that are compared by value.</summary>
    public static IReadOnlyList<object> Values { get; } =
    [
        "text", "", "2024-05-01T12:00:00Z", "$type", "ümläut \u2028 \0", 'x', true, false,
        1, -1, int.MinValue, 2L, long.MinValue, 3u, ulong.MaxValue, (byte)4, (sbyte)-4, (short)5, (ushort)6,
        1.5, -0.0, double.NaN, double.NegativeInfinity, double.Epsilon, 1e300, 0.1f, float.MaxValue, (Half)0.1, 1.10m, 0.00m,
        decimal.MaxValue,
        Int128.MinValue, UInt128.MaxValue, BigInteger.Pow(7, 100),
        new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), Guid.Empty, DayOfWeek.Friday, Colour.Red, (DayOfWeek)77,
        Noon, DateTime.SpecifyKind(Noon, DateTimeKind.Utc), DateTime.MinValue, DateTime.MaxValue,
        new DateTimeOffset(Noon, TimeSpan.FromHours(5.5)), DateTimeOffset.MaxValue, new DateOnly(2024, 2, 29), new TimeOnly(1, 2, 3, 4, 5),
        TimeSpan.MinValue,
        new Uri("akka://bank/a?b#c"), new Version(1, 2, 3), new Place(3, "left"), (1, "two", 3.0m), Tuple.Create(4, (object)5L),
        new KeyValuePair<Place, int>(new Place(1, "x"), 2), new Address("akka.tcp", "bank", "10.0.0.1", 4051),
    ];

    /// <summary>Samples that are compared by their items, and by order if they have one.</summary>
    public static IReadOnlyList<object> Collections { get; } =
    [
        new byte[] { 1, 2 }, new[] { 1, 2 }, new object?[] { 1, 2L, "x", null, Guid.Empty, new Place(1, "x"), new[] { 1m } },
        new int?[] { 1, null }, new[,] { { 1, 2 }, { 3, 4 } },
        new List<Place> { new(1, "a") }, new LinkedList<int>([1, 2]), new Queue<int>([1, 2]), new Stack<int>([1, 2, 3]),
        new ConcurrentStack<int>([1, 2, 3]),
        new HashSet<Guid> { Guid.Empty }, new SortedSet<string> { "b", "a" }, new ReadOnlyCollection<int>([1, 2]),
        new ConcurrentQueue<int>([1, 2]),
        new Dictionary<string, int> { ["$type"] = 1, ["$ref"] = 2, ["2024-05-01T12:00:00Z"] = 3 },
        new Dictionary<Place, decimal> { [new Place(1, "a")] = 1.0m },
        new Dictionary<(int, DateTimeOffset), Line> { [(1, default)] = new Line("x", 2.50m, null!) },
        new Dictionary<DayOfWeek, List<int>> { [DayOfWeek.Friday] = [1] },
        new Dictionary<object, object?> { [1L] = 2L, ["1"] = null, [Guid.Empty] = new List<object> { 1.0m } },
        new SortedDictionary<double, string> { [0.5] = "half" }, new ConcurrentDictionary<int, int> { [1] = 2 },
        new SortedList<int, int> { [1] = 2 },
        new ReadOnlyDictionary<int, int>(new Dictionary<int, int> { [1] = 2 }),
        ImmutableArray.Create(1, 2), ImmutableList.Create("a", "b"), ImmutableHashSet.Create(1), ImmutableSortedSet.Create(2, 1),
        ImmutableQueue.Create(1, 2), ImmutableStack.Create(1, 2, 3),
        ImmutableDictionary<Place, int>.Empty.Add(new Place(1, "a"), 2),
        ImmutableSortedDictionary<int, string>.Empty.Add(2, "b").Add(1, "a"),
        new Dictionary<int, string> { [1] = "a" }.ToFrozenDictionary(), new[] { 1 }.ToFrozenSet(),
    ];
}
