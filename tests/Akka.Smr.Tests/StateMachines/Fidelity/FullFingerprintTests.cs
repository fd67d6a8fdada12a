using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.Tests.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.StateMachines.Fidelity;

/// <summary>Tests the hash of the content that a fingerprint only samples.</summary>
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
    ];

    [Fact]
    public void Difference_outside_the_sample_changes_the_value() => Assert.All(States, state =>
    {
        Assert.Equal(Fingerprint.Of(state(1), typeof(Stock), out var isSample), Fingerprint.Of(state(2)));
        Assert.True(isSample);
        Assert.Equal(Of(state(1)).Shape, Of(state(2)).Shape);
        Assert.NotEqual(Of(state(1)).Value, Of(state(2)).Value);
    });

    [Fact]
    public void Deserialized_copy_has_the_same_result()
    {
        var cyclic = new Stock();
        cyclic.Other = cyclic;
        Stock[] states = [cyclic, .. States.Select(static state => state(1))];

        Assert.All(states, state => Assert.Equal(Of(state), Of(Load<Stock>(Save(state, 4)))));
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
        (1209581348u, 1917224592u), Of(new Stock { Items = [1, 2], ByName = new() { ["a"] = 3 }, Other = Hidden.Marked(4) }));

    [Fact]
    public void Larger_state_is_hashed_less_often_even_if_decisions_skip_numbers()
    {
        var state = new Stock { Items = [.. new int[3000]] };

        var hashed = Enumerable.Range(1, 8).Select(static decision => 3 * decision)
            .Where(sequence => Of(state, FullFingerprint.BudgetAt(sequence, 3, bytes: 0)) != default);

        Assert.Equal([9, 18, 24], hashed);
    }

    [Fact]
    public void State_of_any_size_is_hashed_eventually()
    {
        var state = new Stock { Items = [.. new int[4_300_000]] };

        Assert.Equal(default, Of(state, FullFingerprint.BudgetAt(8192, 1, bytes: 0)));
        Assert.NotEqual(default, Of(state, FullFingerprint.BudgetAt(16_384, 1, bytes: 0)));
    }

    [Fact]
    public void Walk_ends_if_shared_references_multiply_the_size()
    {
        var doubled = Enumerable.Range(0, 60).Aggregate((object)new string('a', 1000), static (half, _) => new[] { half, half });

        Assert.Equal(default, Of(new Stock { Other = doubled }));
    }

    private (uint Shape, uint Value) Of(Stock state, long budget = long.MaxValue) =>
        FullFingerprint.Of(state, typeof(Stock), Sys.Serialization, budget);

    private static Stock Holding<T>(T value) => new() { Other = new Holder<T>(value) };

    private sealed record Holder<T>(T Value);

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
