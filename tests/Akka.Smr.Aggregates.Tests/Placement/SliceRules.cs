using Akka.Smr.Aggregates.Model;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Stored data is located by its slice, so the mapping from id to slice must never change between versions.</summary>
public sealed class SliceRules
{
    [Theory]
    [InlineData("", 294)]
    [InlineData("a", 603)]
    [InlineData("order-17", 927)]
    [InlineData("order-18", 562)]
    [InlineData("Bestellung-ä", 825)]
    [InlineData("注文-1", 109)]
    [InlineData("\U0001F600", 902)]
    public void Slice_of_an_id_never_changes(string id, int slice) => Assert.Equal(slice, Slices.Of(id));

    [Fact]
    public void Long_id_is_hashed_in_full()
    {
        var long1 = new string('x', 5000) + "1";
        Assert.Equal(713, Slices.Of(long1));
        Assert.NotEqual(Slices.Of(long1), Slices.Of(new string('x', 5000) + "2"));
    }

    [Fact]
    public void Sequential_ids_are_spread_evenly()
    {
        var sizes = new int[Slices.Count];
        for (var i = 0; i < 100 * Slices.Count; i++)
            sizes[Slices.Of($"order-{i}")]++;

        // With a mean of 100 ids per slice, a random distribution has no slice below 50 or above 160.
        Assert.InRange(sizes.Min(), 50, 100);
        Assert.InRange(sizes.Max(), 100, 160);
    }
}
