using Akka.Smr.Node.Rollouts;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests when a new node of a group that follows the cluster first becomes ready; see <see cref="FollowingGroups"/>.</summary>
public sealed class ReadinessRulesTests
{
    private static readonly TimeSpan ReadyAfter = TimeSpan.FromSeconds(10);

    [Fact]
    public void Node_waits_until_it_has_been_up_for_ready_after()
    {
        var facts = Facts("ok ok ok", hosts: 4);

        Assert.StartsWith("Wait This node is not up", Decide(facts with { UpFor = null }));
        Assert.EndsWith("ready-after, 10 s.", Decide(facts with { UpFor = ReadyAfter - TimeSpan.FromTicks(1) }));
        Assert.Equal("Passed ", Decide(facts));
    }

    [Fact]
    [Hazard(60)]
    public void Node_waits_with_the_remedy_while_a_member_is_outdated()
    {
        GroupStatus[] statuses = [.. FollowingGroups.Statuses("ok ok ok")];
        var facts = Facts("ok ok ok", hosts: 4) with { Groups = [new SurveyedGroup("g", 3, statuses)] };

        statuses[2] = statuses[2] with { SupportedFeatureLevel = FeatureLevels.Previous - 1 };
        Assert.Equal($"Wait {FeatureLevels.DescribeOutdated("n3")}", Decide(facts));

        statuses[2] = statuses[2] with { SupportedFeatureLevel = FeatureLevels.Previous };
        Assert.Equal("Passed ", Decide(facts));
    }

    [Theory]
    [InlineData("ok ok leaving", 4, "Wait n3 is leaving")]
    [InlineData("ok ok leaving ok", 4, "Wait n3 is leaving")]
    [InlineData("ok ok down", 3, "Wait g has 2 of 3 voters that are live and current. n3 does not answer.")]
    [InlineData("ok ok learner", 3, "Wait g has 2 of 3")]
    [InlineData("ok ok lagging", 4, "Wait g has 2 of 3 voters that are live and current. n3 is catching up.")]
    [InlineData("ok ok replaying", 4, "Wait g has 2 of 3")]
    [InlineData("ok ok fetching", 4, "Wait g has 2 of 3")]
    [InlineData("ok ok failed", 4, "Passed")]
    [InlineData("ok ok diverged", 4, "Passed")]
    [InlineData("ok ok resting", 4, "Wait g has 2 of 3")]
    [InlineData("ok ok failed-leaving", 4, "Wait n3 is leaving")]
    [InlineData("ok leaving failed", 4, "Wait n2 is leaving")]
    [InlineData("ok lagging diverged", 4, "Wait g has 1 of 3")]
    [InlineData("ok ok diverged down", 4, "Wait g has 2 of 3")]
    [InlineData("ok ok down ok", 3, "Passed")]
    [InlineData("ok ok ok learner", 4, "Passed")]
    [InlineData("ok", 2, "Wait g has 1 of 2")]
    [InlineData("ok ok", 2, "Passed")]
    [InlineData("ok ok down", 2, "Passed")]
    [InlineData("ok plain plain", 4, "Passed")]
    [InlineData("ok plain", 4, "Passed")]
    [InlineData("ok plain down", 4, "Wait g has 2 of 3")]
    [InlineData("ok smaller", 4, "Passed")]
    public void Node_waits_for_all_the_voters_that_the_running_nodes_can_supply(string group, int hosts, string expected) =>
        Assert.StartsWith(expected, Decide(Facts(group, hosts)));

    [Theory]
    [InlineData("ok ok resting", "new", "Passed")]
    [InlineData("ok diverged diverged", "new", "Passed")]
    [InlineData("ok ok down", "n2", "Passed")]
    [InlineData("ok ok down", "new", "Wait")]
    [InlineData("ok ok", "new", "Wait")]
    [InlineData("ok ok down learner", "n2", "Wait")]
    [InlineData("ok ok lagging", "n2", "Wait")]
    [InlineData("ok ok leaving", "n2", "Wait")]
    public void Long_wait_ends_only_if_nothing_is_copied_and_the_node_cannot_help(string group, string node, string expected)
    {
        var facts = Facts(group, hosts: 4) with { Address = node };

        Assert.StartsWith("Wait", Decide(facts));
        Assert.StartsWith(expected, Decide(facts with { UpFor = ReadyAfter + ReadinessRules.MaxIdleWait }));
    }

