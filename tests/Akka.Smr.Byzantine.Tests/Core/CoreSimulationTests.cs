using Akka.Smr.Byzantine.Consensus;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Core;

[Trait("Category", "Slow")]
public sealed class CoreSimulationTests
{
    [Fact]
    public void Every_seed_decides_one_value_without_conflicting_honest_votes()
    {
        var (accusations, changedLocks) = (0, 0);
        foreach (var seed in Soak.Range(1000, 50_000))
        {
            var run = new RandomRun(seed);
            Assert.True(run.IsDecided, $"Seed {seed} did not decide.");
            Assert.True(run.World.Nodes.DistinctBy(static node => node.Decision!.Value!.Id).Count() == 1, $"Seed {seed} forked.");
            Assert.False(run.HasAccusedHonest || HasConflict(run.HonestVotes), $"In seed {seed}, an honest validator voted twice.");
            accusations += run.Accusations;
            changedLocks += run.HonestVotes.Where(static vote => vote.Phase == Phase.Precommit && vote.Value != Hash.Nil)
                .DistinctBy(static vote => vote.Value).Count() - 1;
        }

        Assert.True(Soak.Chosen is not null || (accusations > 0 && changedLocks > 0), "The seeds no longer reach the hard cases.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Crash_at_any_write_causes_no_conflicting_vote_and_no_halt(bool lands)
    {
        for (int crashAt = 0, writes = 1; crashAt < writes; crashAt++)
        {
            // The first proposer is down, so every remaining validator is needed in two rounds.
            var (world, votes) = (new CoreWorld(4, [1, 2, 3], static round => round % 4), new HashSet<Vote>());
            writes = 0;
            world.Write = () => writes++ == crashAt ? (120, lands, true) : (1, true, false);
            world.Observe = effect =>
            {
                if (effect is CoreEffect.Broadcast(var message) && ((message as Proposal)?.Vote ?? message) is Vote vote)
                    votes.Add(vote);
            };
            Assert.True(world.RunUntilDecided(10_000), $"No decision after a crash at write {crashAt}.");
            Assert.False(HasConflict(votes));
        }
    }

    [Fact]
    public void Group_decides_although_a_faulty_validator_completes_quorums_for_one_member_only()
    {
        var world = new CoreWorld(4, [0, 1, 2, 3], static round => round % 4);
        world.Delay = static (from, to, _) => from.Id == 0 ? (to.Id == 1 ? 1 : null) : to.Id == 1 || from.Id == 1 ? 20 : 400;
        Assert.True(world.RunUntilDecided(60_000));
    }

    [SpecFact]
    public async Task Traces_obey_the_specification()
    {
        var folder = Directory.CreateTempSubdirectory("smr-tendermint-");
        try
        {
            foreach (var seed in Soak.Range(100, 2000))
            {
                var trace = new RandomRun(seed).Trace;
                await File.WriteAllLinesAsync(Path.Combine(folder.FullName, $"seed-{seed}.ndjson"), [.. trace, $"[\"end\",{trace.Count}]"]);
            }

            var (exitCode, output) = await SpecChecker.Current.RunAsync("follow.js", "tendermint.qnt", folder.FullName);
            Assert.True(exitCode == 0, output);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [SpecFact]
    public async Task Specification_is_safe_and_needs_each_guard()
    {
        var (exitCode, output) = await SpecChecker.Current.RunAsync("tendermint.test.js");
        Assert.True(exitCode == 0, output);
    }

    private static bool HasConflict(HashSet<Vote> votes) =>
        votes.DistinctBy(static vote => (vote.Signer, vote.Round, vote.Phase)).Count() < votes.Count;
}
