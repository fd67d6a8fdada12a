using System.Runtime.CompilerServices;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Explorers.Sites;

/// <summary>Bounded model checking of the production node of a site.</summary>
public sealed class SiteSliceTests(ITestOutputHelper output)
{
    private static readonly StateCounts Counts = new("tests/Akka.Smr.Explorers/Sites");

    [Fact]
    [Trait("Category", "Quick")]
    public void Every_slice_is_searched_by_a_test() =>
        Assert.Equal(SiteSlices.All.Select(static slice => slice.Name).Order(StringComparer.Ordinal), Counts.Names);

    [Fact]
    public void Opposed_switch_overs() => Exhaust();

    [Fact]
    [Trait("Category", "Long")]
    public void Opposed_with_a_crash() => Exhaust();

    [Fact]
    public void Opposed_with_a_hello() => Exhaust();

    [Fact]
    public void Repeated_against_reversed() => Exhaust();

    [Fact]
    [Trait("Category", "Long")]
    public void Repeated_with_a_wipe() => Exhaust();

    [Fact]
    public void Promotion_against_reversal() => Exhaust();

    [Fact]
    public void Rival_promotions() => Exhaust();

    [Fact]
    public void Promotion_and_rejoin() => Exhaust();

    [Fact]
    public void Switch_overs_on_one_node() => Exhaust();

    [Fact]
    [Trait("Category", "Long")]
    public void Three_against_one() => Exhaust();

    [Fact]
    public void Repeated_promotion() => Exhaust();

    [Fact]
    public void Lease_against_reversal() => Exhaust();

    [Fact]
    public void Lease_of_three() => Exhaust();

    private void Exhaust([CallerMemberName] string test = "")
    {
        var slice = SiteSlices.Named($"sites-{test.ToLowerInvariant().Replace('_', '-')}");
        var search = new SiteSearch(slice, slice.MaxFaults);
        var violation = search.Run();
        output.WriteLine($"{slice.Name}: {search.States} states");
        Assert.True(violation is null, violation);
        Assert.Equal(Enumerable.Range(0, slice.Calls.Length), search.Succeeded.Order());
        Counts.RequireAtLeast(slice.Name, search.States);
    }
}
