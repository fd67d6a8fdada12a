using Akka.Smr.Raft.Tests;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>Tests the coordination service under injected faults, in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class NemesisTests(ITestOutputHelper output)
{
    /// <summary>The environment variable that overrides the number of seeds.</summary>
    public const string Count = "SMR_COORDINATION_SEEDS";

    /// <summary>The environment variable that sets the first seed.</summary>
    public const string First = "SMR_COORDINATION_FROM";

    private const int RegularSeeds = 4;
    private const int SoakSeeds = 20;

    [Fact]
    [Hazard(77)]
    public void Transactions_locks_sessions_and_watches_keep_their_invariants_under_random_faults()
    {
        var chosen = Soak.Number(Count);
        var seeds = chosen ?? Soak.Seeds(RegularSeeds, SoakSeeds);
        var needsCoverage = chosen is null or >= SoakSeeds;
        var from = (ulong)(Soak.Number(First) ?? 1);
        var (done, taken, refused, compacted) = (0L, 0L, 0L, 0L);

        // A regular run continues until it has covered every outcome.
        for (var played = 0; played < seeds || (needsCoverage && played < SoakSeeds && !IsCovered()); played++)
        {
            var run = NemesisRun.Of(from + (ulong)played);
            done += run.Records.Transactions.Done;
            taken += run.Records.Holders.Taken;
            refused += run.Records.Storage.Refused;
            compacted += run.Records.Revisions.Compacted;
        }

        output.WriteLine(
            $"{done} transactions, {taken} times locked, {refused} times refused by the storage, {compacted} watches were told of "
            + $"a compaction");

        // The run proves nothing about outcomes that never occurred.
        if (needsCoverage)
            Assert.True(IsCovered());

        bool IsCovered() => done > 0 && taken > 0 && refused > 0 && compacted > 0;
    }
}
