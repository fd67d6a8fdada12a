using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Replicas that find their storage corrupt when they start. No operator acts unless the test says so.</summary>
public sealed class RepairTests
{
    private static readonly TimeSpan ManyTimeouts = TimeSpan.FromSeconds(15);

    [Theory]
    [InlineData(nameof(CorruptedPart.EarlierRecord), true)]
    [InlineData(nameof(CorruptedPart.MissingRecord), true)]
    [InlineData(nameof(CorruptedPart.Snapshot), true)]
    [InlineData(nameof(CorruptedPart.LastRecord), false)]
    [InlineData(nameof(CorruptedPart.StorageId), false)]
    [InlineData(nameof(CorruptedPart.HighWaterMark), false)]
    public void Member_of_a_quiesced_group_is_repaired_and_deletes_the_corrupt_data(string part, bool keepsId) => Run(1, 3, group =>
    {
        var (_, b, _) = Prepare(group);
        group.AwaitStatus(b, static status => status.IsAsleep);
        var before = Report(group, b).Self.Identity;
        var corrupt = Corrupt(group, b, Enum.Parse<CorruptedPart>(part));
        group.Start(b);

        AwaitRepair(group, b, notes: 6);

        group.AwaitStatus(b, static status => status.Storage is { Repair: null, Corruptions: 1, Repairs: 1 });
        Assert.Equal(keepsId, Report(group, b).Self.Identity == before);
        Assert.Equal(Enumerable.Range(1, 6), group.Events(b, 6));
        group.World.RunUntil(() => !Rows(group, b).Overlaps(corrupt) && group.World[b].Disk.PersistenceIds.Count == 2, Long);
        group.Crash(b);
        group.Start(b);
        AwaitRepair(group, b, notes: 6);
    }, "akka.smr.group.raft.sleep-after = 1 s");