    [Theory]
    [InlineData("", 1, "new", "Excused g has no leader. It waits for further nodes: 1 of 3 are up")]
    [InlineData("", 3, "new", "Wait g has no leader.")]
    [InlineData("", 3, "new added", "Excused g is new")]
    [InlineData("", 3, "new excused", "Excused")]
    [InlineData("failed", 1, "new excused", "Wait g has no leader. n1 reports: It has a fault (MachineFailed).")]
    [InlineData("alone down down", 1, "storage", "Excused")]
    [InlineData("alone down down", 3, "storage", "Wait")]
    [InlineData("alone down down", 2, "added", "Wait")]
    [InlineData("ok ok leaving", 3, "excused", "Passed")]
    [InlineData("ok ok ok", 3, "planless", "Wait This node has no plan")]
    public void Node_is_excused_only_if_the_group_needs_a_node_that_has_not_started(string group, int hosts, string flags, string expected)
    {
        var set = flags.Split(' ');
        var facts = Facts(group, hosts) with
        {
            IsNew = set.Contains("new"),
            HasNodesWithoutIt = set.Contains("added"),
            WasExcused = set.Contains("excused"),
            HasStorage = set.Contains("storage"),
            AwaitsPlan = set.Contains("planless"),
        };

        Assert.StartsWith(expected, Decide(facts));
    }

    [Theory]
    [InlineData(4, true, "Passed")]
    [InlineData(4, false, "Wait")]
    [InlineData(5, true, "Wait")]
    public void Shard_may_lack_a_replica_that_stays_with_an_absent_node(int hosts, bool hasStorage, string expected)
    {
        var statuses = FollowingGroups.Statuses("ok ok vacant").ConvertAll(static one => one with { Following = new(FollowMode.Slots, 5) });
        SurveyedGroup[] groups = [new("r.1", 3, statuses)];

        Assert.StartsWith(expected, Decide(Facts("", hosts) with { Size = 5, HasStorage = hasStorage, Groups = groups }));
    }

    [Fact]
    public void Every_shard_needs_its_voters()
    {
        SurveyedGroup[] groups =
            [new("r.0", 3, FollowingGroups.Statuses("ok ok ok")), new("r.1", 3, FollowingGroups.Statuses("ok ok down"))];

        Assert.StartsWith("Wait r.1 has 2 of 3", Decide(Facts("", hosts: 4) with { Groups = groups }));
    }

    /// <summary>The orchestrator stops n3 next, whose replica of another shard has diverged.</summary>
    [Theory]
    [InlineData("ok ok down", "Passed")]
    [InlineData("ok ok failed-leaving", "Passed")]
    [InlineData("ok down ok", "Wait r.1 has 2 of 3")]
    public void Shard_needs_only_a_majority_beside_a_node_that_has_failed(string shard, string expected)
    {
        SurveyedGroup[] groups =
            [new("r.0", 3, FollowingGroups.Statuses("ok ok diverged")), new("r.1", 3, FollowingGroups.Statuses(shard))];

        Assert.StartsWith(expected, Decide(Facts("", hosts: 4) with { Groups = groups }));
    }

    [Theory]
    [InlineData("ok ok diverged", false, "Wait A replica has failed")]
    [InlineData("ok ok ok", true, "Wait A replica has failed")]
    [InlineData("ok ok ok", false, "Passed")]
    public void Node_waits_beside_a_failed_node_until_an_orchestrator_has_noticed_it(string group, bool hasFailedSpare, string expected)
    {
        var facts = Facts(group, hosts: 4) with { HasFailedNode = hasFailedSpare };

        Assert.StartsWith(expected, Decide(facts with { FailureSeenFor = (3 * ReadyAfter) - TimeSpan.FromTicks(1) }));
        Assert.StartsWith("Passed", Decide(facts with { FailureSeenFor = 3 * ReadyAfter }));
    }

    [Theory]
    [InlineData("ok ok ok", 3, true)]
    [InlineData("ok ok ok", 5, false)]
    [InlineData("ok ok", 2, false)]
    [InlineData("ok ok down", 3, false)]
    [InlineData("ok ok lagging", 3, false)]
    [InlineData("ok ok replaying", 3, false)]
    [InlineData("ok ok diverged", 3, false)]
    [InlineData("ok ok leaving", 3, false)]
    [InlineData("ok ok ok learner", 3, false)]
    [InlineData("alone ok ok", 3, false)]
    public void Slot_may_be_handed_over_only_if_every_group_keeps_a_majority_of_current_voters(string shard, int size, bool expected)
    {
        SurveyedGroup[] groups = [new("r.0", 3, FollowingGroups.Statuses("ok ok ok")), new("r.1", size, FollowingGroups.Statuses(shard))];
        var facts = Facts("", hosts: 4) with { Groups = groups, AreNodesSteady = true };

        Assert.Equal(expected, ReadinessRules.MayLoseVoter(facts));
        Assert.False(ReadinessRules.MayLoseVoter(facts with { AreNodesSteady = false }));
        Assert.False(ReadinessRules.MayLoseVoter(facts with { HasFailedNode = true }));
    }

    private static ReadinessFacts Facts(string group, int hosts) => new("g", 3, "new")
    {
        ReadyAfter = ReadyAfter,
        UpFor = ReadyAfter,
        Hosts = hosts,
        Groups = [new SurveyedGroup("g", 3, FollowingGroups.Statuses(group))],
    };

    private static string Decide(ReadinessFacts facts)
    {
        var verdict = ReadinessRules.Decide(facts);
        return $"{verdict.Step} {verdict.Reason}";
    }
}
