using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests outputs with hash-ordered collections. A seeded comparer stands for the string hashes of another process.</summary>
public sealed class HashOrderTests
{
    private static readonly string[] Keys = ["tea", "a,b", "[", "}\"", "\\", "", "milk", "$", "bread", "jam", "salt", "rice"];

    [Fact]
    public void Members_with_different_hash_orders_agree_on_replies_events_and_timers() => SimulatedWorld.Run(1, world =>
    {
        var group = new Deployment(world, "akka.smr.group.lossy-state = warn");
        var seed = 0;
        foreach (var node in group.Group.Members)
            group.Group.Start(node, Props.Create<Shelf>(++seed));

        Assert.True(group.Group.Ask<ImmutableHashSet<string>>("n1", new TopUp(1), Deployment.Soon).SetEquals(Keys));
        var stock = group.Group.Ask<Stock>("n1", new DrawVoucher(), Deployment.Soon);
        world.RunFor(TimeSpan.FromSeconds(2));

        Assert.All(group.Group.Members, node => Assert.Null(group.StatusOf(node).Fault));
        Assert.All<IEnumerable<string>>(
            [stock.Names, stock.Frozen, stock.Nested.Keys, stock.Nested["jam"], stock.Live.Keys, stock.Prices.Keys],
            keys => Assert.Equal(Keys.Order(StringComparer.Ordinal), keys.Order(StringComparer.Ordinal)));
        Assert.Equal(Keys, stock.Ordered.Keys);
        Assert.Equal(Keys, stock.Unique);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Order_is_canonical_only_for_checked_entries(int format) => SimulatedWorld.Run(2, world =>
    {
        new Deployment(world, members: 1).Group.Start();
        var serialization = world["n1"].System.Serialization;
        Assert.NotEqual(Encode(1, isChecked: false), Encode(2, isChecked: false));

        var bytes = Encode(1, isChecked: true);

        Assert.Equal(Encoding.UTF8.GetString(bytes), Encoding.UTF8.GetString(Encode(2, isChecked: true)));
        var read = Assert.IsType<Catalog>(UserPayload.Decode(serialization, bytes));
        Assert.All(Keys, key => Assert.Equal(new ToppedUp(key.Length, key), read.Items[key]));
        Assert.True(read.Names.SetEquals(Keys));

        byte[] Encode(int seed, bool isChecked)
        {
            var comparer = new SeededComparer(seed);
            var catalog = new Catalog(
                new(Keys.ToDictionary(key => key, key => new ToppedUp(key.Length, key)), comparer), Keys.ToImmutableHashSet(comparer));
            var rules = RulesFor.Payload(PayloadUse.Reply, (PayloadFormatVersion)format) with { IsCompared = isChecked };
            return UserPayload.Encode(serialization, catalog, rules);
        }
    });

    public sealed record Catalog(ConcurrentDictionary<string, ToppedUp> Items, ImmutableHashSet<string> Names);

    public sealed record Stock(
        IEnumerable<string> Names, FrozenSet<string> Frozen, ImmutableDictionary<string, ImmutableHashSet<string>> Nested,
        ConcurrentDictionary<string, int> Live, FrozenDictionary<string, int> Prices, Dictionary<string, int> Ordered,
        HashSet<string> Unique, ImmutableHashSet<string> Empty);

    public sealed class Shelf : StateMachineActor
    {
        public Shelf(int seed)
        {
            var comparer = new SeededComparer(seed);
            var (names, lengths) = (Keys.ToImmutableHashSet(comparer), Keys.ToDictionary(key => key, key => key.Length));
            var stock = new Stock(
                names, Keys.ToFrozenSet(comparer), Keys.ToImmutableDictionary(key => key, _ => names, comparer), new(lengths, comparer),
                lengths.ToFrozenDictionary(comparer), lengths, [.. Keys], []);
            Command<DrawVoucher>(_ =>
            {
                Publish(stock);
                Timers.StartSingleTimer("restock", stock, TimeSpan.FromSeconds(1));
                return stock;
            });
            Command<TopUp>(_ => names);
            Command<Stock>(_ => names);
            Snapshot(() => 0, _ => { });
        }
    }

    private sealed class SeededComparer(int seed) : IEqualityComparer<string>
    {
        public bool Equals(string? x, string? y) => x == y;

        public int GetHashCode(string text) => text.Aggregate(seed, (hash, letter) => unchecked((hash * 486187739) + (letter * seed)));
    }
}
