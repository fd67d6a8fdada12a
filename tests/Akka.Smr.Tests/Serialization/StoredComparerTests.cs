using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines.Fidelity;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests which messages keep the comparers of their collections.</summary>
public sealed class StoredComparerTests : Akka.TestKit.Xunit2.TestKit
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;
    private static readonly Dictionary<string, int> Prices = new(AnyCase) { ["Tea"] = 1, ["coffee"] = 2, ["Milk"] = 3 };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reply_keeps_the_comparer_of_each_kind_of_collection(bool isCompared)
    {
        object[] collections =
        [
            Prices, Prices.AsReadOnly(), Prices.ToImmutableDictionary(AnyCase), Prices.ToImmutableSortedDictionary(AnyCase),
            Prices.ToFrozenDictionary(AnyCase), new SortedDictionary<string, int>(Prices, AnyCase),
            new SortedList<string, int>(Prices, AnyCase), new ConcurrentDictionary<string, int>(Prices, AnyCase),
            Prices.Keys.ToHashSet(AnyCase), Prices.Keys.ToImmutableHashSet(AnyCase), Prices.Keys.ToImmutableSortedSet(AnyCase),
            Prices.Keys.ToFrozenSet(AnyCase), new SortedSet<string>(Prices.Keys, AnyCase),
        ];

        Assert.All(collections, sent =>
        {
            var read = UserPayload.Decode(Sys.Serialization, Encode(sent, PayloadUse.Reply, isCompared));
            Assert.True(read is ICollection<string> set ? set.Contains("TEA") : ((IDictionary<string, int>)read!).ContainsKey("TEA"));
        });
    }

    [Fact]
    public void Each_collection_of_an_event_gets_its_own_comparer()
    {
        var sent = new Menu(new string('x', 10_000), Prices, new(Prices), new(Prices.Keys, StringComparer.Ordinal));

        var read = (Menu)UserPayload.Decode(Sys.Serialization, Encode(sent, PayloadUse.Request, isCompared: true, LossGuard.Published))!;

        Assert.Equal((true, false), (read.Loose.ContainsKey("TEA"), read.Exact.ContainsKey("TEA")));
        Assert.Same(StringComparer.Ordinal, read.Names.Comparer);
    }

    [Fact]
    public void Comparison_form_does_not_depend_on_the_comparer()
    {
        Assert.Equal(FormOf(new Dictionary<string, int>(Prices)), FormOf(Prices));
        Assert.Equal(FormOf(Prices.ToImmutableDictionary()), FormOf(Prices.ToImmutableDictionary(AnyCase)));

        byte[] FormOf(object reply) => ComparisonForm.Of(Encode(reply, PayloadUse.Reply, isCompared: true).AsSpan()).ToArray();
    }

    [Fact]
    public void Command_is_sent_without_its_comparer_and_the_loss_is_reported()
    {
        List<StateLoss> losses = [];

        var bytes = Encode(new Menu("", Prices, [], []), PayloadUse.Request, guard: new LossGuard(ComparisonRule.Request, losses.Add));

        Assert.False(((Menu)UserPayload.Decode(Sys.Serialization, bytes)!).Loose.ContainsKey("TEA"));
        Assert.StartsWith("Menu.Loose loses its comparer", Assert.Single(losses).Description, StringComparison.Ordinal);
    }

    private byte[] Encode(object message, PayloadUse use, bool isCompared = false, LossGuard? guard = null)
    {
        using var check = new PayloadCheckScope(guard ?? LossGuard.Outputs);
        CanonicalOrder.IsEnabled = isCompared;
        try
        {
            return UserPayload.Encode(Sys.Serialization, message, use, PayloadFormatVersion.Fourth);
        }
        finally
        {
            CanonicalOrder.IsEnabled = false;
        }
    }

    public sealed record Menu(string Title, IReadOnlyDictionary<string, int> Loose, Dictionary<string, int> Exact, SortedSet<string> Names);
}
