using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

[Hazard(91)]
public sealed class StateCopyTests
{
    private static readonly Dictionary<string, Func<Cell[], IEnumerable<Cell>>> Containers = new()
    {
        ["array"] = cells => cells,
        ["list"] = cells => cells.ToList(),
        ["linked list"] = cells => new LinkedList<Cell>(cells),
        ["immutable array"] = cells => cells.ToImmutableArray(),
        ["immutable list"] = cells => cells.ToImmutableList(),
        ["immutable queue"] = cells => ImmutableQueue.Create(cells),
        ["builder"] = cells => cells.ToImmutableList().ToBuilder(),
        ["set"] = cells => cells.ToHashSet(),
        ["immutable set"] = cells => cells.ToImmutableHashSet(),
        ["frozen set"] = cells => cells.ToFrozenSet(),
    };

    public static TheoryData<string> ContainerNames => [.. Containers.Keys];

    [Fact]
    public void Value_of_an_enum_like_class_keeps_its_identity_unless_it_is_the_whole_state()
    {
        Assert.Same(Stage.Draft, Assert.IsType<List<Stage>>(StateCopy.Of(new List<Stage> { Stage.Draft }))[0]);
        Assert.NotSame(Stage.Draft, StateCopy.Of(Stage.Draft));
    }

    [Fact]
    public void Object_that_is_referenced_twice_is_copied_once_in_a_graph_of_any_size()
    {
        for (var count = 40; count > 0; count--)
        {
            int[][] items = [.. Enumerable.Range(0, count).Select(number => new[] { number })];

            var copy = Assert.IsType<int[][]>(StateCopy.Of(items.Concat(items).ToArray()));

            Assert.All(items, (item, place) => Assert.NotSame(item, copy[place]));
            Assert.All(items, (_, place) => Assert.Same(copy[place], copy[count + place]));
            Assert.Equal(items, copy[..count]);
        }
    }

    [Fact]
    public void Immutable_graph_is_returned_as_it_is()
    {
        object[] states =
        [
            "text", 5L, new Invoice("ada", [new Line("tea", 1)], ImmutableDictionary<string, decimal>.Empty.Add("tea", 2), null),
            new Box<IReadOnlyList<Payment>>(ImmutableList.Create<Payment>(new CardPayment(1, "x"))),
            new Box<ImmutableArray<Box<object>>>([new Box<object>(new Line("tea", 1))]),
            new Box<ImmutableDictionary<int, Box<object>>>(ImmutableDictionary<int, Box<object>>.Empty.Add(1, new("x"))),
            new Box<object>((ActorRefs.Nobody, typeof(int), StringComparer.Ordinal, (Func<int>)(() => 1)).ToTuple()),
        ];
        Assert.All(states, state => Assert.Same(state, StateCopy.Of(state)));
    }

    [Fact]
    public void State_that_its_types_prove_immutable_is_returned_without_allocating()
    {
        var state = new Box<ImmutableList<Line>>([.. Enumerable.Range(0, 1000).Select(i => new Line("tea", i))]);
        StateCopy.Of(state);

        var before = GC.GetAllocatedBytesForCurrentThread();
        StateCopy.Of(state);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void Copy_of_a_large_list_allocates_little_more_than_its_clones()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var state = new List<Cell>(10_000);
        while (state.Count < state.Capacity)
            state.Add(new Cell());
        var size = GC.GetAllocatedBytesForCurrentThread() - before;

        // The first copy fills the pools, and another test may empty them at any time.
        var least = Enumerable.Range(0, 10).Min(_ =>
        {
            var start = GC.GetAllocatedBytesForCurrentThread();
            StateCopy.Of(state);
            return GC.GetAllocatedBytesForCurrentThread() - start;
        });

        Assert.InRange(least, size / 2, size * 11 / 10);
    }

