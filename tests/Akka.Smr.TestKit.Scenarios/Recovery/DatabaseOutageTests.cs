using Akka.Actor;
using Akka.Smr.Observability;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>All members' journals and snapshot stores fail for a while, as a shared database does during maintenance.</summary>
public sealed class DatabaseOutageTests
{
    private const int MoreThanAllAttempts = 1000;

    [Theory]
    [InlineData(36)]
    [InlineData(100)]
    public void Group_serves_within_five_seconds_of_the_return_and_does_not_report_each_retry(int seconds) => Run(1, 3, group =>
    {
        var (world, faults) = (group.World, new List<SmrReplicaFaulted>());
        group.Write("n1", 1, 3);
        var system = world["n1"].System;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(faults))), typeof(SmrReplicaFaulted));
        foreach (var node in world.Nodes)
        {
            for (var i = 0; i < MoreThanAllAttempts; i++)
            {
                node.Disk.FailNextRead();
                node.Disk.FailNextWrite();
            }
        }

        var lost = group["n1"].Execute<int>(new Note(0));
        world.RunFor(TimeSpan.FromSeconds(seconds));
        Assert.False(group.Await(lost).IsDone);
        foreach (var node in world.Nodes)
            node.Disk.CancelFaults();
        var returned = world.Now;

        group.Write("n1", 4, 1);

        Assert.InRange(world.Now - returned, TimeSpan.Zero, TimeSpan.FromSeconds(5));
        Assert.InRange(faults.Count, 1, 5);
    });

    [Theory]
    [InlineData(40)]
    [InlineData(100)]
    public void Group_serves_within_five_seconds_after_a_database_that_only_reads_accepts_writes_again(int seconds) => Run(1, 3, group =>
    {
        var world = group.World;
        group.Write("n1", 1, 3);
        foreach (var node in world.Nodes)
        {
            for (var i = 0; i < MoreThanAllAttempts; i++)
                node.Disk.FailNextWrite();
        }

        var lost = group["n1"].Execute<int>(new Note(0));
        world.RunFor(TimeSpan.FromSeconds(seconds));
        Assert.False(group.Await(lost).IsDone);
        foreach (var node in world.Nodes)
            node.Disk.CancelFaults();
        var returned = world.Now;

        group.Write("n1", 4, 1);

        Assert.InRange(world.Now - returned, TimeSpan.Zero, TimeSpan.FromSeconds(5));
    });

    private sealed class Listener(List<SmrReplicaFaulted> faults) : UntypedActor
    {
        protected override void OnReceive(object message) => faults.Add((SmrReplicaFaulted)message);
    }
}
