using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Simulation.Explorer;

/// <summary>The only search that is not exhaustive: every action is allowed, up to a step limit.</summary>
public sealed class SmallWorldTests(ITestOutputHelper output)
{
    private const int Depth = 60;
    private const int MaxSteps = 250_000;
    private const int MinDelays = 1;

    [Fact]
    public void Delay_bounded_search_finds_no_safety_violation()
    {
        var search = new DelayBoundedSearch(Slices.WholeSmallWorld, Depth, MaxSteps).Run();
        output.WriteLine(
            $"All schedules of {Depth} steps with up to {search.CompleteDelays} delays; {search.Steps} steps; cut {search.Cut}");
        Assert.True(search.Violation is null, search.Violation);
        Assert.True(search.CompleteDelays >= MinDelays, $"Only {search.CompleteDelays} delays were complete.");
    }

    [Fact]
    public void Every_slice_is_searched_by_a_test() =>
        Assert.Equal(Slices.All.Select(slice => slice.Name).Order(StringComparer.Ordinal), SliceTests.Counts.Names);
}
