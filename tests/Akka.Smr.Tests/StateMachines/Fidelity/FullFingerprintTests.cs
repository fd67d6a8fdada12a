using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.Tests.Serialization;
using Newtonsoft.Json;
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
    public void Stored_result_never_changes() => Assert.Equal(
        (1209581348u, 1917224592u), Of(new Stock { Items = [1, 2], ByName = new() { ["a"] = 3 }, Other = Hidden.Marked(4) }));

    [Fact]
    public void Larger_state_is_hashed_less_often_even_if_decisions_skip_numbers()
    {
        var state = new Stock { Items = [.. new int[3000]] };

        var hashed = Enumerable.Range(1, 8).Select(static decision => 3 * decision)
            .Where(sequence => FullFingerprint.Of(state, typeof(Stock), FullFingerprint.BudgetAt(sequence, 3, bytes: 0)) != default);

        Assert.Equal([9, 18, 24], hashed);
    }

    private static (uint Shape, uint Value) Of(Stock state) => FullFingerprint.Of(state, typeof(Stock));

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
