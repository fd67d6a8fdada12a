using System.Runtime.CompilerServices;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Simulation.Explorer;

/// <summary>
/// Bounded model checking of the core. Every slice is searched exhaustively and must have at least as many states as last recorded.
/// </summary>
public abstract class SliceTests(ITestOutputHelper output)
{
    private const int TooManyStates = 1_000_000;

    internal static StateCounts Counts { get; } = new("tests/Akka.Smr.Simulation/Explorer");

    /// <summary>Searches the slice that the test is named after.</summary>
    protected void Exhaust([CallerMemberName] string test = "")
    {
        var name = test.ToLowerInvariant().Replace('_', '-');
        var search = new SliceSearch(Slices.Named(name), TooManyStates).Run();
        output.WriteLine($"{name}: {search.States} states, {search.Steps} steps, depth {search.Depth}");
        Assert.True(search.Violation is null, search.Violation);
        Assert.True(search.IsExhausted, $"{name} has more than {TooManyStates} states.");
        Counts.RequireAtLeast(name, search.States);
    }
}

/// <summary>Slices about leadership. A separate class, so that they run in parallel with the other slices.</summary>
public sealed class LeadershipSliceTests(ITestOutputHelper output) : SliceTests(output)
{
    [Fact, Hazard(1), Hazard(2)]
    public void Elections() => Exhaust();

    [Fact, Hazard(2)]
    public void Elections_reordered() => Exhaust();

    [Fact]
    public void Elections_of_four() => Exhaust();

    [Fact, Hazard(11)]
    public void Transfer() => Exhaust();

    [Fact, Hazard(25)]
    public void Read_against_deposed_leader() => Exhaust();

    [Fact, Hazard(24)]
    public void Read_in_a_new_term() => Exhaust();

    [Fact, Hazard(26)]
    public void Lease_read() => Exhaust();

    [Fact]
    public void Announcement_under_slow_writes() => Exhaust();

    [Fact]
    public void Announcement_among_four() => Exhaust();

    [Fact]
    public void Announcement_against_old_tail() => Exhaust();

    [Fact]
    public void Announcement_in_a_new_term() => Exhaust();

    [Fact]
    public void Read_against_announcement() => Exhaust();

    [Fact]
    public void Lease_against_announcement() => Exhaust();

    [Fact]
    public void Asleep() => Exhaust();

    [Fact, Hazard(32)]
    public void Wiped_member() => Exhaust();

    [Fact, Hazard(32)]
    public void Vote_floor() => Exhaust();

    [Fact, Hazard(16)]
    public void Repair_against_late_acknowledgements() => Exhaust();
}

/// <summary>Slices about the log and the membership.</summary>
public sealed class LogSliceTests(ITestOutputHelper output) : SliceTests(output)
{
    [Fact, Hazard(13)]
    public void Figure_3_7() => Exhaust();

    [Fact, Hazard(3), Hazard(15), Hazard(18)]
    public void Truncation_under_slow_writes() => Exhaust();

    [Fact, Hazard(16)]
    public void Acknowledgements_reordered() => Exhaust();

    [Fact, Hazard(14), Hazard(43)]
    public void Leader_writes_beside() => Exhaust();

    [Fact, Hazard(28), Hazard("29a"), Hazard(31)]
    public void Joint_leader_crash() => Exhaust();

    [Fact, Hazard(2), Hazard(29)]
    public void Joint_of_strangers() => Exhaust();

    [Fact, Hazard(29)]
    public void Leader_leaves() => Exhaust();

    [Fact]
    public void Two_of_five() => Exhaust();

    [Fact]
    public void Commit_quorum_shrinks() => Exhaust();

    [Fact, Hazard(35), Hazard(36)]
    public void Snapshot_against_append() => Exhaust();
}
