using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.TestKit.Scenarios.Zones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Zones.ZoneWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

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
        StartPrivateGroup(world);
        world["a2"].Disk.ReadLatency = Latency.Of(Seconds(4));
        group.Start("a2");

        Assert.Contains("has not started other", RejectionOf(world, Backup(world)).Message);
    });

    [Fact]
    public void Backup_with_a_node_down_names_that_node() => Run((world, group) =>
    {
        Assert.Empty(group.Await(Backup(world)).SilentNodes);
        world["a3"].Kill();

        Assert.Equal([SimulatedGroup.AddressOf("a3")], group.Await(Backup(world)).SilentNodes);
    });

    [Fact]
    public void Restore_of_a_group_that_only_a_silent_node_had_names_that_node() => Run((world, group) =>
    {
        var file = Path.GetTempFileName();
        StartPrivateGroup(world);
        world["a3"].Kill();
        group.Await(Smr.Get(world["a2"].System).Backup(file));

        var refused = Record.Exception(() => RestorePoint.Find(file, time: null).Read("other"));

        File.Delete(file);
        Assert.Contains(SimulatedGroup.AddressOf("a3"), Assert.IsType<InvalidDataException>(refused).Message);
    });

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Node_without_the_plugin_is_silent_if_it_is_down_or_a_member(bool runs, bool isMember) => Run((world, group) =>
    {
        var (system, node) = (world["a2"].System, Address.Parse(SimulatedGroup.AddressOf("a3")));
        world["a3"].Kill();
        if (runs)
            world["a3"].Restart();
        world.RunFor(Seconds(10));
        var caller = new TaskRequestCompletion<Dictionary<Address, NodeInventory?>>(Continuations.In(system));

        Smr.Get(system).Guardian.Tell(new SurveyInventories([node], new HashSet<Address>(isMember ? [node] : []), caller));

        Assert.Equal(runs && !isMember ? [] : [null], group.Await(caller.Result).Value!.Values.ToArray());
    });

    [Fact]
    public void Group_that_a_silent_node_has_named_earlier_is_omitted_only_on_request() => Run((world, group) =>
    {
        StartPrivateGroup(world);
        Assert.Contains("has not started other", RejectionOf(world, Backup(world)).Message);
        world["a3"].Kill();

        Assert.Contains("It had other", RejectionOf(world, Backup(world)).Message);
        Assert.Equal(["other"], group.Await(Smr.Get(world["a2"].System).Backup(Stream.Null, new() { Except = ["other"] })).Omitted);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Schedule_continues_without_a_node_unless_its_previous_file_has_more_groups(bool hasMore) => Run((world, group) =>
    {
        var folder = Directory.CreateTempSubdirectory("akka-smr-backup-");
        if (hasMore)
            StartPrivateGroup(world);
        group.Await(Smr.Get(world["a3"].System).Backup(Path.Combine(folder.FullName, "_cluster-20250101T000000Z.backup")));
        world["a3"].Kill();

        world["a2"].Reconfigure($"akka.smr.backup {{ directory = \"{folder.FullName.Replace('\\', '/')}\", interval = 20 s }}");
        group.Start("a2");
        world.RunFor(Seconds(35));

        var silent = folder.GetFiles("*.backup").Select(static file => SmrBackups.Describe(file.FullName).SilentNodes.Count).ToList();
        folder.Delete(recursive: true);
        Assert.Equal(hasMore ? [0] : [0, 1], silent.Order());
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

    /// <summary>Starts a group that only a3 knows.</summary>
    private static void StartPrivateGroup(SimulatedWorld world)
    {
        var system = world["a3"].System;
        var settings = GroupSettings.Create(Name, system.Settings.Config);
        Smr.Get(system).Start(settings with { Name = "other", Members = [settings.Members[2]] }, Props.Create<NamedCounter>("a3", 1));
        world.RunFor(Seconds(5));
    }

    private static Task<BackupInfo> Backup(SimulatedWorld world) => Smr.Get(world["a2"].System).Backup(Stream.Null);

    private static SmrRejectedException RejectionOf(SimulatedWorld world, Task call)
    {
        world.RunUntil(() => call.IsCompleted, Seconds(60));
        return Assert.IsType<SmrRejectedException>(call.Exception?.InnerException);
    }
}
