using Akka.Actor;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Scenarios.Deployments;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>n3 is recovered alone, and then the old member n1 returns with its data.</summary>
[Hazard(95)]
public sealed class SupersededReplicaTests
{
    private static readonly string Old = SimulatedGroup.AddressOf("n1");

    [Fact]
    public void Old_member_whose_log_the_successor_has_is_added_again_without_a_wipe() => Run(1, 3, group =>
    {
        RecoverWithoutN1(group, losesCommands: false);

        Assert.True(group.Await(group["n3"].AddMember("n1", Old)).IsDone);

        group.Until(() => group["n1"].Query<int[]>(new GetNotes(), ReadConsistency.Local), static read => read.Value is [1, 2, 5]);
    });

    [Fact]
    public void Old_member_with_lost_commands_keeps_them_until_the_operator_names_it() => Run(2, 3, group =>
    {
        var kept = RecoverWithoutN1(group, losesCommands: true);

        Assert.Contains("keeps its data", group.Await(group["n3"].AddMember("n1", Old)).Detail, StringComparison.Ordinal);
        var fault = group.Await(group["n1"].Status()).Fault;
        Assert.Contains($"lacks its entries from index {kept + 1} on", fault, StringComparison.Ordinal);
        Assert.EndsWith($"DiscardSupersededReplica with {Old}.", fault, StringComparison.Ordinal);

        Assert.True(group.Await(group["n3"].DiscardSupersededReplica(Old, discardLostCommands: true)).Value);
        Assert.True(group.Await(group["n3"].DiscardSupersededReplica(Old, discardLostCommands: true)) is { IsDone: true, Value: false });
        Assert.True(group.Until(() => group["n3"].AddMember("n1", Old), static added => added.IsDone).Value);
        Assert.Equal([1, 2, 5], group.Read("n1"));
    });

