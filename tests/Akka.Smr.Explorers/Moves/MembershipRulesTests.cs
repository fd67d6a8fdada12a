using Akka.Smr.Model;
using Akka.Smr.Replicas.Moves;
using Xunit;

namespace Akka.Smr.Explorers.Moves;

/// <summary>Tests the choices that the searches leave open. A node is written as its name, followed by its traits.</summary>
[Trait("Category", "Quick")]
public sealed class MembershipRulesTests
{
    [Theory]
    [InlineData("a, b, c, d spare", 3, "")]
    [InlineData("a, b, c silent, d spare", 3, "")]
    [InlineData("a, b, c lost", 3, "")]
    [InlineData("a, b lost, c lost, d spare", 3, "")]
    [InlineData("a, b, c lost, d spare, e spare", 3, "AddLearner e")]
    [InlineData("a, b, c lost, d spare, e spare announced", 3, "AddLearner d")]
    [InlineData("a west, b east, c lost, d spare north, e spare east", 3, "AddLearner d")]
    [InlineData("a, b, c, d spare", 5, "AddLearner d")]
    [InlineData("a, b, c waiting, d learner", 3, "")]
    [InlineData("a, b, c waiting, d learner caught-up", 3, "Promote d")]
    [InlineData("a, b, c, d learner caught-up", 3, "Remove d")]
    [InlineData("a, b, c lost, d learner silent", 3, "Remove d")]
    [InlineData("a, b, c, d leader", 3, "Remove c")]
    [InlineData("a east, b east, c west, d north", 3, "Remove b")]
    [InlineData("a silent, b, c, d", 3, "Remove a")]
    [InlineData("a lost, b announced, c, d", 3, "Remove a")]
    [InlineData("a lost has-events, b, c, d", 3, "")]
    [InlineData("a announced, b, c", 3, "")]
    [InlineData("a waiting, b, c", 3, "Remove a")]
    [InlineData("a waiting has-events, b, c", 3, "")]
    [InlineData("a urgent has-events, b, c, d learner", 3, "Remove a")]
    [InlineData("a waiting, b, c silent", 3, "Remove a c")]
    [InlineData("a urgent, b urgent, c waiting", 3, "")]
    [InlineData("a, b, c silent, c spare", 3, "Remove c")]
    [InlineData("a, b, c, c spare", 4, "")]
    [InlineData("a announced, b, c, d, e, f, g, h learner caught-up", 7, "Remove a")]
    public void Leader_takes_the_first_step_that_applies(string nodes, int size, string expected)
    {
        var step = MembershipRules.Decide(Parse(nodes), size, isChanging: false);

        Assert.Equal(expected, step is null ? "" : $"{step.Kind} {step.Node.Name} {step.AlsoRemoved?.Name}".TrimEnd());
        Assert.Null(MembershipRules.Decide(Parse(nodes), size, isChanging: true));
    }

    [Theory]
    [InlineData("a waiting, b, c waiting", true)]
    [InlineData("a waiting, b waiting, c waiting, d spare", true)]
    [InlineData("a waiting, b announced, c waiting, d spare announced", false)]
    [InlineData("a waiting, b silent, c silent, d spare", false)]
    public void Leaving_voter_waits_only_for_a_majority_and_a_node_that_stays(string nodes, bool waits) =>
        Assert.Equal(waits, MembershipRules.CanReplaceLeavers(Parse(nodes)));

    private static List<MoveNode> Parse(string nodes) =>
    [
        .. nodes.Split(", ").Select(static node => node.Split(' '))
            .Select(static words => words.Skip(1).Aggregate(new MoveNode(words[0], MoveRole.Voter) { CanRemove = true }, With)),
    ];

    private static MoveNode With(MoveNode node, string trait) => trait switch
    {
        "leader" => node with { IsLeader = true },
        "caught-up" => node with { HasCaughtUp = true },
        "has-events" => node with { CanRemove = false },
        _ when Enum.TryParse<MoveRole>(trait, ignoreCase: true, out var role) => node with { Role = role },
        _ when Enum.TryParse<Contact>(trait, ignoreCase: true, out var contact) => node with { Contact = contact },
        _ when Enum.TryParse<DepartureStage>(trait, ignoreCase: true, out var stage) => node with { Departure = stage },
        _ => node with { Zone = trait },
    };
}
