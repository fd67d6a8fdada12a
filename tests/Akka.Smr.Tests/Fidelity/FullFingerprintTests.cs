using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Akka.Actor;
using Akka.Smr.Tests.Serialization;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests the hash of the content that a fingerprint only samples.</summary>
[Trait("Category", "Slow")]
public sealed class FullFingerprintTests : ChangedTypesTest
{
    private static readonly Func<int, Stock>[] States =
    [
        static value => new Stock { Items = [0, value, .. new int[100]] },
        static value => new Stock { ByName = Enumerable.Range(0, 100).ToDictionary(static key => $"{key}", _ => value) },
        static value => new Stock { Note = $"{new string('a', 100)}{value}{new string('a', 100)}" },
        static value => new Stock { Other = new Hidden { Wrapped = value } },
        static value => new Stock { Other = Hidden.Marked(value) },
        static value => Holding(new JsonObject { ["a"] = new JsonArray(value, 3 - value), ["b"] = Guid.Empty, ["c"] = 0.1f, ["d"] = null }),
        static value => Holding(JsonElement.Parse($$"""{ "a": [{{value}}.50, true, null, 1e300] }""")),
        static value => Holding(new JObject { ["a"] = new JArray(value, 0.1m, 0.1f, Guid.Empty), ["b"] = "2020-01-01T00:00:00.10+02:00" }),
        static value => Holding(JsonDocument.Parse($"[{value}]")),
        static value => Holding(new Uri($"urn:order:{value}")),
        static value => Holding(new XElement("a", new XAttribute("b", value))),
        static value => Holding(new Version(1, value)),
        static value => Holding(new System.Numerics.Vector2(0.1f, value)),
        static value => Holding(new System.Runtime.CompilerServices.StrongBox<int>(value)),
        static value => Holding(new EnumerationOptions { BufferSize = value }),
        static value => Holding(ActorPath.Parse($"akka://a/user/{value}")),
        static value => new Stock { ByName = new(value == 1 ? StringComparer.OrdinalIgnoreCase : null) { ["a"] = 1 } },
    ];

    [Fact]
    public void Difference_outside_the_sample_changes_the_value() => Assert.All(States, state =>
    {
        Assert.Equal(Fingerprint.Of(state(1), typeof(Stock)), Fingerprint.Of(state(2)));
        Assert.Equal(Of(state(1)).Shape, Of(state(2)).Shape);
        Assert.NotEqual(Of(state(1)).Value, Of(state(2)).Value);
        Assert.True(OutlinesDiffer(state(1), state(2)));
    });

    [Fact]
    public void Deserialized_copy_has_the_same_result()
    {
        var cyclic = new Stock();
        cyclic.Other = cyclic;
        Stock[] states = [cyclic, .. States.Select(static state => state(1))];

        Assert.All(states, state => Assert.Equal(Of(state), Of(Load<Stock>(Save(state, 4)))));
        Assert.All(states, state => Assert.False(OutlinesDiffer(state, Load<Stock>(Save(state, 4)))));
        Assert.All(
            PayloadSamples.Collections,
            value => Assert.False(OutlinesDiffer(new() { Other = value }, new() { Other = Read(Write(value, 4)) })));
        Assert.All(
            PayloadSamples.Collections, value => Assert.Equal(Of(new() { Other = value }), Of(new() { Other = Read(Write(value, 4)) })));
    }

    [Fact]
    public void Text_of_a_string_builder_changes_the_value() =>
        Assert.NotEqual(Of(Holding(new StringBuilder("a"))), Of(Holding(new StringBuilder("b"))));

    [Fact]
    public void Order_of_keys_and_notation_of_numbers_do_not_change_the_result()
    {
        var pairs = Enumerable.Range(0, 100).Select(static key => KeyValuePair.Create($"{key}", key));

        Assert.Equal(Of(Holding(pairs.ToDictionary())), Of(Holding(pairs.Reverse().ToDictionary())));
        Assert.Equal(Of(Holding(JsonNode.Parse("""{"a":1,"b":20}"""))), Of(Holding(JsonNode.Parse("""{"b":2e1,"a":1.0}"""))));
    }

