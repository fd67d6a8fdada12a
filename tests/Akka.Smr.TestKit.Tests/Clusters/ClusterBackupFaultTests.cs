using Akka.Smr.Clients.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.TestKit.Tests.Zones;
using Xunit;
using static Akka.Smr.TestKit.Tests.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Takes the backup of a cluster while the caller's own replica, its node or a leader fails.</summary>
public sealed class ClusterBackupFaultTests
{
    [Fact]
    public void Backup_through_a_node_whose_replica_is_down_or_diverged_comes_from_the_leader() => Run((world, group) =>
    {
        world["a2"].Disk.Fill();
        var index = group.Write("a1");
        world.RunFor(Seconds(10));
        Assert.Equal("Resting", group.StatusOf("a2").Role);
        Assert.True(group.Await(Backup(world)).Groups[0].Index >= index);

        world["a2"].Disk.Free();
        group.Start("a2", step: 2);
        world.RunFor(Seconds(2));
        Assert.Equal(ReplicaFault.Diverged, group.StatusOf("a2").FaultKind);
        Assert.True(group.Await(Backup(world)).Groups[0].Index >= index);
    });

    [Fact]
    public void Backup_through_a_starting_replica_notices_a_group_that_only_other_nodes_have() => Run((world, group) =>
    {
        var other = world["a3"].System;
        Smr.Get(other).StartProxy(GroupSettings.Create(Name, other.Settings.Config) with { Name = "other" });
        world["a2"].Disk.ReadLatency = Latency.Of(Seconds(4));
        group.Start("a2");

        Assert.Contains("has not started other", RejectionOf(world, Backup(world)).Message);
    });

    [Fact]
    public void Backup_is_rejected_if_its_node_stops_while_it_asks_the_other_nodes() => Run((world, _) =>
    {
        world["a3"].Kill();
        var backup = Backup(world);
        world.RunFor(Seconds(1));

        world["a2"].System.Stop(Smr.Get(world["a2"].System).Guardian);

        Assert.Equal(SmrRejection.NodeLeaving, RejectionOf(world, backup).Reason);
    });

    [Fact]
    public void Unanswered_cut_names_the_remedy_for_slow_handlers() => Run((world, group) =>
    {
        var source = new BackupSource(group["a2"], id: 1, withEvents: true, CancellationToken.None);
        world.RunUntil(source.Take(CutStep.Prepare), Seconds(10));
        world.RunUntil(source.Take(CutStep.Pause), Seconds(10));

        world["a1"].Pause();

        Assert.Contains("raise request-timeout", RejectionOf(world, source.Take(CutStep.Cut)).Message);
    });

    private static void Run(Action<SimulatedWorld, ZoneWorld> script) => SimulatedWorld.Run(1, world =>
    {
        var group = new ZoneWorld(world, "a1 a2 a3");
        if (group.Leader != "a1")
            group.TransferTo("a1");
        group.Write("a1");
        script(world, group);
    });

    private static Task<BackupInfo> Backup(SimulatedWorld world) => Smr.Get(world["a2"].System).Backup(Stream.Null);

    private static SmrRejectedException RejectionOf(SimulatedWorld world, Task call)
    {
        world.RunUntil(() => call.IsCompleted, Seconds(60));
        return Assert.IsType<SmrRejectedException>(call.Exception?.InnerException);
    }
}
