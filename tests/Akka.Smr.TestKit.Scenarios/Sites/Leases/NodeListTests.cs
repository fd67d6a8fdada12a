using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.Deployment;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>Lists in <c>akka.smr.site.nodes</c> that are incomplete, or differ within a site.</summary>
[Trait("Category", "Slow")]
[Hazard(111)]
public sealed class NodeListTests
{
    private const string Unlisted = "akka.tcp://sim@e3:2552";

    private static readonly string ShortList = $"akka.smr.site.nodes.east = {List("e1", "e2")}";

    [Fact]
    public void Promotion_needs_the_confirmation_while_an_unlisted_node_has_a_voter() => Run(static it =>
    {
        Assert.Contains($"do not list: {Unlisted}", it.TryPromote(), StringComparison.Ordinal);

        it.Deploy(Both, $"akka.smr.site.nodes.east = {List(East)}", seconds: 6);
        it.CutOff(East);
        Assert.Null(it.TryPromote());
    }, ShortList);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void Node_becomes_a_voter_only_if_it_obeys_the_lease(bool hasSites, bool isListed) => Run(it =>
    {
        Assert.True(it.Sites.Await(it.Ledger.Client("e1").RemoveMember("e3")).IsDone);
        if (!hasSites)
            it.RemoveSites("e3");
        it.Deploy(["e3"], "", wiped: true, seconds: 5);

        var added = it.Sites.Await(it.Ledger.Client("e1").AddMember("e3", Unlisted));
        Assert.True(hasSites ? added.IsDone : added.Detail?.Contains("obeys the site lease", StringComparison.Ordinal), added.Detail);
    }, isListed ? "" : ShortList);

    [Fact]
    public void Partitioned_standby_with_two_lists_is_promoted_only_once_even_after_a_restart() => Run(static it =>
    {
        it.Deploy(["w1"], WestIs("w1"));
        it.Sites.Crash(East);
        it.CutOff("w1");
        it.Sites.Promote("w1");
        it.Deploy(["w2", "w3"], "");

        var refused = Assert.Throws<SmrRejectedException>(() => it.Sites.Promote("w2"));
        Assert.Contains("On w1, akka.smr.site.nodes.west is", refused.Message, StringComparison.Ordinal);
    }, LeaseAt());

    [Fact]
    public void Stored_list_of_a_lost_node_counts_until_that_node_is_started_with_the_new_list() => Run(static it =>
    {
        it.Sites.Crash([.. East, "w2", "w3"]);
        it.Deploy(["w1"], WestIs("w1", "w2"));
        it.Deploy(["w2"], WestIs("w1", "w2"));
        it.Sites.Crash(["w2"]);
        it.Deploy(["w1", "w3"], WestIs(West));

        // Only w1 has heard of that list, which was then its own.
        var refused = Assert.Throws<SmrRejectedException>(() => it.Sites.Promote("w3"));
        Assert.Contains("If w2 is lost, start it with empty storage", refused.Message, StringComparison.Ordinal);

        it.Deploy(["w2"], WestIs(West), wiped: true, seconds: 6);
        it.Sites.Crash(["w2"]);
        it.Sites.Promote("w3");
    }, LeaseAt());
}
