using Akka.Smr.Raft.Tests.Support;
using Xunit;

namespace Akka.Smr.Raft.Tests.Rules;

/// <summary>Members that meet never serve two histories, and no member replaces commands that it has applied.</summary>
[Trait("Category", "Slow")]
public sealed class OldDiskSimulationTests
{
    [Fact]
    [Hazard(101)]
    public void Members_that_start_from_old_disks_agree_or_halt()
    {
        var halts = Run(Soak.Seeds(100, 3000), usesOldDisks: true);

        Assert.Contains(HaltReason.TwoHistories, halts);
        Assert.Empty(halts.Except([HaltReason.TwoHistories, HaltReason.Damaged]));
    }

    [Fact]
    public void No_member_halts_while_all_disks_are_intact() => Assert.Empty(Run(Soak.Seeds(30, 1000), usesOldDisks: false));

    private static List<HaltReason> Run(int seeds, bool usesOldDisks)
    {
        var halts = new List<HaltReason>();
        Assert.All(Enumerable.Range(1, seeds), seed =>
        {
            var run = new OldDiskRun(seed);
            run.Run(usesOldDisks);
            halts.AddRange(run.Halts);
        });
        return halts;
    }
}