    [Fact]
    public void Filling_a_stored_cache_does_not_change_the_result()
    {
        var read = new StoredCaches(3);

        Assert.Equal((6, 9, true), (read.Twice, read.Square(), read.IsFilled()));
        Assert.Equal(Of(Holding(new StoredCaches(3))), Of(Holding(read)));
    }

    [Fact]
    public void Stored_result_never_changes() => Assert.Equal(
        (1287589517u, 2683969246u), Of(new Stock { Items = [1, 2], ByName = new() { ["a"] = 3 }, Other = Hidden.Marked(4) }));

    [Fact]
    public void Actor_ref_is_hashed_by_its_path_whether_or_not_the_actor_exists()
    {
        var (provider, actor) = (((ExtendedActorSystem)Sys).Provider, Sys.ActorOf(Props.Empty, "one"));

        Assert.Equal(Of(Holding(actor)), Of(Holding(provider.ResolveActorRef($"{actor.Path}#{actor.Path.Uid ^ 1}"))));
        Assert.NotEqual(Of(Holding(actor)).Value, Of(Holding(provider.ResolveActorRef(actor.Path.Parent / "two"))).Value);
    }

    [Fact]
    public void Changed_immutable_collection_is_hashed_like_its_items_without_visiting_them_all()
    {
        var numbers = Enumerable.Range(0, 20_000).Select(static number => (long)number).ToList();
        var pairs = numbers.ToDictionary(static number => number, static number => new Line(number));

        // This key has the hash code of 1.
        const long Colliding = 1L << 32;
        Check(pairs.Values.ToImmutableList(), static list => list.Insert(7000, new Line(-1)), typeof(IReadOnlyList<Line>));
        Check(numbers.ToImmutableHashSet(), static set => set.Add(Colliding), typeof(IEnumerable<long>));
        Check(numbers.ToImmutableSortedSet(), static set => set.Remove(5), typeof(IEnumerable<long>));
        Check(pairs.ToImmutableDictionary(), static all => all.Add(Colliding, new Line(1)), typeof(IDictionary<long, Line>));
        Check(pairs.ToImmutableSortedDictionary(), static all => all.SetItem(9, new Line(1)), typeof(IDictionary<long, Line>));

        static void Check<T>(T before, Func<T, T> change, Type declared)
            where T : System.Collections.IEnumerable
        {
            var (hasher, after) = (NewHasher(), change(before));
            Assert.NotEqual(hasher.Of(before, declared), hasher.Of(after, declared));
            Assert.InRange(hasher.Work, 1, 5000);
            AssertSameAsUncached(hasher, after, new Queue<object>(after.Cast<object>()), declared);
        }
    }

    [Fact]
    public void Cached_hashes_hide_no_change_in_place()
    {
        var (hasher, random, inner) = (NewHasher(), new Random(1), new Stock());
        List<object> list = [.. Enumerable.Range(0, 2000).Select(static number => new Line(number))];
        list.Insert(1000, new Holder<Stock>(inner));
        var prices = Enumerable.Range(0, 2000).ToDictionary(static number => $"{number}", static number => (decimal)number);
        var state = Tuple.Create(list, list.ToImmutableList(), prices);
        for (var i = 0; i < 30; i++)
        {
            inner.Items.Add(i);
            prices[$"{random.Next(prices.Count)}"]++;
            list.RemoveAt(random.Next(list.Count));
            list.Insert(random.Next(list.Count), i == 5 ? DayOfWeek.Friday : new Line(i));

            AssertSameAsUncached(hasher, state, state, state.GetType());
        }
    }

