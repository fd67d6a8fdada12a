using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.SiteSteps;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>A node has a shard's log of another epoch, and does not run that shard.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class KeptShardTests
{
    [Fact]
    public void Commands_that_a_recovery_has_lost_are_kept_after_a_switch_over_until_a_rejoin() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 4, more: "away-after = 4 s").StartAll();
        BookAll(sites, "e1", 1);
        var standby = RegionExtension.Of(world["e1"].System).GroupsOf(Orders).Standby!;
        var (shard, node) = sites.PlanOf(East, Orders).Shards.SelectMany(group => group.Members
            .Except(standby.MembersOf(group.Number).Select(static one => one.Name)).Select(name => (group, name))).First();
        var others = shard.Members.Where(member => member != node).ToList();
        var (survivor, wiped) = (others[0], others[1]);
        sites.Link.Partition();
        world.RunFor(TimeSpan.FromSeconds(1));
        world[survivor].Crash();
        BookAll(sites, node, 2);
        world[node].Crash();
        world[wiped].Crash();
        sites.Link.Heal();
        sites.Start(survivor);
        sites.Until("the survivor knows its role", () => "", () => sites.On(survivor).Site.Role == SiteRole.Primary);
        var region = sites.On(survivor).Region(Orders);
        var plan = world.RunUntil(region.InspectSurvivors([.. sites.Running(East).Select(SimulatedGroup.AddressOf)]), Long);
        world.RunUntil(region.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }), Long);
        Assert.True(world.RunUntil(region.ResumeAfterRestore(), Long).IsDone);
        Assert.True(world.RunUntil(region.PauseRebalancing(), Long).IsDone);
        sites.Start(wiped, wiped: true);
        sites.Start(node);
        sites.UntilFollowed(West);

        sites.SwitchOverTo(West);
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.True(HasShard());
        sites.Operate(East, static site => site.Rejoin(discardLostCommands: true));
        sites.Until("the shard is erased", () => "", () => !HasShard());

        bool HasShard() => world[node].Disk.PersistenceIds.Contains($"smr:{Orders}.{shard.Number}:{node}");
    });

    [Fact]
    public void Log_of_a_later_recovery_than_the_leaders_is_not_erased()
    {
        var own = new GroupId(Guid.AllBitsSet, 20_000);
        var history = new StoredHistory();
        history.Add(new StoredRecord(own, default, 1, 1, default, new StorageRecord(1, null, null, null, default)));
        var leader = new SurvivorReport(null!, SurvivorStage.Running) { Group = own };

        var conflict = history.FindConflict(leader with { Group = own with { Epoch = 10_000 } });

        Assert.Contains("a later recovery", conflict, StringComparison.Ordinal);
        Assert.Null(history.FindConflict(leader));
    }
}