    [Fact]
    public void Private_fields_are_copied_and_immutable_parts_are_shared()
    {
        var original = new Box<(Basket Basket, Line Line)>((new Basket().With("tea"), new Line("tea", 1)));

        var copy = Copy(original);
        copy.Value.Basket.With("milk");

        Assert.Equal(["tea"], original.Value.Basket.Lines);
        Assert.Equal(["tea", "milk"], copy.Value.Basket.Lines);
        Assert.Same(original.Value.Line, copy.Value.Line);
    }

    [Theory]
    [MemberData(nameof(ContainerNames))]
    public void Mutable_items_are_copied_and_the_collection_finds_them(string container)
    {
        var cells = Enumerable.Range(0, 30).Select(i => new Cell { Number = i }).ToArray();
        var original = Containers[container](cells);

        var copy = Copy(new Box<IEnumerable<Cell>>(original)).Value;

        Assert.Equal(Enumerable.Range(0, 30), copy.Select(cell => cell.Number).Order());
        Assert.Empty(copy.Intersect(cells));
        Assert.True(copy.All(cell => copy.Contains(cell)));
        Assert.True(cells.All(cell => original.Contains(cell)));
    }

    [Fact]
    public void Dictionaries_keep_their_comparers_and_find_keys_that_are_hashed_by_identity()
    {
        var names = Copy(new Dictionary<string, int[]>(StringComparer.OrdinalIgnoreCase) { ["Tea"] = [1] });
        Assert.Equal([1], names["TEA"]);

        var cells = Enumerable.Range(0, 30).ToDictionary(i => new Cell { Number = i });
        IReadOnlyDictionary<Cell, int>[] originals =
            [cells, cells.ToImmutableDictionary(), cells.ToFrozenDictionary(), new ConcurrentDictionary<Cell, int>(cells)];
        foreach (var copy in originals.Select(Copy))
        {
            Assert.Empty(copy.Keys.Intersect(cells.Keys));
            Assert.Equal(Enumerable.Range(0, 30), copy.Keys.Select(key => copy[key]).Order());
        }
    }

    [Fact]
    public void Arrays_inside_an_immutable_collection_and_of_several_dimensions_are_copied()
    {
        var lists = ImmutableList.Create<int[]>([1], [2]);
        var grid = new[,] { { new Cell(), new Cell() }, { new Cell(), new Cell() } };

        Copy(lists)[1][0] = 7;
        Copy(grid)[1, 1].Number = 7;

        Assert.Equal((2, 0), (lists[1][0], grid[1, 1].Number));
    }

    [Fact]
    public void Library_objects_work_after_the_copy()
    {
        var tree = JObject.Parse("""{ "a": [1] }""");
        var message = new Google.Protobuf.WellKnownTypes.Struct { Fields = { ["a"] = new() { NumberValue = 1 } } };

        ((JArray)Copy(tree)["a"]!).Add(2);
        Copy(message).Fields["a"].NumberValue = 2;

        Assert.Single(tree["a"]!);
        Assert.Equal(1, message.Fields["a"].NumberValue);
        Assert.Equal(message, Copy(message));
    }

    [Fact]
    public void Cycles_and_long_chains_are_copied_compared_and_fingerprinted()
    {
        var ring = new Cell { Next = new Cell() };
        ring.Next.Next = ring;
        var copy = Copy(ring);
        Assert.NotSame(ring, copy);
        Assert.Same(copy, copy.Next!.Next);

        foreach (var original in new[] { ring, Cell.Chain(100_000) })
        {
            copy = Copy(original);
            Assert.Null(StateComparison.FirstLoss(original, copy));
            Assert.Equal(Fingerprint.Of(original), Fingerprint.Of(copy));
        }
    }

    private static T Copy<T>(T original) => (T)StateCopy.Of(original)!;

    private sealed class Stage
    {
        private Stage(string name) => Name = name;

        public static Stage Draft { get; } = new("draft");

        public string Name { get; private set; }
    }
}
