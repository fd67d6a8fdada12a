using Akka.Actor;
using Akka.Smr.Storage.Cleanup;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>n3 starts from an old copy of its volume, and continues with n2, which lags. Then n1 returns with the lost commands.</summary>
[Hazard(101)]
public sealed class OldVolumeTests
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "akka.smr.group.raft.trailing-entries = 0")]
    [InlineData(false, "akka.smr.group.digest-interval-entries = 0")]
    public void Returning_member_stops_and_a_recovery_from_it_keeps_the_lost_commands(bool compacts, string config) => Run(
        1,
        3,
        group =>
        {
            Fork(group, compacts);
            Assert.DoesNotContain(3, group.Read("n1", ReadConsistency.Local));
            Assert.Equal([1, 2, .. Enumerable.Range(10, 9)], group.Read("n1"));

            group.Crash("n1", "n2", "n3");
            group.Start("n1");
            AwaitFault(group);
            group.Recover("n1");

            Assert.Equal([1, 2, 3], group.Read("n1"));
        },
        config);

    [Fact]
    public void Stopped_member_is_not_erased_and_rejoins_once_it_is_wiped() => Run(2, 3, group =>
    {
        Fork(group, compacts: false);
        var (system, erased) = (group.World["n1"].System, new TaskCompletionSource<Erased>());
        var eraser = Smr.Get(system).EraserOf(GroupSettings.Create(Name, system.Settings.Config));
        system.ActorOf(Props.Create(() => new EraserParent(eraser, erased)));
        Assert.Contains("TwoHistories", group.Await(erased.Task).Failure, StringComparison.Ordinal);

        group.Wipe("n1");
        group.Start("n1");

        // Akka.Remote can tell a node that returns at once that it is quarantined. The documented remedy is another restart.
        group.World.RunFor(Settling);
        if (group.Await(group["n1"].Status()).FaultKind == ReplicaFault.Quarantined)
        {
            group.Crash("n1");
            group.World.RunFor(Settling);
            group.Start("n1");
        }

        group.Until(() => group["n2"].AddMember("n1", SimulatedGroup.AddressOf("n1")), static added => added.IsDone);

        group.AwaitStatus("n1", static status => status.IsHealthy);
    });

    [Fact]
    public void Recovery_is_refused_while_the_survivors_have_two_histories() => Run(3, 3, group =>
    {
        Fork(group, compacts: false);
        group.Crash("n3");

        var plan = group.Inspect("n2");
        Assert.Contains("two histories", plan.Obstacle, StringComparison.Ordinal);
        Assert.Throws<SmrRejectedException>(() => group.Await(group["n2"].Recover(plan, Confirmed)));

        group.Crash("n2");
        group.Recover("n1");
        Assert.Equal([1, 2, 3], group.Read("n1"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Member_that_was_removed_while_it_was_down_reports_the_lost_commands(bool knowsIt) => Run(4, 3, group =>
    {
        Fork(group, compacts: false, removes: true, hasRemovedItself: knowsIt);

        group.Crash("n1", "n2", "n3");
        group.Start("n1");

        AwaitFault(group);
    });

    private static void Fork(RecoveryWorld group, bool compacts, bool removes = false, bool hasRemovedItself = false)
    {
        group.Write("n1", 1, 2);
        group.World.RunFor(Settling);
        var image = new DiskImage(group.World["n3"]);
        group.Crash("n2");
        group.Write("n1", 3, 1);
        if (hasRemovedItself)
            RemoveWhileLeading(group);
        group.World.RunFor(Settling);
        group.Crash("n1", "n3");

        image.Restore();
        group.Start("n2", "n3");
        group.Write("n2", 10, 8);
        group.Crash("n2", "n3");
        group.Start("n2", "n3");
        group.Write("n2", 18, 1);
        group.World.RunFor(Settling);
        foreach (var node in compacts ? (string[])["n2", "n3"] : [])
            Assert.True(group.Await(group[node].TakeSnapshot()).IsDone);
        if (removes)
            group.Until(() => group["n2"].RemoveMember("n1"), static removed => removed.IsDone);

        group.Start("n1");
        AwaitFault(group);
    }

    /// <summary>A leader has the entry of its own removal. The change needs n2, whose disk is then put back too.</summary>
    private static void RemoveWhileLeading(RecoveryWorld group)
    {
        var image = new DiskImage(group.World["n2"]);
        group.Start("n2");
        group.Until(() => group["n1"].TransferLeadership("n1"), static transferred => transferred.IsDone);
        group.Until(() => group["n1"].RemoveMember("n1"), static removed => removed.IsDone);
        group.Crash("n2");
        image.Restore();
    }

    private static void AwaitFault(RecoveryWorld group) =>
        group.AwaitStatus("n1", static status => status is { FaultKind: ReplicaFault.TwoHistories, IsHealthy: false });

    private sealed class EraserParent(Props eraser, TaskCompletionSource<Erased> erased) : UntypedActor
    {
        protected override void PreStart() => Context.ActorOf(eraser);

        protected override void OnReceive(object message) => erased.SetResult((Erased)message);
    }
}
