using Akka.Actor;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests a region with <c>follow-cluster</c> whose only folder is lost.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class RegionLossTests
{
    [Fact]
    public void Empty_folder_is_refused_until_a_restore_which_applies_only_once() => SimulatedWorld.Run(1, world =>
    {
        using var folder = new TemporaryFolder();
        var directory = folder.Path.Replace('\\', '/');
        var backup = $"{directory}/_cluster-20260101T010000Z.backup";
        var cluster = new ClusterWorld(world, size: 1);
        Start("n1", restoreFrom: "");
        Assert.True(cluster.Transact("n1").IsDone);
        Assert.StartsWith("node-", cluster["n1"].Groups[0].Node, StringComparison.Ordinal);
        cluster.Await(cluster["n1"].Backup(backup, new BackupOptions { Except = [Group] }));

        Start("n2", restoreFrom: "");
        Assert.Matches($"region \"{Region}\" was bootstrapped before.*{Path.GetFileName(backup)}.*{Region}.region.founded", FaultOf("n2"));

        Start("n3", backup);
        Assert.NotNull(RegionExtension.Find(world["n3"].System, Region)!.Plan.RestoredFrom);

        Start("n4", backup);
        Assert.Contains("was already restored", FaultOf("n4"), StringComparison.Ordinal);

        string? FaultOf(string node) => cluster.Await(cluster[node].Status($"{Region}.0")).Fault;

        void Start(string node, string restoreFrom)
        {
            world.Nodes.FirstOrDefault(static earlier => earlier.State == NodeState.Running)?.Kill();
            var system = cluster.AddPlain(node, $$"""
                akka.smr.node-name = ""
                akka.smr.regions.{{Region}} {
                  restore-from = "{{restoreFrom}}"
                  group { follow-cluster = on, backup.directory = "{{directory}}" }
                }
                """);
            Smr.Get(system).StartAggregates(Region, Props.Create<Ledger>());
            world.RunFor(TimeSpan.FromSeconds(14));
        }
    });
}
