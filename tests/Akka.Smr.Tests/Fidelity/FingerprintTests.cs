using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Values.Hashes;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

public sealed class FingerprintTests
{
    private static readonly Invoice Invoice = new(
        "ada", [new("tea", 1), new("milk", 2)], ImmutableDictionary<string, decimal>.Empty.Add("tea", 2.5m).Add("milk", 1),
        DayOfWeek.Friday);

    /// <summary>Fingerprints are stored in logs. These values come from a separate implementation of the documented algorithm.</summary>
    [Fact]
    public void Algorithm_never_changes()
    {
        Assert.Equal((3739509721u, 551781801u), Fingerprint.Of(Invoice));
        Assert.Equal(412208511u, Fingerprint.Of(new Box<int[]>([.. Enumerable.Range(0, 1000)])).Value);
        var id = new Guid(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2);
        Assert.Equal(
            2935613127u, Fingerprint.Of((1.5, -1, true, id, new DateTime(2000, 1, 1), new string('x', 100) + new string('y', 100))).Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(16)]
    [InlineData(1000)]
    public void Array_of_bytes_has_the_fingerprint_of_a_list_of_the_same_bytes(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);

        Assert.Equal(Fingerprint.Of(new Box<IReadOnlyList<byte>>(bytes.ToList())), Fingerprint.Of(new Box<IReadOnlyList<byte>>(bytes)));
    }

    [Fact]
    public void Changed_value_changes_the_fingerprint_but_not_the_shape()
    {
        var prints = new[]
        {
            Invoice, Invoice with { Customer = "bob" }, Invoice with { Day = null }, Invoice with { Lines = Invoice.Lines.Reverse() },
            Invoice with { Lines = [] }, Invoice with { Prices = Invoice.Prices.SetItem("tea", 2.51m) },
            Invoice with { Prices = Invoice.Prices.SetItem("tea", 1).SetItem("milk", 2.5m) },
        }.Select(state => Fingerprint.Of(state)).ToList();

        Assert.Single(prints.DistinctBy(print => print.Shape));
        Assert.Distinct(prints.Select(print => print.Value));
    }

    [Fact]
    public void Shape_covers_the_members_of_subtypes_that_the_state_contains() =>
        Assert.NotEqual(Fingerprint.Of(new Box<Payment>(new(1))).Shape, Fingerprint.Of(new Box<Payment>(new CardPayment(1, ""))).Shape);

    [Theory]
    [InlineData(5)]
    [InlineData(32)]
    [InlineData(500)]
    public void Insertion_order_and_collection_type_do_not_matter(int count)
    {
        var lines = Enumerable.Range(0, count).Select(i => new Line($"item {i}", i)).ToList();
        var reversed = Enumerable.Reverse(lines).ToList();

        AssertSame<IReadOnlyList<Line>>(lines, lines.ToArray(), lines.ToImmutableList(), lines.ToImmutableArray(), [.. lines]);
        AssertSame<IEnumerable<Line>>(lines, reversed.ToHashSet(), lines.Where(_ => true), lines.ToImmutableHashSet());
        AssertSame<IReadOnlyDictionary<string, Line>>(
            lines.ToDictionary(line => line.Article), reversed.ToDictionary(line => line.Article),
            lines.ToImmutableDictionary(line => line.Article), lines.ToImmutableSortedDictionary(line => line.Article, line => line));
    }

    [Fact]
    public void Differences_that_a_serializer_may_cause_do_not_matter()
    {
        AssertSame(1.5m, 1.500m);
        AssertSame(0.0, -0.0);
        AssertSame<object>(7, 7L, 7m, 7.0);
        AssertSame(new DateTime(5, DateTimeKind.Local), new DateTime(5, DateTimeKind.Unspecified));
        AssertSame<string?>(null, "");
        AssertSame("a\ud83d", "a\ufffd");
        AssertSame<List<int>?>(null, []);
        AssertSame(default, ImmutableArray<int>.Empty);
    }

    [Fact]
    public void Caches_private_fields_and_references_do_not_matter()
    {
        AssertSame(new Marked(), new Marked().Used());
        AssertSame(new Memoized([1]), new Memoized([1]).Used());
        AssertSame(new Basket(), new Basket().With("tea"));
        AssertSame<IActorRef?>(null, ActorRefs.Nobody);
        AssertSame(new Lazy<int>(1), new Lazy<int>(() => 2));
    }

    [Fact]
    public void Cost_is_bounded_for_an_endless_sequence_and_for_a_graph_with_exponentially_many_paths()
    {
        Assert.NotEqual(default, Fingerprint.Of(new Box<IEnumerable<int>>(new Endless())));
        var wide = new object[100];
        Array.Fill(wide, new Box<object[]>(wide));
        Assert.NotEqual(default, Fingerprint.Of(wide[0]));
    }

    [Fact]
    public void Summary_ignores_new_unset_members_and_names_but_not_values()
    {
        var summary = FingerprintSummary.Of(new Before(3, ["tea"]));

        Assert.Equal(1503772951u, summary);
        Assert.Equal(summary, FingerprintSummary.Of(new After(["milk"], null, 3)));
        Assert.NotEqual(summary, FingerprintSummary.Of(new After([], null, 3)));
        Assert.NotEqual(summary, FingerprintSummary.Of(new After(["tea"], null, 4)));
        Assert.NotEqual(summary, FingerprintSummary.Of(new After(["tea"], "filled", 3)));
        Assert.NotEqual(summary, FingerprintSummary.Of(new After(["tea"], null, 3) { Currency = "" }));
        Assert.Equal(0u, FingerprintSummary.Of(new Box<Reduced>(new(3))));
    }

    private static void AssertSame<T>(params T[] values) =>
        Assert.Single(values.Select(each => Fingerprint.Of(new Box<T>(each))).Distinct());

    private sealed record Before(int Count, List<string> Lines);

    private sealed record After(ImmutableList<string> Items, string? Note, long Total)
    {
        public string Currency { get; init; } = "EUR";
    }

    [DroppedMember("Lines")]
    private sealed record Reduced(int Count);
}
