using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Forks;

/// <summary>The versions of aggregates whose shard was lost, and whose slices go to shards that needed no recovery.</summary>
[Trait("Category", "Slow")]
public sealed class LostShardTests
{
    private const string Orders = "orders";

    private static readonly string[] Nodes = ["n1", "n2", "n3", "n4"];

    [Fact]
    [Hazard(98)]
    public void Aggregate_that_starts_again_in_an_intact_shard_repeats_no_version() => SimulatedWorld.Run(1, static world =>
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka.smr.random-seed = "{{world.Seed}}"
            akka.smr.regions.{{Orders}} {
              members = [{{string.Join(", ", Nodes.Select(static node => $"\"{node}=akka.tcp://sim@{node}:2552\""))}}]
              shards = 4, replicas = 1, beacon-interval = 1 s, away-after = 4 s, replace-after = 1 h
            }
            """).WithFallback(SimulatedGroup.NodeSettings);
        foreach (var node in Nodes)
            world.AddNode(node, ConfigurationFactory.ParseString($"akka.smr.node-name = {node}").WithFallback(config));
        foreach (var node in Nodes)
            Smr.Get(world[node].Start()).StartAggregates(Orders, Props.Create<Account>());
        world.RunFor(TimeSpan.FromSeconds(15));
        var smr = Smr.Get(world["n1"].System);
        var region = smr.Region(Orders);
        var plan = Await(region.Plan()).Value!;
        int[] shards = [.. plan.Groups.Skip(1).Where(static group => group.Members.Contains("n4")).Select(static group => group.Number)];
        var id = Enumerable.Range(0, 100).Select(static number => $"id-{number}").First(one => plan.Slices[Slices.Of(one)] == shards[0]);
        var lost = Change();

        world["n4"].Crash();
        world.RunFor(TimeSpan.FromSeconds(10));
        var options = new RecoveryOptions { MissingMembersAreStopped = true, AcceptLossOfShards = shards };
        Await(region.Recover(Await(region.InspectSurvivors()), options));
        world.RunFor(TimeSpan.FromSeconds(10));

        // Without a fork the incarnation would be a log index of the new shard, which the lost shard may have used too.
        var next = Change();
        Assert.Equal(lost.Sequence, next.Sequence);
        Assert.InRange(next.Incarnation, lost.Incarnation + (1L << 32), long.MaxValue);

        T Await<T>(Task<T> task) => world.RunUntil(task, TimeSpan.FromMinutes(5));

        AggregateVersion Change()
        {
            var result = Await(smr.Transaction().Execute(Orders, id, new Deposit(1)).Commit());
            Assert.True(result.IsDone, result.Detail);
            return Await(smr.ReadVersion(Orders, id)).Value;
        }
    });
}