    [Theory]
    [InlineData(nameof(CorruptedPart.Snapshot))]
    [InlineData(nameof(CorruptedPart.HighWaterMark))]
    public void Repair_does_not_wait_for_the_restart_interval(string part) => Run(1, 3, group =>
    {
        var (_, b, _) = Prepare(group);
        Corrupt(group, b, Enum.Parse<CorruptedPart>(part));
        group.Start(b);

        group.World.RunFor(ManyTimeouts);

        Assert.True(group.Await(group[b].Status()).Storage is { Repair: null, Repairs: 1 });
    }, "akka.smr.group.journal-restart-interval = 10 m");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Repair_waits_for_the_only_intact_copy_and_recovery_still_works(bool returns) => Run(2, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        group.Crash(c);
        group.Write(a, 7, 1);
        group.Crash(a);
        Corrupt(group, b, CorruptedPart.EarlierRecord);
        group.Start(c);

        AssertStaysCorrupt(group, b, $"Bring back {a}.");

        Assert.Null(group.Await(group[c].Status()).Leader);
        if (returns)
        {
            group.Start(a);
            AwaitRepair(group, b, notes: 7);
            return;
        }

        Assert.True(group.Inspect(c).MayLoseCommands);
        group.Recover(c);
        Assert.Equal(6, group.Read(c).Length);
        group.AwaitStatus(b, static status => status.Fault!.Contains("continues as", StringComparison.Ordinal));
    });

    [Theory]
    [InlineData(nameof(CorruptedPart.EarlierRecord))]
    [InlineData(nameof(CorruptedPart.Snapshot))]
    public void Corrupt_member_does_not_revive_the_old_group_after_a_recovery_and_a_restart(string part) => Run(12, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        group.Crash(c);
        group.Write(a, 7, 1);
        group.Crash(a);
        Corrupt(group, b, Enum.Parse<CorruptedPart>(part));
        group.Start(b, c);
        group.AwaitStatus(b, static status => status.FaultKind == ReplicaFault.StorageDamaged);
        var recovery = group[c].Recover(group.Inspect(c), Confirmed);
        group.Until(() => Inspect(group, c), static report => report.RecoveryFence.IsSet || report.Group.Epoch > 0);
        group.Crash(b);
        group.Await(recovery);
        group.Crash(c);

        group.Start(a, b);
        group.World.RunFor(ManyTimeouts);

        Assert.False(group.Await(group[a].Execute<int>(new Note(8))).IsDone);
        Assert.False(group.Await(group[b].Status()).IsHealthy);
    });

    [Fact]
    public void Member_whose_high_water_mark_is_missing_is_repaired() => Run(13, 3, group =>
    {
        var (_, b, _) = Prepare(group);
        group.Crash(b);
        Remove(group.World[b].Disk.Snapshots.Rows, parts: 5);
        group.Start(b);

        AwaitRepair(group, b, notes: 6);
    });

    [Fact]
    public void Member_without_its_records_and_its_mark_helps_to_elect_no_shorter_log() => Run(14, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        group.Crash(c);
        group.Write(a, 7, 1);
        group.Crash(a, b);
        Remove(group.World[b].Disk.Snapshots.Rows, parts: 5);
        Remove(group.World[b].Disk.Journal.Rows, parts: 4);
        group.Start(b, c);
        group.World.RunFor(ManyTimeouts);
        group.Start(a);

        Assert.Equal(7, group.Read(c).Length);
    });

    [Fact]
    public void Member_that_loses_its_source_during_the_repair_elects_no_shorter_log() => Run(3, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        group.Crash(c);
        group.Write(a, 7, 1);
        var corrupt = Corrupt(group, b, CorruptedPart.EarlierRecord);
        group.Start(b);
        group.World.RunUntil(() => group.World[b].Disk.Journal.Pending > 0, Long);
        group.Crash(a);
        group.Start(c);

        group.World.RunFor(ManyTimeouts);

        Assert.Contains($"Bring back {a}.", group.Await(group[b].Status()).Storage!.Repair, StringComparison.Ordinal);
        Assert.NotEqual(default, Report(group, b).VoteFloor);
        Assert.Null(group.Await(group[c].Status()).Leader);
        Assert.Superset(corrupt, Rows(group, b));
        Assert.True(group.Inspect(c) is { NeedsRecovery: true, MayLoseCommands: true });
        group.Recover(c);
        AwaitRepair(group, b, notes: 6);
    });

    [Fact]
    public void Two_corrupt_snapshots_of_three_are_repaired_by_the_third_member() => Run(4, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        var term = group.Await(group[a].Status()).Term;
        group.Crash(a);
        var corrupt = Corrupt(group, b, CorruptedPart.Snapshot);
        Corrupt(group, c, CorruptedPart.Snapshot);
        group.Start(b, c);
        group.World.RunFor(ManyTimeouts);
        Assert.Equal(term, group.AwaitStatus(b, static status => status.FaultKind == ReplicaFault.StorageDamaged).Term);
        Assert.Superset(corrupt, Rows(group, b));

        group.Start(a);

        AwaitRepair(group, b, notes: 6);
        AwaitRepair(group, c, notes: 6);
    });

    [Fact]
    public void Member_with_an_intact_last_record_restores_the_majority() => Run(5, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        group.Crash(c);
        Corrupt(group, b, CorruptedPart.EarlierRecord);
        group.World.RunFor(ManyTimeouts);
        group.Start(b);

        group.Write(a, 7, 1);

        AwaitRepair(group, b, notes: 7);
    });

    [Fact]
    public void Member_without_its_last_record_waits_for_a_majority_of_the_others() => Run(6, 3, group =>
    {
        var (_, b, c) = Prepare(group);
        group.Crash(c);
        Corrupt(group, b, CorruptedPart.LastRecord);
        group.World.RunFor(ManyTimeouts);
        AssertStaysCorrupt(group, b, $"Bring back {c}.");

        group.Start(c);

        AwaitRepair(group, b, notes: 6);
    });

    [Theory]
    [InlineData(nameof(CorruptedPart.EarlierRecord))]
    [InlineData(nameof(CorruptedPart.LastRecord))]
    public void Repair_survives_a_crash_at_every_write_and_further_corruption(string name) => Run(7, 3, group =>
    {
        var ((_, b, _), part) = (Prepare(group), Enum.Parse<CorruptedPart>(name));
        for (var (step, isInterrupted) = (1, true); isInterrupted; step++)
        {
            Corrupt(group, b, part);
            group.Start(b);
            var end = group.World.Now + TimeSpan.FromSeconds(0.9);
            isInterrupted = group.RunToDiskStep(b, step, () => group.World.Now > end);
            group.Crash(b);
            if (step % 3 == 0)
                DiskCorruption.Inject(group.World[b].Disk, new SeededRandom((ulong)step), part);
            group.Start(b);
            AwaitRepair(group, b, notes: 6);
            group.World.RunUntil(() => group.World[b].Disk.PersistenceIds.Count == 2, Long);
            Assert.True(isInterrupted || step > 6, $"The repair had only {step} steps.");
        }
    });

    [Fact]
    public void Member_on_an_old_copy_of_its_disk_takes_a_new_storage_id() => Run(8, 3, group =>
    {
        var (a, b, _) = Prepare(group);
        var (image, before) = (new DiskImage(group.World[b]), Report(group, b).Self.Identity);
        group.Write(a, 7, 1);
        AwaitRepair(group, b, notes: 7);
        group.Crash(b);
        image.Restore();
        group.Start(b);

        AwaitRepair(group, b, notes: 7);

        Assert.NotEqual(before, Report(group, b).Self.Identity);
    });

    [Fact]
    public void Corrupt_member_with_commands_that_the_group_has_lost_keeps_them() => Run(9, 3, group =>
    {
        var (a, b, c) = Prepare(group);
        var image = new DiskImage(group.World[a]);
        group.Crash(c);
        group.Write(a, 7, 3);
        Corrupt(group, b, CorruptedPart.EarlierRecord);
        group.Crash(a);
        image.Restore();
        group.Start(a, c);
        group.Write(a, 20, 1);

        AssertStaysCorrupt(group, b, "two histories");
    });

    [Fact]
    public void Removed_member_does_not_add_itself_again() => Run(10, 3, group =>
    {
        var (a, b, _) = Prepare(group);
        var corrupt = Corrupt(group, b, CorruptedPart.LastRecord);
        Assert.True(group.Await(group[a].RemoveMember(b)).IsDone);
        group.Start(b);

        group.AwaitStatus(b, static status => status.FaultKind == ReplicaFault.NotAMember);
        group.World.RunFor(ManyTimeouts);

        Assert.Equal(2, group.Await(group[a].Status()).Members.Count);
        Assert.Superset(corrupt, Rows(group, b));
    });

    [Theory]
    [InlineData(1, "on", "restore a backup")]
    [InlineData(3, "off", "wipe its journal")]
    public void Replica_stays_stopped_without_other_members_or_with_repair_off(int nodes, string repair, string remedy) =>
        Run(11, nodes, group =>
        {
            group.Write("n1", 1, 6);
            Corrupt(group, "n1", CorruptedPart.EarlierRecord);

            AssertStaysCorrupt(group, "n1", remedy);
        }, $"akka.smr.group.repair = {repair}");

    [Theory]
    [InlineData(Troubles.Corruption | Troubles.Kills | Troubles.Partitions, true)]
    [InlineData(~(Troubles.All & ~Troubles.Clocks), false)]
    public void Nemesis_corrupts_storage_only_on_request(Troubles troubles, bool corrupts) => SimulatedCluster.Run<Notebook>(
        seeds: 1,
        cluster =>
        {
            cluster.StartClients(1, static random => new Note(random.Next(1000), ""));
            cluster.StartNemesis(troubles);
            cluster.RunFor(TimeSpan.FromSeconds(30));
            Assert.Equal(corrupts, cluster.World.Nodes.Any(static node => node.Disk.IsDamaged));
        },
        new SimulatedClusterSettings { Config = ConfigurationFactory.ParseString("akka.smr.group.raft.snapshot-after-entries = 20") });

    /// <summary>Gives all members a snapshot and later entries. Returns the leader first.</summary>
    private static (string A, string B, string C) Prepare(RecoveryWorld group)
    {
        string[] nodes = ["n1", "n2", "n3"];
        group.Write("n1", 1, 3);
        group.World.RunFor(TimeSpan.FromSeconds(1));
        Array.ForEach(nodes, node => group.Await(group.Replica(node).Ask<object>(DemandSnapshot.Instance)));
        group.Write("n1", 4, 3);
        group.World.RunFor(TimeSpan.FromSeconds(3));
        var leader = group.Await(group["n1"].Status()).Leader!;
        return (leader, nodes.First(node => node != leader), nodes.Last(node => node != leader));
    }

    /// <summary>Stops a node, and returns the corrupt row.</summary>
    private static HashSet<byte[]> Corrupt(RecoveryWorld group, string node, CorruptedPart part)
    {
        group.Crash(node);
        var intact = Rows(group, node);
        Assert.NotNull(DiskCorruption.Inject(group.World[node].Disk, new SeededRandom(group.World.Seed), part));
        return [.. Rows(group, node).Except(intact)];
    }

    /// <summary>Removes all rows of the persistence id that has this many parts.</summary>
    private static void Remove(DiskRows rows, int parts)
    {
        var id = rows.Keys.Single(id => id.Split(':').Length == parts && rows.Of(id).Count > 0);
        rows.Of(id).ToList().ForEach(row => rows.Set(id, row.Key, null));
    }

    private static HashSet<byte[]> Rows(RecoveryWorld group, string node) =>
    [
        .. new[] { group.World[node].Disk.Journal.Rows, group.World[node].Disk.Snapshots.Rows }
            .SelectMany(static rows => rows.Keys.SelectMany(rows.Of)).Select(static row => row.Value),
    ];

    private static SurvivorReport Report(RecoveryWorld group, string node) => group.Await(Inspect(group, node));

    private static Task<SurvivorReport> Inspect(RecoveryWorld group, string node) =>
        group.Replica(node).Ask<SurvivorReport>(new RecoveryRequest(Name, RecoveryStep.Inspect));

    private static void AwaitRepair(RecoveryWorld group, string node, int notes)
    {
        group.Until(
            () => Inspect(group, node),
            report => report is { CanRepair: true, Fault: null, Configuration: { Intent: null } members }
                && members.Find(report.Self.Identity) is { IsVoter: true } && report.CommitIndex == report.Last.Index.Value);
        var read = group.Until(() => group[node].Query<int[]>(new GetNotes(), ReadConsistency.Local), one => one.Value?.Length == notes);
        Assert.Equal(Enumerable.Range(1, notes), read.Value!);
    }

    private static void AssertStaysCorrupt(RecoveryWorld group, string node, string remedy)
    {
        var before = Rows(group, node);
        group.Start(node);
        group.World.RunFor(ManyTimeouts);
        var status = group.Await(group[node].Status());
        Assert.Equal(ReplicaFault.StorageDamaged, status.FaultKind);
        Assert.Contains(remedy, status.Fault, StringComparison.Ordinal);
        Assert.True(before.SetEquals(Rows(group, node)));
    }
}
