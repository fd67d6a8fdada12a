using System.Globalization;
using Akka.Smr.TestKit;
using Xunit;
using Xunit.Abstractions;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>
/// Changes the primary of two regions during splits, merges, moves, transactions, effects and crashes. Under an even seed, the aggregates
/// are on disk. Under two of three seeds, a site has more nodes than a shard has replicas.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SiteNemesisTests(ITestOutputHelper output)
{
    public static TheoryData<ulong> Seeds =>
    [
        .. Enumerable.Range(Soak.Number("SMR_SITE_FROM") ?? 1, Soak.Number("SMR_SITE_SEEDS") ?? Soak.Seeds(regular: 2, soak: 40))
            .Select(static seed => (ulong)seed),
    ];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Promotion_and_fail_back_serve_each_slice_once_and_conserve_money(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var (random, sites) = (world.RandomOf("nemesis"), Started(world));
        var workload = new PurseWorkload(world, sites);
        workload.Start(East);
        Disturb(world, sites, random, East, rounds: 2 + random.Next(3));

        // The links fail one after the other, so the standby's replicas stop at different moments.
        sites.Reshape(East);
        world.RunFor(random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(900)));
        foreach (var node in sites.NodesOf(East).OrderBy(_ => random.Next(100)).ToList())
        {
            world.Network.Across([node], sites.NodesOf(West)).Partition();
            world.RunFor(random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(400)));
        }

        workload.Abandon();
        sites.CrashSite(East);
        if (random.Chance(0.3))
            sites.CrashSite(West);
        sites.StartSite(West);
        var report = sites.Promote(West);
        Assert.True(report.IsConsistent);
        workload.Abandon(report.CutAt);
        sites.AssertEachSliceIsServedOnce(West);
        sites.Operate(West, static site => site.Resume());
        var lost = workload.Verify(West);

        workload.Start(East, West);
        sites.Link.Heal();
        sites.StartSite(East);
        sites.Until("east halts", () => "", () => sites.NodesOf(East).All(node => sites.On(node).Site.Role == SiteRole.Halted));
        sites.Operate(East, static site => site.Rejoin(discardLostCommands: true));
        Disturb(world, sites, random, West, rounds: 1);
        SwitchOver(world, sites, random, East);
        Disturb(world, sites, random, East, rounds: 1);
        Assert.Equal(lost, Settle(sites, workload, East));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{workload.Acknowledged} acknowledged, {lost} lost, {world.Now}"));
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Switch_over_and_back_under_load_applies_each_acknowledged_operation_once(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var (random, sites) = (world.RandomOf("nemesis"), Started(world));
        var workload = new PurseWorkload(world, sites);
        workload.Start(East, West);
        foreach (var site in new[] { West, East })
        {
            Disturb(world, sites, random, Other(site), rounds: 2);
            SwitchOver(world, sites, random, site);
            Assert.All(sites.Regions, region => Assert.False(sites.PlanOf(site, region).IsSuspended));
        }

        Assert.Equal(0, Settle(sites, workload, East));
        Assert.InRange(workload.Acknowledged, 40, int.MaxValue);
    });

    private static TwoSites Started(SimulatedWorld world)
    {
        var more = $$"""
            state = {{(world.Seed % 2 == 0 ? "disk" : "memory")}}
            transactions.lock-timeout = 1 s
            group.raft { snapshot-after-entries = 100, trailing-entries = 20 }
            """;
        return new TwoSites(world, size: world.Seed % 3 == 0 ? 3 : 4, regions: 2, more).StartAll();
    }

    private static void Disturb(SimulatedWorld world, TwoSites sites, SeededRandom random, string primary, int rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            sites.Reshape(primary);
            world.RunFor(random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
            if (random.Chance(0.6))
                sites.CrashOneNode(random.Pick([East, West]));
            world.RunFor(random.Next(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3)));
        }

        sites.Until("all nodes run", () => "", () => world.Nodes.All(static node => node.State == NodeState.Running));
    }

    private static void SwitchOver(SimulatedWorld world, TwoSites sites, SeededRandom random, string site)
    {
        sites.UntilFollowed(site);
        sites.Reshape(Other(site));
        world.RunFor(random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(900)));
        sites.SwitchOverTo(site);
    }

    /// <summary>Checks both sites. Returns the number of operations that are lost.</summary>
    private static int Settle(TwoSites sites, PurseWorkload workload, string primary)
    {
        workload.Stop();
        sites.AssertEachSliceIsServedOnce(primary);
        var lost = workload.Verify(primary);
        Assert.Equal(lost, workload.Verify(Other(primary), ReadConsistency.Local));
        return lost;
    }
}
