using System.Collections.Immutable;
using Akka.Smr.Values.Hashes;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Compares the hashes of states across several permitted changes at once, with either side as the leader.</summary>
public sealed class RetypedStateTests : OutlineSamples
{
    private static readonly DateTime Noon = new(2020, 1, 1, 12, 0, 0, DateTimeKind.Unspecified);

    [Fact]
    public void Widened_number_and_immutable_list_leave_the_comparison_complete()
    {
        Tuple<int, IReadOnlyList<int>> old = new(-3, [1, 0, -2]);

        Assert.Equal((StateMatch.Equal, StateMatch.Equal), Match(old, Tuple.Create(-3.0m, ImmutableList.Create(1m, 0m, -2m))));
        Assert.Equal((StateMatch.Different, StateMatch.Different), Match(old, Tuple.Create(-3.5m, ImmutableList.Create(1m, 0m, -2m))));
        Assert.Equal((StateMatch.Different, StateMatch.Different), Match(old, Tuple.Create(-3m, ImmutableList.Create(0m, 1m, -2m))));
    }

    [Fact]
    public void Retyped_dropped_and_added_members_differ_only_if_a_common_value_does()
    {
        Check(static old => old, static own => own);
        Check<IReadOnlyList<Delivery>, ImmutableArray<NewDelivery>>(static old => [old], static own => [own]);
        Check<HashSet<Delivery>, ImmutableHashSet<NewDelivery>>(static old => [old], static own => [own]);
        Check(
            static old => new Dictionary<DateTime, Delivery> { [old.At] = old },
            static own => ImmutableDictionary<DateTimeOffset, NewDelivery>.Empty.Add(own.At, own));
        Check(static old => new Dictionary<Delivery, int> { [old] = 1 }, static own => new Dictionary<NewDelivery, decimal> { [own] = 1 });

        void Check<TOld, TNew>(Func<Delivery, TOld> before, Func<NewDelivery, TNew> after)
        {
            var (old, own) = (before(new(2, [7], Noon, "123")), new NewDelivery(2, [7], new(Noon, TimeSpan.FromHours(2))));
            Assert.Equal((StateMatch.Incomplete, StateMatch.Incomplete), Match(old, after(own)));
            Assert.Equal((StateMatch.Different, StateMatch.Different), Match(old, after(own with { Count = 3 })));
            Assert.Equal((StateMatch.Different, StateMatch.Different), Match(old, after(own with { Wish = "window" })));
        }
    }

    private (StateMatch OnNew, StateMatch OnOld) Match<TOld, TNew>(TOld before, TNew after)
    {
        StateHasher old = new(typeof(TOld), Sys.Serialization, new()), own = new(typeof(TNew), Sys.Serialization, new());
        return (own.Compare(old.Of(before), after, out _), old.Compare(own.Of(after), before, out _));
    }

    private sealed record Delivery(int Count, IReadOnlyList<int> Articles, DateTime At, string Fax);

    [DroppedMember("Fax")]
    private sealed record NewDelivery(decimal Count, ImmutableList<long> Articles, DateTimeOffset At, string? Wish = null);
}
