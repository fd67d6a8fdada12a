using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Raft.Log;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>The point from which a shard stores sequence numbers as keys, which version 1.1.0 cannot read.</summary>
[Trait("Category", "Slow")]
public sealed class KeyUpgradeTests
{
    [Fact]
    [Hazard(107)]
    public void Silent_member_prevents_keys_only_until_a_leader_has_once_heard_it_upgraded() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, ReportedVersion.Of(EntryCodec.DecisionVersion), "n1", "n2", "n3");
        Reconfigure(world, region.Nodes, ReportedVersion.Of(EntryCodec.Version));
        ElectLeadersWithoutN3(world, region);
        Assert.False(UsesKey(world, 1));

        region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(15));
        ElectLeadersWithoutN3(world, region);
        Assert.True(UsesKey(world, 2));

        Assert.All(region.Refs, at => Assert.True(
            world.RunUntil(Smr.Get(world[at.Node].System).Client($"{Orders}.1").TakeSnapshot(), Long).IsDone));
        region.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal((true, false), (UsesKey(world, 3), UsesKey(world, 1)));
        Assert.Equal(3, region.Ask<int>(Ann, new GetBalance()));
    });

    // At least one of the two is not the leader.
    [Theory]
    [InlineData("n1")]
    [InlineData("n3")]
    public void Shard_of_upgraded_founders_uses_keys_although_a_member_is_silent(string silent) => SimulatedWorld.Run(2, world =>
    {
        Start(world, ReportedVersion.Of(EntryCodec.Version, inHeartbeats: 0), silent);

        Assert.True(UsesKey(world, 1));
    });

    private static SimulatedRegion Start(SimulatedWorld world, Config version, params string[] nodes)
    {
        var region = new SimulatedRegion(world, 3, "shards = 1, replace-after = 2 h") { Aggregate = Props.Create<Account>() };
        Reconfigure(world, nodes, version);
        return region.StartAll();
    }

    // It takes effect at each node's next start.
    private static void Reconfigure(SimulatedWorld world, IEnumerable<string> nodes, Config version)
    {
        foreach (var node in nodes)
            world[node].Reconfigure(version);
    }

    private static void ElectLeadersWithoutN3(SimulatedWorld world, SimulatedRegion region)
    {
        region.Kill("n3");
        region.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(15));
    }

    // Only a key notices that a retry has another home. Another amount is noticed either way.
    private static bool UsesKey(SimulatedWorld world, long number)
    {
        TransactionResult Pay(string id, int amount) =>
            world.RunUntil(Smr.Get(world["n1"].System).Transaction("s", number).Execute(Orders, id, new Deposit(amount)).Commit(), Long);
        Assert.Equal(SmrOutcome.Done, Pay(Ann, 1).Outcome);
        Assert.Equal(SmrRejection.KeyReused, Pay(Ann, 2).Rejection);
        return Pay(Bob, 1) is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.KeyReused };
    }
}
