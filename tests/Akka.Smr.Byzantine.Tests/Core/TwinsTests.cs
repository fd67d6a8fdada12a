using Akka.Smr.Byzantine.Consensus;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Core;

/// <summary>Two correct cores with one key equivocate and forget locks, without any code that describes how (Bano et al., Twins).</summary>
[Trait("Category", "Slow")]
public sealed class TwinsTests
{
    private const int HealsAt = 450;

    [Fact]
    public void One_duplicated_validator_of_four_causes_no_fork_in_any_partition() => Assert.Empty(Forks(twins: 1));

    [Fact]
    public void Two_duplicated_validators_of_four_cause_a_fork() => Assert.NotNull(Forks(twins: 2).FirstOrDefault());

    /// <summary>
    /// Enumerates a split in two for each of: round 0 up to its prevotes, its precommits, and the later rounds. The pairs of first
    /// proposers are all that exist with one twin, up to the names of the honest validators.
    /// </summary>
    private static IEnumerable<string> Forks(int twins)
    {
        var splits = Enumerable.Range(0, 1 << (3 + twins)).ToList();
        return from proposers in new[] { new[] { 0, 1, 2, 3 }, [1, 0, 2, 3], [1, 2, 0, 3] }
               from later in splits
               from prevotes in splits
               from precommits in splits
               where Decisions(twins, proposers, [prevotes, precommits, later]) > 1
               select $"proposers {string.Concat(proposers)}, splits {prevotes:b6} {precommits:b6} {later:b6}";
    }

    private static int Decisions(int twins, int[] proposers, int[] splits)
    {
        var world = new CoreWorld(4, [0, 1, 2, 3, .. Enumerable.Range(0, twins)], round => proposers[round % 4]);
        world.Delay = (from, to, message) =>
        {
            var isPrecommit = message is Vote { Phase: Phase.Precommit } or Certified { Certificate.Phase: Phase.Precommit };
            var split = splits[from.Core!.Round > 0 ? 2 : isPrecommit ? 1 : 0];
            return world.Now >= HealsAt || ((split >> from.Id) & 1) == ((split >> to.Id) & 1) ? 1 : null;
        };
        Assert.True(world.RunUntilDecided(10_000), $"No decision after the splits {string.Join(' ', splits)} have healed.");
        return world.Nodes.Where(node => node.Signer >= twins).DistinctBy(static node => node.Decision!.Value!.Id).Count();
    }
}
