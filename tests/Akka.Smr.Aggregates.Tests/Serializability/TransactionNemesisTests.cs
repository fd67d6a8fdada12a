using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.Tests.Serializability;

/// <summary>
/// Runs transactions across two simulated regions during crashes, pauses, partitions, slow disks, clock jumps, splits, merges and moves.
/// Under an even seed, the aggregates are on disk.
/// </summary>
[Trait("Category", "Slow")]
public sealed class TransactionNemesisTests(ITestOutputHelper output)
{
    private const int Rounds = 6;

    public static TheoryData<ulong> Seeds => RegionWorldTests.SeedRange(regular: 2, soak: 20);

    public static TheoryData<ulong> BankSeeds => RegionWorldTests.SeedRange(regular: 1, soak: 20);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void List_append_history_is_strictly_serializable(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var regions = new TwoRegions(world, Props.Create<NumberList>(), isOnDisk: seed % 2 == 0);
        var workload = new ListAppendWorkload(world, regions);
        workload.Start();
        RunNemesis(regions);
        output.WriteLine(workload.StopAndVerify());
    });

    [Theory]
    [MemberData(nameof(BankSeeds))]
    public void Bank_has_the_same_total_in_every_read_and_applies_each_transfer_once(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var regions = new TwoRegions(world, Props.Create<Account>(), isOnDisk: seed % 2 == 0);
        var workload = new BankWorkload(world, regions);
        workload.Start();
        RunNemesis(regions);
        output.WriteLine(workload.StopAndVerify());
    });

    private static void RunNemesis(TwoRegions regions)
    {
        for (var round = 0; round < Rounds || regions.Layouts < 5; round++)
        {
            Assert.InRange(round, 0, 50);
            regions.RunNemesisRound(round);
        }
    }
}