    [Fact]
    public void Old_member_whose_only_lost_entry_is_that_of_an_election_is_added_again() => Run(7, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.World.RunFor(TimeSpan.FromSeconds(2));
        group.Crash("n3", "n2", "n1");
        group.Start("n1", "n2");
        group.Read("n1");
        var last = group.Await(group["n1"].Status()).LastLogIndex;
        group.Crash("n1", "n2");
        group.Start("n3");
        Assert.True(group.Recover("n3").RecoveredIndex < last);
        Return(group);

        Assert.Null(group.Await(group["n3"].AddMember("n1", Old)).Detail);
    });

    [Fact]
    public void Old_member_keeps_lost_commands_that_only_its_copied_tables_have() => SimulatedWorld.Run(8, world =>
    {
        var group = new SimulatedGroup(world, Name, Props.Create<Disks.ScrubTests.Rows>(), ["n1", "n2", "n3", "n4", "n5"]);
        group.Start();
        group.Ask<int>("n1", new Note(1), Long);
        Checkpoint("n1");
        Array.ForEach(["n1", "n3"], node => world[node].Crash());
        group.Ask<int>("n2", new Note(2), Long);
        Checkpoint("n2");
        Array.ForEach(["n2", "n4", "n5"], node => world[node].Crash());

        // The tables are ahead of the log, as after a copy whose source has gone on writing.
        using (ITableFile source = FileOf("n2"), copy = FileOf("n1"))
            copy.Write(file => Checkpoints.Seal(file, TableSummary.Of(source)!, Checkpoints.RootOf(source)));
        group.Start("n3");
        world.RunUntil(At("n3").Recover(world.RunUntil(At("n3").InspectSurvivors(), Long), Confirmed), Long);
        group.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.False(world.RunUntil(At("n3").AddMember("n1", Old), Long).IsDone);

        var fault = world.RunUntil(At("n1").Status(), Long).Fault;
        Assert.True(fault?.Contains("cannot show that it has all", StringComparison.Ordinal), fault);

        SmrClient At(string node) => Smr.Get(world[node].System).Client(Name);

        ITableFile FileOf(string node) => world[node].Disk.Tables.Open(Assert.Single(world[node].Disk.Tables.List()), cacheBytes: 0);

        void Checkpoint(string node)
        {
            world.RunFor(TimeSpan.FromSeconds(2));
            Assert.True(world.RunUntil(At(node).TakeSnapshot(), Long).IsDone);
            world.RunFor(TimeSpan.FromSeconds(2));
        }
    });

    [Fact]
    public void Discarding_is_refused_for_a_working_replica_and_while_the_successor_is_down() => Run(3, 3, group =>
    {
        RecoverWithoutN1(group, losesCommands: true);
        Assert.Throws<ArgumentException>(() => { _ = group["n3"].DiscardSupersededReplica(Old, discardLostCommands: false); });
        Assert.Throws<ArgumentException>(() => { _ = group["n3"].DiscardSupersededReplica("n1", discardLostCommands: true); });
        Assert.Equal(SmrRejection.InvalidChange, Discard("n3", "n3").Rejection);
        Assert.Equal(SmrRejection.Unavailable, Discard("n3", "n2").Rejection);

        group.Crash("n3");

        Assert.Equal(SmrRejection.NoLeader, Discard("n1", "n1").Rejection);
        Assert.Equal(ReplicaFault.Superseded, group.Await(group["n1"].Status()).FaultKind);

        SmrResult<bool> Discard(string caller, string node) =>
            group.Await(group[caller].DiscardSupersededReplica(SimulatedGroup.AddressOf(node), discardLostCommands: true));
    });

    [Fact]
    public void Old_member_keeps_its_log_after_a_fork_that_records_no_terms() => Run(4, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.World.RunFor(TimeSpan.FromSeconds(2));
        EarlierLevel.Leave(8, group.World.Nodes);
        group.Start("n3");
        group.Recover("n3");
        group.Write("n3", 5, 1);
        Return(group);

        Assert.False(group.Await(group["n3"].AddMember("n1", Old)).IsDone);

        Assert.Contains("cannot show that it has all", group.Await(group["n1"].Status()).Fault, StringComparison.Ordinal);
        Assert.True(group.Await(group["n3"].DiscardSupersededReplica(Old, discardLostCommands: true)).Value);
    }, $"akka.smr-upgrade.hold-feature-level = {FeatureLevels.Previous}");

    [Fact]
    public void Old_member_keeps_events_that_the_recovery_has_trimmed() => Run(5, 3, group =>
    {
        group.Write("n1", 1, 3, padding: 40_000);
        group.World.RunFor(TimeSpan.FromSeconds(2));
        group.Crash("n1");
        group.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.True(group.Await(group["n3"].TakeSnapshotOn(new GroupMember("n3", SimulatedGroup.AddressOf("n3"), ""))).IsDone);
        group.World.RunFor(TimeSpan.FromSeconds(1));
        group.Crash("n2", "n3");
        var rows = group.World["n3"].Disk.Snapshots.Rows;
        var events = rows.Keys.Single(static id => id.EndsWith("-events", StringComparison.Ordinal));
        rows.Of(events).Select(static row => row.Key).ToList().ForEach(number => rows.Set(events, number, null));
        group.Start("n3");
        group.Recover("n3");
        Return(group);

        Assert.False(group.Await(group["n3"].AddMember("n1", Old)).IsDone);

        Assert.Contains("has lost published events", group.Await(group["n1"].Status()).Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Corrupt_old_member_is_repaired_only_after_the_operator_names_it() => Run(6, 3, group =>
    {
        RecoverWithoutN1(group, losesCommands: true);
        group.Crash("n1");
        var disk = group.World["n1"].Disk;
        var records = disk.PersistenceIds.Single(static id => id.StartsWith($"smr:{Name}:n1:", StringComparison.Ordinal));
        disk.Damage(records, disk.EventsOf(records)[2]);
        group.Start("n1");
        group.AwaitStatus("n1", static status => status.Fault?.Contains("DiscardSupersededReplica", StringComparison.Ordinal) == true);

        Assert.True(group.Await(group["n3"].DiscardSupersededReplica(Old, discardLostCommands: true)).Value);

        group.Until(() => group["n3"].AddMember("n1", Old), static added => added.IsDone);
    });

    /// <summary>Returns the last index that the recovery has kept.</summary>
    private static long RecoverWithoutN1(RecoveryWorld group, bool losesCommands)
    {
        group.Write("n1", 1, 2);
        group.World.RunFor(TimeSpan.FromSeconds(2));
        if (losesCommands)
        {
            group.Crash("n3");
            group.Write("n1", 3, 2);
        }

        group.Crash("n1", "n2");
        if (losesCommands)
            group.Start("n3");
        var kept = group.Recover("n3").RecoveredIndex;
        group.Write("n3", 5, 1);
        Return(group);
        return kept;
    }

    private static void Return(RecoveryWorld group)
    {
        group.Start("n1");
        group.AwaitStatus("n1", static status => status.FaultKind == ReplicaFault.Superseded);
    }
}