    [Fact]
    public void Graph_with_exponentially_many_paths_is_hashed()
    {
        Assert.All(new[] { Doubled, Dense }, graph =>
        {
            Assert.Equal(Of(graph(1)), Of(graph(1)));
            Assert.Equal(Of(graph(1)).Shape, Of(graph(2)).Shape);
            Assert.NotEqual(Of(graph(1)).Value, Of(graph(2)).Value);
            Assert.True(OutlinesDiffer(graph(1), graph(2)));
        });

        static Stock Doubled(int value) =>
            new() { Other = Enumerable.Range(0, 60).Aggregate((object)value, static (half, _) => new[] { half, half }) };

        static Stock Dense(int value)
        {
            var all = Enumerable.Range(0, 20).Select(number => new Stock { Items = [number == 19 ? value : 0] }).ToList();
            all.ForEach(one => one.Other = all.ToArray());
            return all[0];
        }
    }

    [Fact]
    public void Items_are_compared_although_their_type_has_changed()
    {
        var logged = HasherOf<Holder<Line[]>>().Of(new Holder<Line[]>([new Line(5, DayOfWeek.Monday)]));

        Assert.False(Differs(new WiderLine(5, DayOfWeek.Monday)));
        Assert.False(Differs(new WiderLine(5, DayOfWeek.Monday, IsActive: false)));
        Assert.False(Differs(new NarrowerLine(DayOfWeek.Monday)));
        Assert.True(Differs(new WiderLine(6, DayOfWeek.Monday)));
        Assert.True(Differs(new WiderLine(5, DayOfWeek.Friday)));

        bool Differs<T>(T line) => HasherOf<Holder<T[]>>().Differs(logged, new Holder<T[]>([line]), out _);
    }

    [Fact]
    public void Other_subtype_with_the_same_values_is_a_difference() =>
        Assert.True(HasherOf<object>().Differs(HasherOf<object>().Of(new Holder<int>(1)), new StoredCaches(1), out _));

    [Fact]
    public void Change_of_a_copy_is_found_outside_the_sample() =>
        Assert.All(States, state =>
        {
            Assert.False(HasherOf<Stock>().IsChanged(StateCopy.Of(state(1)), state(1)));
            Assert.True(HasherOf<Stock>().IsChanged(state(2), state(1)));
        });

    private static FullFingerprint NewHasher() => new(json: null, isLossless: true);

    private static void AssertSameAsUncached(FullFingerprint hasher, object state, object equivalent, Type declared)
    {
        var uncached = NewHasher();
        Assert.Equal(uncached.Of(equivalent, declared), hasher.Of(state, declared));
        Assert.NotEqual(StateMatch.Different, hasher.Compare(uncached.Outline().Bytes, state));
    }

    private bool OutlinesDiffer(Stock one, Stock other) =>
        HasherOf<Stock>().Differs(HasherOf<Stock>().Of(one) with { Full = (1, 1) }, other, out _);

    private StateHasher HasherOf<T>() => new(typeof(T), Sys.Serialization, new LossPolicy());

    private (uint Shape, uint Value) Of(Stock state) => HasherOf<Stock>().Of(state).Full;

    private static Stock Holding<T>(T value) => new() { Other = new Holder<T>(value) };

    private sealed record Holder<T>(T Value);

    private sealed record Line(long Cents, DayOfWeek Day = default);

    private sealed record WiderLine(decimal Price, DayOfWeek Day, bool IsActive = true, string? Note = null);

    [DroppedMember("Cents")]
    private sealed record NarrowerLine(DayOfWeek Day);

    private sealed record StoredCaches(int Value)
    {
        [JsonProperty]
        private int? _twice;
        [JsonProperty]
        private int? _square;

        public int Twice => _twice ??= 2 * Value;

        public int Square() => _square ??= Value * Value;

        public bool IsFilled() => _twice.HasValue;
    }

    private sealed class Stock
    {
        public List<int> Items { get; init; } = [];

        public Dictionary<string, int> ByName { get; init; } = [];

        public string? Note { get; init; }

        public object? Other { get; set; }
    }

    private sealed class Hidden
    {
        [JsonProperty]
        private int _marked;
        private int? _cache;

        public int Wrapped { get => field + 1; init => field = value - 1; }

        public int Cached => _cache ??= _marked;

        public static Hidden Marked(int value) => new() { _marked = value, _cache = value };
    }
}
