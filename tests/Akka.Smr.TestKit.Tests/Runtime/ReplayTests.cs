using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.TestKit.Tests.Runtime;

/// <summary>
/// A seed gives the same run in this process and in any other, regardless of the faults injected into the cluster. These tests also guard
/// Akka.NET upgrades: they fail if a version takes randomness, time or threads from outside the simulation.
/// </summary>
[Trait("Clock", "Real")]
public class ReplayTests(ITestOutputHelper output)
{
    private const ulong SharedSeed = 11;

    // Three tests examine this run.
    private static readonly Lazy<(ulong Hash, string Description, List<(long[], long[])> Ledgers)> Shared = new(static () =>
    {
        var run = ClusterFaultRun.Of(SharedSeed);
        return (run.Trace.Hash, Program.Describe(run.Trace), run.Ledgers);
    });

    public static TheoryData<ulong> SeedsFrom(int first) =>
        [.. Enumerable.Range(first, Soak.Seeds(regular: 1, soak: 2)).Select(seed => (ulong)seed)];

    [Theory]
    [MemberData(nameof(SeedsFrom), 1)]
    public void Five_nodes_under_random_faults_replay_event_by_event_and_differ_from_another_seed(ulong seed)
    {
        var (one, other) = (ClusterFaultRun.Of(seed, keepsText: true), ClusterFaultRun.Of(seed, keepsText: true));

        Assert.Null(SimulationTrace.FirstDifference(one.Trace, other.Trace));
        Assert.NotEqual(Shared.Value.Hash, one.Trace.Hash);
        Assert.Equal(5, one.MaxMembers);
        output.WriteLine(
            $"seed {seed}: {one.Trace.Count} events, {one.Acknowledged.Values.Sum(numbers => numbers.Count)} writes acknowledged; "
            + $"{string.Join(", ", one.World.Faults)}");
    }

    [Fact]
    public async Task Another_process_has_the_same_run()
    {
        var there = await Program.RunInChildProcess(SharedSeed);
        Assert.Equal(Shared.Value.Description, there);
    }

    [Fact]
    public void Randomness_that_does_not_come_from_the_seed_makes_traces_differ()
    {
        static ClusterFaultRun Leaking() =>
            ClusterFaultRun.Of(7, keepsText: true, number => Random.Shared.Next(1000) == 0 ? number + 5 : number);
        var difference = SimulationTrace.FirstDifference(Leaking().Trace, Leaking().Trace);

        Assert.NotNull(difference);
        Assert.StartsWith("the traces diverge at line", difference, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(SeedsFrom), 11)]
    public void No_acknowledged_write_is_lost_under_random_faults(ulong seed)
    {
        foreach (var (acknowledged, stored) in seed == SharedSeed ? Shared.Value.Ledgers : ClusterFaultRun.Of(seed).Ledgers)
        {
            Assert.NotEmpty(acknowledged);
            Assert.Empty(acknowledged.Except(stored));
        }
    }
}
