using Akka.Smr.Protocol.Sites;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Disks.ScrubTests;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

public sealed class CorruptSiteTests
{
    [Fact]
    public void Corrupt_role_is_repaired_by_a_scrub_and_at_a_start_at_both_sites() => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitCaughtUp("w1");
        sites.World.RunFor(TimeSpan.FromSeconds(3));
        Corrupt(sites.World["e1"].Disk, "=site:");
        AssertRepaired(sites.Await(sites["e1"].Scrub()), "The role of the site");

        CorruptAndRestart(sites, "e2", "=site:");
        CorruptAndRestart(sites, "w2", "=site:");

        sites.Write("e1", 2, 1);
        sites.AwaitNotes(["e2", "w2"], [1, 2]);
        sites.AwaitCaughtUp("w2");
        Assert.Equal(0, sites.Await(sites["e2"].Scrub()).Corruptions);
    });

    [Fact]
    public void Standby_whose_storage_id_is_corrupt_deletes_its_old_log_after_the_repair() => Run(5, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitCaughtUp("w1");
        var rows = sites.World["w1"].Disk.Journal.Rows;
        var old = rows.Keys.Single(static id => id.StartsWith($"smr:{Notes}:w1:", StringComparison.Ordinal));

        CorruptAndRestart(sites, "w1", $"^smr:{Notes}:w1$");

        sites.Write("e1", 4, 1);
        sites.AwaitNotes(["w1"], [1, 2, 3, 4]);
        sites.World.RunUntil(() => rows.Of(old).All(static row => StoredRow.Read(row.Value).IsDeleted), Long);
    });

    [Fact]
    public void Node_with_a_corrupt_role_does_not_forget_that_its_site_has_halted() => Run(2, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Start("e1");
        sites.AwaitRole(["e1"], SiteRole.Halted);
        sites.Link.Partition();
        CorruptAndRestart(sites, "e1", "=site:");
        sites.Start("e2", "e3");
        sites.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(SiteRole.Starting, sites.Site("e1").Role);

        sites.Link.Heal();

        sites.AwaitRole(East, SiteRole.Halted);
    });

    [Theory]
    [InlineData("w3", 0)]
    [InlineData("w3", 300)]
    [InlineData("e3", 0)]
    [InlineData("e3", 300)]
    public void Switch_over_during_a_repair_ends_with_all_replicas_healthy(string node, int afterMilliseconds) => Run(3, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitCaughtUp("w1");
        CorruptAndRestart(sites, node, Records);
        sites.World.RunFor(TimeSpan.FromMilliseconds(afterMilliseconds));

        sites.Await(sites.Site("w1").SwitchOver());

        sites.Write("w1", 4, 1);
        AwaitRepaired(sites, node);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Promotion_during_a_repair_loses_nothing_and_the_replica_can_join(bool isAfterDecision) => Run(4, sites =>
    {
        sites.Write("e1", 1, 3);
        sites.AwaitNotes(West, [1, 2, 3]);
        sites.Crash(East);
        var promotion = sites.Site("w1").Promote(Confirmed);
        sites.World.RunUntil(() => !isAfterDecision || SiteContext.Of(sites.World["w3"].System).Stored?.Decision is not null, Long);

        CorruptAndRestart(sites, "w3", Records);

        sites.World.RunUntil(() => promotion.IsCompleted, Long);
        sites.Await(promotion.IsFaulted ? sites.Site("w1").Promote(Confirmed) : promotion);
        sites.Write("w1", 4, 1);
        var status = sites.Until(() => sites["w3"].Status(), static own => own.FaultKind != ReplicaFault.StorageDamaged);
        if (sites.Await(sites["w1"].Status()).Members.Count < West.Length)
            sites.Until(() => sites["w1"].AddMember(status.Node, $"{SimulatedGroup.AddressOf("w3")}"), static added => added.IsDone);
        AwaitRepaired(sites, "w3");
    });

    private static void CorruptAndRestart(SiteWorld sites, string node, string id)
    {
        sites.Crash(node);
        Corrupt(sites.World[node].Disk, id);
        sites.Start(node);
    }

    private static void AwaitRepaired(SiteWorld sites, string node)
    {
        sites.AwaitNotes([node], [1, 2, 3, 4]);
        sites.Until(() => sites[node].Status(), static status => status.Storage!.Repair is null);
    }
}
