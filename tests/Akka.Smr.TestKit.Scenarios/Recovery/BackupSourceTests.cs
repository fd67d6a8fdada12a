using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Backups of a single group through a node whose replica lacks the data.</summary>
public sealed class BackupSourceTests
{
    [Fact]
    public void Backup_through_a_witness_is_read_from_another_member() => RunStopped(1, sites =>
    {
        sites.Witness = "e3";
        sites.Start([.. East, .. West]);
        AssertComplete(sites.Write("e1", 1, 3), sites.Await(sites["e3"].Backup(Stream.Null)));
    });

    [Fact]
    public void Backup_through_a_stopped_replica_is_read_from_another_member() => RecoveryWorld.Run(1, 3, group =>
    {
        var index = group.Write("n1", 1, 6);
        Corrupt(group.World["n2"], CorruptedPart.EarlierRecord);
        group.Start("n2");
        group.AwaitStatus("n2", static status => status.FaultKind == ReplicaFault.StorageDamaged);

        AssertComplete(index, group.Await(group["n2"].Backup(Stream.Null)));
    }, "akka.smr.group.repair = off");

    [Fact]
    public void Replica_that_has_discarded_its_log_gives_no_backup_without_a_leader() => RecoveryWorld.Run(1, 3, group =>
    {
        group.Write("n1", 1, 6);
        group.World.RunFor(TimeSpan.FromSeconds(3));
        Corrupt(group.World["n2"], CorruptedPart.EarlierRecord);
        group.Start("n2");
        group.World.RunUntil(() => group.World["n2"].Disk.Journal.Pending > 0, Long);
        group.Crash("n1", "n3");
        group.World.RunFor(TimeSpan.FromSeconds(5));

        var rejected = Assert.Throws<SmrRejectedException>(() => group.Await(group["n2"].Backup(Stream.Null)));

        Assert.Contains("repair", rejected.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Standby_replica_gives_no_incomplete_backup_or_state_during_its_repair() => Run(1, sites =>
    {
        var index = sites.Write("e1", 1, 40, padding: 40_000);
        sites.AwaitCaughtUp("w1");
        sites.World.RunFor(TimeSpan.FromSeconds(3));
        Corrupt(sites.World["w1"], CorruptedPart.EarlierRecord);
        sites.Start("w1");

        var (backups, reads) = (new List<Task<BackupInfo>>(), new List<Task<SmrResult<int[]>>>());
        for (; backups.Count < 30; sites.World.RunFor(TimeSpan.FromMilliseconds(70)))
        {
            backups.Add(sites["w1"].Backup(Stream.Null));
            reads.Add(sites["w1"].Query<int[]>(new GetNotes(), ReadConsistency.Local));
        }

        sites.World.RunUntil(() => backups.TrueForAll(static backup => backup.IsCompleted), Long);
        Assert.InRange(backups.Where(static one => !one.IsFaulted).Min(one => sites.Await(one).Groups[0].Index), index, long.MaxValue);
        Assert.Equal(40, reads.Select(sites.Await).Where(static read => read.IsDone).Min(static read => read.Value!.Length));
    });

    private static void AssertComplete(long index, BackupInfo backup) =>
        Assert.True(backup.Groups is [{ IsConfirmed: true } group] && group.Index >= index);

    private static void Corrupt(SimulatedNode node, CorruptedPart part)
    {
        node.Crash();
        Assert.NotNull(DiskCorruption.Inject(node.Disk, new SeededRandom(1), part));
    }
}
