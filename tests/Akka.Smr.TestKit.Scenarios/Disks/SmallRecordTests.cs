using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Disks.ScrubTests;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Disks;

/// <summary>Corruption of the records that describe a replica's data.</summary>
public sealed class SmallRecordTests
{
    [Theory]
    [InlineData(1, 0, null)]
    [InlineData(1, 3, "had been acknowledged")]
    [InlineData(2, 0, "no earlier list is intact")]
    public void Corrupt_shared_marks_hide_no_lost_records(int corruptLists, int lostRecords, string? fault) => Run(
        1,
        1,
        group =>
        {
            var disk = group.World["n1"].Disk;
            for (var number = 1; number <= 5; number++)
            {
                group.Write("n1", number, 1);
                group.World.RunFor(TimeSpan.FromSeconds(1.5));
            }

            group.Crash("n1");
            for (var list = 1; list <= corruptLists; list++)
                Corrupt(disk, "=marks", list);
            for (var record = 0; record < lostRecords; record++)
                Corrupt(disk, Records, removes: true);
            group.Start("n1");
            group.World.RunFor(TimeSpan.FromSeconds(5));

            if (fault is null)
                Assert.Equal((5, 0), (group.Read("n1").Length, group.Await(group["n1"].Scrub()).Corruptions));
            else
                Assert.Contains(fault, group.Await(group["n1"].Status()).Fault, StringComparison.Ordinal);
        },
        "akka.smr.group.storage-name = shared");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Purge_is_refused_after_the_list_of_snapshots_was_lost(bool removes) => Run(2, 1, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].TakeSnapshot());
        group.World.RunFor(TimeSpan.FromSeconds(2));
        group.Crash("n1");
        Corrupt(group.World["n1"].Disk, "-snaps$", removes: removes);
        group.Start("n1");
        group.AwaitStatus("n1", static status => status.Storage!.Repairs == 1);
        group.Crash("n1");
        group.Start("n1");
        group.Write("n1", 3, 1);
        group.Await(group["n1"].TakeSnapshot());
        group.Write("n1", 4, 1);

        group.Until(
            () => group.Replica("n1").Ask<FilesPurged>(new DemandSnapshot { PurgeUpTo = new LogIndex(1) }),
            static reply => reply.Obstacle.Contains("older ones may remain", StringComparison.Ordinal));
    });

    [Fact]
    public void Scrub_rewrites_the_name_of_the_owner() => Run(3, 1, group =>
    {
        group.Write("n1", 1, 1);
        Corrupt(group.World["n1"].Disk, "=names");

        AssertRepaired(group.Await(group["n1"].Scrub()), "The owner's name");
    });
}
