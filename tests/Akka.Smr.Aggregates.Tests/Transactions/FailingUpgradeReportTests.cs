using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Transactions;

[Trait("Category", "Slow")]
public sealed class FailingUpgradeReportTests
{
    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Lock_of_an_aggregate_whose_upgrade_throws_is_listed(string state) => SimulatedWorld.Run(1, world =>
    {
        var counters = new AccountRegions(world, $"state = {state}", aggregate: Props.Create<CounterV2>());
        counters.Nodes.Ask<int>(Ann, new Count(-5));
        counters.Lock(Ann, new Count(1), home: Bob);

        counters.Nodes.Aggregate = Props.Create<Counter>();
        counters.Nodes.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(3, counters.Nodes.StatusOf(1, "n1").StateMachineVersion);
        Assert.True(counters.Report() is { Locks: 1, StaleShards: [], UnreachableShards: [] });
    });
}
