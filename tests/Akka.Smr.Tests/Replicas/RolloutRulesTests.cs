using Akka.Smr.Node.Rollouts;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tells a rolling update from a failure. Each word describes a node, and the first three are the group's members.</summary>
public sealed class RolloutRulesTests
{
    private static readonly RestoreTarget Group = new("g", IsRegion: false);

    [Theory]
    [InlineData("absent absent absent proxy", "New")]
    [InlineData("absent absent empty", "New")]
    [InlineData("absent silent empty", "New")]
    [InlineData("silent empty empty", "New")]
    [InlineData("unknown empty empty", "New")]
    [InlineData("silent silent empty", "Deployed")]
    [InlineData("starting starting empty", "Deployed")]
    [InlineData("silent wiped wiped", "Deployed")]
    [InlineData("wiped wiped plain", "New")]
    [InlineData("wiped wiped stopped-plain", "New")]
    [InlineData("wiped silent silent plain", "Deployed")]
    [InlineData("data wiped stopped-plain", "Deployed")]
    [InlineData("data silent plain", "Deployed")]
    [InlineData("data empty empty", "Deployed")]
    [InlineData("1.2.0 empty empty", "Deployed")]
    [InlineData("outside empty empty", "Deployed")]
    [InlineData("empty empty empty data", "Deployed")]
    [InlineData("data data absent", "Deployed")]
    [InlineData("data witness absent", "Partial")]
    [InlineData("leading following-witness absent", "Deployed")]
    [InlineData("data witness silent", "Deployed")]
    [InlineData("data silent absent", "Partial")]
    [InlineData("data absent absent", "Partial")]
    [InlineData("data outside absent", "Partial")]
    [InlineData("data silent silent absent", "Deployed")]
    [InlineData("data starting starting", "Deployed")]
    public void Stage_follows_from_the_answers(string nodes, string stage) => Assert.Equal(stage, RulesOf(nodes).StageOf(Group).ToString());

    [Theory]
    [InlineData(0, 3, "Deployed")]
    [InlineData(2, 3, "Partial")]
    [InlineData(2, 4, "Deployed")]
    public void Group_of_five_is_partial_until_its_election_quorum_runs_it(int commitQuorum, int running, string stage)
    {
        string[] voters = ["0", "1", "2", "3", "4"];
        var report = new PartReport(Group.Name, IsRegion: false, PartState.Data, [voters], HasLeader: false);
        var data = Reporting(PartState.Data) with { Parts = [report with { CommitQuorum = commitQuorum }] };
        var nodes = voters.Index().ToDictionary(static voter => voter.Item, voter => voter.Index < running ? data : AnswerOf("absent"));

        Assert.Equal(stage, new RolloutRules(nodes).StageOf(Group).ToString());
    }

    [Theory]
    [InlineData("absent absent absent", "Partial")]
    [InlineData("absent absent starting", "Partial")]
    [InlineData("absent data data", "Deployed")]
    [InlineData("absent silent silent", "Deployed")]
    public void Region_is_partial_if_an_update_has_removed_all_members_of_a_planned_group(string members, string stage) =>
        Assert.Equal(stage, RulesOf($"leading data data {members}", planned: ["3", "4", "5"]).StageOf(Group).ToString());

    [Theory]
    [InlineData("absent silent silent unlisted", true)]
    [InlineData("absent starting starting unlisted proxy", true)]
    [InlineData("silent silent silent unlisted", false)]
    [InlineData("silent silent silent unlisted other-role", false)]
    [InlineData("data silent silent unlisted absent", false)]
    [InlineData("1.2.0 silent silent unlisted absent", false)]
    public void Group_without_a_list_or_a_running_member_may_await_a_node_of_its_role_but_stays_in_backups(string nodes, bool awaits)
    {
        Assert.Equal(awaits, RulesOf(nodes).MayAwaitUnlistedMembers(Group));
        Assert.Empty(RulesOf(nodes).FindUndeployed());
    }

    [Fact]
    public void Node_outside_the_plan_is_no_evidence() =>
        Assert.False(RulesOf("silent silent silent unlisted absent", planned: ["0", "1", "2"]).MayAwaitUnlistedMembers(Group));

