using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Journals and snapshot stores that go back to an earlier state together, while their nodes keep running.</summary>
public sealed class DatabaseFailoverTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(false, "or more are missing")]
    [InlineData(true, "all its records are missing")]
    public void All_members_stop_and_name_the_loss_until_they_are_restarted(bool isEmpty, string loss) => Run(1, 3, group =>
    {
        WriteAndCopy(group, 1, 10, out var standby);
        WriteAndCopy(group, 11, 5, out var primary);
        foreach (var node in Nodes)
            FailOver(group, node, isEmpty ? null : standby[node]);

        Assert.False(group.Await(group["n1"].Execute<int>(new Note(16))).IsDone);
        foreach (var node in Nodes)
        {
            var status = group.AwaitStatus(node, static status => status.FaultKind == ReplicaFault.StorageDamaged);
            Assert.Contains(loss, status.Fault, StringComparison.Ordinal);
            Assert.Contains("fails over to a lagging standby", status.Fault, StringComparison.Ordinal);
            Assert.Contains("Without such a majority, keep all storage", status.Fault, StringComparison.Ordinal);
        }

        Assert.False(group.Await(group["n1"].Execute<int>(new Note(16))).IsDone);
        Assert.All(Nodes, node => Assert.Contains("stays live", LivenessOf(group, node), StringComparison.Ordinal));
        var waiting = group.AwaitStatus("n1", static status => status.Fault?.Contains("repair waits", StringComparison.Ordinal) == true);
        Assert.DoesNotContain("restore a backup", waiting.Fault, StringComparison.Ordinal);

        // The operator finds the old database in one case, and accepts the loss in the other.
        group.Crash(Nodes);
        foreach (var node in Nodes)
            (isEmpty ? primary : standby)[node].Restore();
        group.Start(Nodes);
        Assert.Equal(Enumerable.Range(1, isEmpty ? 15 : 10), group.Read("n1"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_member_is_repaired_under_a_new_storage_id_because_it_may_have_lost_a_vote(bool isEmpty) => Run(2, 3, group =>
    {
        WriteAndCopy(group, 1, 10, out var standby);
        WriteAndCopy(group, 11, 5, out _);
        var before = StorageOf(group, "n3");
        FailOver(group, "n3", isEmpty ? null : standby["n3"]);

        group.Write("n1", 16, 1);

        group.AwaitStatus("n3", static status => status is { IsHealthy: true, Storage: { Repair: null, Repairs: 1 } });
        Assert.NotEqual(before, StorageOf(group, "n3"));
        Assert.Equal(Enumerable.Range(1, 16), group.Read("n3"));
        Assert.Null(LivenessOf(group, "n3"));
    });

    private static string? LivenessOf(RecoveryWorld group, string node) => Smr.Get(group.World[node].System).Outages.JudgeLiveness().Reason;

    private static void WriteAndCopy(RecoveryWorld group, int from, int count, out Dictionary<string, DiskImage> copy)
    {
        group.Write("n1", from, count);
        group.World.RunFor(Settling);
        copy = Nodes.ToDictionary(static node => node, node => new DiskImage(group.World[node]));
    }

    /// <summary>Replaces the storage with a copy or with nothing. The next write fails, as on a broken connection.</summary>
    private static void FailOver(RecoveryWorld group, string node, DiskImage? standby)
    {
        var disk = group.World[node].Disk;
        disk.Wipe();
        standby?.Restore();
        disk.FailNextWrite();
    }

    private static long StorageOf(RecoveryWorld group, string node) => group
        .Await(group.Replica(node).Ask<SurvivorReport>(new RecoveryRequest(Name, RecoveryStep.Inspect))).Self.Identity.Storage.Value;
}
