using Akka.Smr.Storage.Ownership;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.Deployment;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>Nodes that restart without sites, or with a followed group in <c>local-groups</c>.</summary>
[Trait("Category", "Slow")]
[Hazard(111)]
public sealed class StoredRoleTests
{
    private const string Local = "akka.smr.site.local-groups = [ledger]";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Primary_that_is_cut_off_cannot_leave_its_lease_by_its_settings(bool hasSites) => Run(it =>
    {
        it.CutOff(East);
        Leave(it, hasSites);

        Assert.Null(it.TryPromote());
        Assert.Contains("serves under a lease", it.Sites.WarningsOf(East), StringComparison.Ordinal);
    });

    // Under other names in the site's list, the role is not where a node without sites looks for it.
    [Theory]
    [InlineData("e")]
    [InlineData("other")]
    public void Halted_site_without_sites_serves_only_if_told_to_ignore_its_role(string prefix) => Run(static it =>
    {
        it.Sites.Promote();
        it.Sites.RunFor(1);
        Leave(it, hasSites: false);
        Assert.False(it.Ledger.Increment("e1").IsDone);
        Assert.Contains("has the role Halted", it.Sites.WarningsOf(East), StringComparison.Ordinal);

        Leave(it, hasSites: false, "akka.smr.site.ignore-stored-role = on");
        it.Ledger.Serve("e1");
    }, $"{LeaseAt()}akka.smr.site.nodes.east = {List(East).Replace("\"e", $"\"{prefix}", StringComparison.Ordinal)}");

    [Fact]
    public void Replaced_primary_learns_its_role_before_it_starts_a_group_as_local() => Run(static it =>
    {
        it.Sites.Crash(East);
        it.Sites.Promote();
        Leave(it, hasSites: true);

        Assert.False(it.Ledger.Increment("e1").IsDone);
    }, LeaseAt());

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Primary_without_a_lease_drops_its_standby(bool hasSites) => Run(it =>
    {
        it.Sites.Crash(West);
        it.Sites.RunFor(hasSites ? 11 : 0);
        Leave(it, hasSites);

        Assert.True(it.Ledger.Increment("e1").IsDone);
        Assert.DoesNotContain("does not start", it.Sites.WarningsOf(East), StringComparison.Ordinal);
    }, LeaseAt());

    [Fact]
    public void Group_that_both_sites_make_local_serves_and_a_rolled_back_standby_needs_the_confirmation() => Run(static it =>
    {
        it.Deploy(Both, Local, seconds: 5);
        it.CutOff(East);
        it.Deploy(East, "");
        it.Ledger.Serve("e1");

        it.Deploy(West, "akka.smr.site.local-groups = []");
        Assert.Null(it.Sites.Await(it.Sites.Site("w1").InspectPromotion()).LeaseWait);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Promotion_relies_on_the_lease_only_if_the_copy_of_the_role_is_stored(bool isStored) => Run(it =>
    {
        var system = it.Sites.World["e1"].System;
        var group = GroupSettings.Create("other", system.Settings.Config) with { NodeName = "other" };

        StoredRoles.Of(system).KeepIn(isStored ? group : group with { SnapshotPluginId = "akka.persistence.no-snapshot-store" });
        it.Sites.RunFor(3);
        it.CutOff(East);

        Assert.Equal(isStored, it.Sites.Await(it.Sites.Site("w1").InspectPromotion()).LeaseWait is not null);
    });

    private static void Leave(Deployment deployment, bool hasSites, string settings = "")
    {
        foreach (var node in hasSites ? [] : East)
            deployment.RemoveSites(node, settings);
        deployment.Deploy(East, hasSites ? Local : "", seconds: 5);
    }
}
