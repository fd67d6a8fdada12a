using Akka.Smr.Simulation.Nemesis;
using Akka.Smr.Simulation.Runs;
using Akka.Smr.Simulation.World;
using Xunit;

namespace Akka.Smr.Simulation;

/// <summary>Runs the core's simulation, with all its checks, on the options that change how an entry is committed.</summary>
public sealed class QuorumSimulationTests
{
    [Fact]
    [Trait("Category", "Quick")]
    public void Changes_of_the_commit_quorum_and_the_voters_under_faults_lose_nothing() => AssertPass(static run => run.WithCommitQuorum());

    [Fact]
    public void Reads_stay_linearizable_while_followers_commit_announced_entries() =>
        AssertPass(static run => (run.InitialMembers == 3 ? run : run.WithCommitQuorum()) with { Announces = true });

    private static void AssertPass(Func<SimulationParameters, SimulationParameters> choose) =>
        Assert.All(Soak.Range(regular: 12, soak: 500), seed =>
        {
            var parameters = choose(SimulationParameters.Of(seed));
            var failure = SimulationRun.Of(parameters, Schedule.Of(parameters)).Failure;
            Assert.True(failure is null, $"Seed {seed} failed. {failure}");
        });
}