    [Theory]
    [InlineData("leading data data unlisted", false, true)]
    [InlineData("leading data silent unlisted", false, false)]
    [InlineData("leading data silent unlisted", true, true)]
    [InlineData("data silent silent unlisted", true, false)]
    public void Node_beyond_the_expected_ones_serves_as_a_proxy_once_it_has_seen_all_voters(string nodes, bool hasServed, bool serves) =>
        Assert.Equal(serves, RulesOf(nodes).ServesAsProxy(Group, "3", hasServed));

    [Theory]
    [InlineData("leading data data outside", "3", true)]
    [InlineData("data silent silent outside", "3", false)]
    [InlineData("leading data data fresh", "3", false)]
    [InlineData("leading data outside", "2", false)]
    public void Only_an_admitted_node_that_a_working_group_does_not_name_serves_as_its_proxy(string nodes, string own, bool serves) =>
        Assert.Equal(serves, RulesOf(nodes).ServesAsProxy(Group, own));

    /// <summary>Each word is a member's answer to a survey, and the surveys are a minute apart.</summary>
    [Theory]
    [InlineData("plain", false)]
    [InlineData("plain plain", true)]
    [InlineData("plain silent plain", false)]
    [InlineData("plain plain silent starting wiped", true)]
    [InlineData("plain plain data silent", false)]
    [InlineData("plain plain silent silent silent silent silent", false)]
    public void Member_counts_as_one_without_the_plugin_only_after_a_while_and_not_for_ever(string answers, bool counts)
    {
        var members = answers.Split(' ').Index().Aggregate(MembersWithoutPlugin.None, static (known, answer) => known.After(
            answer.Item == "silent" ? [] : new Dictionary<string, NodeInventory> { ["1"] = AnswerOf(answer.Item) },
            TimeSpan.FromMinutes(answer.Index)));

        Assert.Equal(counts, members.Addresses.Contains("1"));
    }

    private static RolloutRules RulesOf(string nodes, string[]? planned = null)
    {
        var words = nodes.Split(' ').Index().ToDictionary(static node => $"{node.Index}", static node => node.Item);
        return new RolloutRules(words.Where(static node => node.Value is not ("silent" or "stopped-plain"))
            .ToDictionary(static node => node.Key, static node => AnswerOf(node.Value)))
        {
            PlannedMembersOf = _ => [planned ?? []],
            WithoutPlugin = [.. words.Keys.Where(node => words[node] is "plain" or "stopped-plain")],
        };
    }

    private static NodeInventory AnswerOf(string word) => word switch
    {
        "absent" or "starting" => new NodeInventory(0, [], []) { IsStarting = word == "starting", Roles = ["data"] },
        "other-role" => new NodeInventory(0, [], []) { Roles = ["web"] },
        "unlisted" => AnswerOf("fresh") with
        {
            Parts = [new PartReport(Group.Name, IsRegion: false, PartState.Outside, [], HasLeader: false) { MemberRole = "data" }],
        },
        "plain" => NodeInventory.WithoutPlugin,
        "1.2.0" => new NodeInventory(0, [new InventoryGroup(Group.Name, [])], []),
        "wiped" => Reporting(PartState.Empty) with { HasAdmittedMember = false },
        "fresh" => Reporting(PartState.Outside) with { HasAdmittedMember = false },
        "leading" => Reporting(PartState.Data, hasLeader: true),
        "witness" or "following-witness" => Reporting(PartState.Data, hasLeader: word != "witness", isWitness: true),
        _ => Reporting(Enum.Parse<PartState>(word, ignoreCase: true)),
    };

    private static NodeInventory Reporting(PartState state, bool hasLeader = false, bool isWitness = false) =>
        new(0, [new InventoryGroup(Group.Name, [])], [])
        {
            Parts = [new PartReport(Group.Name, IsRegion: false, state, [["0", "1", "2"]], hasLeader) { IsWitness = isWitness }],
            HasAdmittedMember = true,
        };
}
