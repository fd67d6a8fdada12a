using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model;
using Akka.Smr.Tests.Docs;
using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Two Akka clusters, of one node each, have the same connection string.</summary>
[Trait("Category", "Slow")]
public sealed class SecondClusterTests
{
    private const string Group = "counter";

    private const string Settings = $$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          smr.groups.{{Group}} { follow-cluster = on, bootstrap-expect = 2, ready-after = 1 s }
        }
        """;

    [Theory]
    [PostgreSqlRoute(PostgreSqlRoute.Direct)]
    [PostgreSqlRoute(PostgreSqlRoute.PgBouncer)]
    public async Task Second_cluster_names_the_first_and_claims_a_slot_only_after_that_has_stopped(PostgreSqlRoute route)
    {
        using var database = await TestDatabase.Create(route);
        using var first = StartCluster(database);
        await Polling.Until("the first cluster holds a slot", () => HoldsSlot(first));

        using var second = StartCluster(database);
        var obstacle = await Polling.Until(
            "the second cluster names the first",
            () => Smr.Get(second).FindRolloutObstacle(),
            text => text?.Contains($"in the cluster of {AddressOf(first)}", StringComparison.Ordinal) == true);

        Assert.Contains("Another Akka cluster uses this database", obstacle, StringComparison.Ordinal);
        Assert.Equal(0, database.Count($"smr_slots WHERE persistence_id = 'smr:=slot:{Group}:2'"));
        await first.Terminate();
        await Polling.Until("the second cluster holds a slot", () => HoldsSlot(second));
        await second.Terminate();
    }

    private static ActorSystem StartCluster(TestDatabase database)
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(Settings).WithFallback(database.Plugins));
        var cluster = Cluster.Cluster.Get(system);
        cluster.Join(cluster.SelfAddress);
        Smr.Get(system).Start(Group, Props.Create<Counter>());
        return system;
    }

    private static string AddressOf(ActorSystem system) => Cluster.Cluster.Get(system).SelfAddress.ToString();

    private static bool HoldsSlot(ActorSystem system) =>
        FollowReports.Of(system).Find(Group)!.Slots.Any(slot => slot.Holder == AddressOf(system));
}
