using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.Deployment;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>The lease while the settings differ between nodes and sites.</summary>
[Trait("Category", "Slow")]
[Hazard(111)]
public sealed class ChangedSettingsTests
{
    public static TheoryData<ulong> Seeds => [.. Soak.Range(regular: 1, soak: 40)];

    [Theory]
    [InlineData(true, "is \"akka.tcp://sim@t2:2552\" on e1, e2, e3")]
    [InlineData(false, "is not set on e1, e2, e3")]
    public void Primary_with_another_third_site_or_none_obeys_the_agreed_lease(bool hasLease, string difference) => Run(it =>
    {
        it.Deploy(East, hasLease ? LeaseAt("t2") : LeaseAt());
        it.Ledger.Serve("e1");
        Assert.Contains(difference, it.Problems(), StringComparison.Ordinal);

        it.CutOff([.. East, "t2"]);
        it.Deploy(East, "");
        Assert.Null(it.TryPromote());
    });

    [Fact]
    public void Standby_without_a_lease_in_its_settings_is_promoted_with_the_agreed_one() => Run(static it =>
    {
        it.Deploy(West, LeaseAt());
        it.CutOff(East);
        Assert.Null(it.TryPromote());
    });

    [Fact]
    public void Grown_standby_needs_a_majority_of_the_agreed_nodes_until_the_primary_lists_the_new_ones() => Run(static it =>
    {
        it.Deploy(West, WestIs(West));
        Assert.Contains("akka.smr.site.nodes.west is", it.Problems(), StringComparison.Ordinal);
        it.CutOff([.. East, "w1"]);
        Assert.Contains("count 1 nodes of west", it.TryPromote("w2"), StringComparison.Ordinal);

        it.Sites.World.Network.All.Heal();
        it.Deploy(East, WestIs(West), seconds: 6);
        it.CutOff([.. East, "w1"]);
        Assert.Null(it.TryPromote("w2"));
    }, WestIs("w1"));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lost_third_site_is_replaced_by_deploying_in_any_order(bool primaryFirst) => Run(it =>
    {
        it.Sites.Crash(["t1"]);
        it.Deploy(primaryFirst ? East : West, LeaseAt("t2"));
        it.Ledger.Serve("e1");
        it.Deploy(primaryFirst ? West : East, LeaseAt("t2"), seconds: 6);
        Assert.Equal("", it.Problems());

        it.CutOff(East);
        Assert.Null(it.TryPromote());
    });

    [Fact]
    public void Lease_that_both_sites_have_removed_binds_neither() => Run(static it =>
    {
        it.Deploy(Both, LeaseAt());
        it.CutOff(East);
        Assert.Contains("OtherSiteIsStopped", it.TryPromote(), StringComparison.Ordinal);
        Assert.True(it.Ledger.Increment("e1").IsDone);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_that_has_missed_a_new_lease_delays_its_use_and_obeys_it_despite_its_settings(bool wiped) => Run(it =>
    {
        it.Sites.World["e3"].Kill();
        it.Deploy(["e1", "e2", .. West], LeaseAt("t1"), seconds: 5);
        Assert.Contains("obey the lease's terms: akka.tcp://sim@e3:2552.", it.TryPromote(), StringComparison.Ordinal);

        it.Deploy(["e3"], "", wiped);
        it.CutOff(East);
        Assert.Null(it.TryPromote());
        Assert.False(Protocol.Sites.SiteContext.Of(it.Sites.World["e3"].System).Lease!.IsHeld);
    }, LeaseAt());

    [Fact]
    public void Outdated_node_and_wiped_node_of_the_standby_do_not_rely_on_a_removed_lease() => Run(static it =>
    {
        it.Sites.World["w3"].Kill();
        it.Deploy([.. East, "w1", "w2"], LeaseAt(), seconds: 5);
        it.CutOff([.. East, "w1"]);
        it.Deploy(["w2"], LeaseAt("t1"), wiped: true, seconds: 0);
        it.Deploy(["w3"], "");

        Assert.Contains("have not told a majority of west", it.TryPromote("w3"), StringComparison.Ordinal);
    });

    [Fact]
    public void Third_site_releases_the_primary_from_a_lost_majority_and_refuses_that_majority_later() => Run(static it =>
    {
        ThirdSite.Await(it.Sites, static state => state.IsSettled);
        it.Sites.Crash(["w2", "w3"]);
        it.Deploy([.. East, "w1"], WestIs("w1"), seconds: 6);
        it.CutOff([.. East, "w1"]);
        it.Deploy(["w2", "w3"], "");

        Assert.Contains("has left the terms", it.TryPromote("w2"), StringComparison.Ordinal);
        Assert.True(it.Ledger.Increment("e1").IsDone);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Primary_with_a_local_group_or_without_sites_is_not_relied_on(bool hasSites) => Run(it =>
    {
        foreach (var node in hasSites ? [] : East)
            it.RemoveSites(node);
        it.Deploy(East, "akka.smr.site.local-groups = [ledger]", seconds: 8);
        it.CutOff(East);

        var plan = it.Sites.Await(it.Sites.Site("w1").InspectPromotion());
        Assert.Null(plan.LeaseWait);
        Assert.Contains("have not told a majority of west", plan.Warnings[^1], StringComparison.Ordinal);
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Two_sites_never_both_acknowledge_whenever_a_partition_interrupts_a_deployment(ulong seed) => Run(static it =>
    {
        var random = it.Sites.World.RandomOf("deployment");
        var settings = random.Pick([LeaseAt(), LeaseAt("t2"), WestIs("w1"), "akka.smr.site.lease.duration = 20 s"]);
        var last = random.Pick(Both);
        it.Deploy([.. Both.Except([last])], settings);
        it.Deploy([last], settings, seconds: random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(1.5)).TotalSeconds);
        it.CutOff([.. East, "w1", random.Pick(["t2", "t2", "t1"])]);
        it.Deploy(["w2", "w3"], LeaseAt("t1") + WestIs(West));

        if (it.TryPromote("w2") is { } refusal)
            Assert.Contains("The lease cannot replace the confirmation", refusal, StringComparison.Ordinal);
    }, seed: seed);
}
