using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.TestKit;
using Cards.Deployed;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Guides;

/// <summary>Follows the recipes of docs/guides/changing-your-application.md. Each release of the card has a namespace of its own.</summary>
public sealed class RecipeTests
{
    private const string Hyperion = """
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings { "System.Object" = hyperion }
        """;

    // A new region stores through Hyperion only if its types are bound to it.
    private static readonly string HyperionBindings = string.Concat(
        from type in typeof(Card).Assembly.GetTypes()
        where type.Namespace == typeof(Card).Namespace && !type.IsNested
        select $"akka.actor.serialization-bindings.\"{type.FullName}, Akka.Smr.Hosting.Tests\" = hyperion\n");

    private static readonly string JsonBinding =
        Block("hocon").Replace("Cards.IStored, Cards", "Cards.Json.IStored, Akka.Smr.Hosting.Tests", StringComparison.Ordinal);

    [Theory]
    [InlineData(typeof(Cards.Rename.Card))]
    [InlineData(typeof(Cards.Remove.Card))]
    [InlineData(typeof(Cards.Replace.Card))]
    public void Declared_change_passes_the_check_of_stored_types(Type card) => Assert.Null(Record.Exception(() => Check(card)));

    [Fact]
    public void New_property_of_a_command_needs_only_the_line_that_the_guide_shows()
    {
        var failure = Assert.Throws<StoredTypesException>(() => Check(typeof(Cards.Add.Card)));
        var line = Block("text").Replace("Cards.", "Cards.Add.", StringComparison.Ordinal).Trim();

        Assert.Contains(line, failure.Message, StringComparison.Ordinal);
        Check(typeof(Cards.Add.Card), line);
    }

    [Fact]
    public void Replaced_event_gives_the_same_state_as_before()
    {
        var card = AggregateTest.Of<Cards.Replace.Card>("ann").Given(new Cards.Replace.Spent(5));

        Assert.Equal(7, card.When(new Cards.Replace.Spend(2)).Reply);
    }

    [Fact]
    public void New_rule_refuses_commands_and_keeps_earlier_events()
    {
        var card = AggregateTest.Of<Cards.Rule.Card>("ann").Given(new Spent(600));

        Assert.Equal("above the limit", card.When(new Spend(1)).Refusal);
        Assert.Equal(new CardState(600), card.State<CardState>());
    }

    [Fact]
    public Task New_state_continues_from_the_stored_one() => Upgrade<Cards.State.Card>("", "");

    [Fact]
    public Task State_leaves_Hyperion_and_keeps_its_value() => Upgrade<Cards.Json.Card>(
        $"{Hyperion}\n{HyperionBindings}", $"{Hyperion}\n{JsonBinding}");

    private static string Block(string language) => File.ReadAllText(Repository.PathOf("docs/guides/changing-your-application.md"))
        .ReplaceLineEndings("\n").Split($"```{language}\n")[1].Split("```")[0];

    /// <summary>Checks a release against the types that the deployed one has recorded.</summary>
    private static void Check(Type card, string accepted = "")
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "Card.types");
        StoredTypesCheck.Of<Card>(file);
        File.WriteAllText(
            file, File.ReadAllText(file).Replace(typeof(Card).Namespace!, card.Namespace, StringComparison.Ordinal) + accepted);
        StoredTypesCheck.Of(Props.Create(card), file);
    }

    private static async Task Upgrade<TNext>(string before, string after)
        where TNext : AggregateBase
    {
        await using var hosts = new TestHosts(1);
        Assert.Equal(5, await Spend<Card>(hosts, before, version: 1));
        Assert.Equal(10, await Spend<TNext>(hosts, after, version: 2));
        Assert.Equal(15, await Spend<TNext>(hosts, after, version: 2));
    }

    /// <summary>Starts a release on the node's folder, spends 5 in the given version, and stops the node.</summary>
    private static async Task<int> Spend<TCard>(TestHosts hosts, string hocon, int version)
        where TCard : AggregateBase
    {
        var host = await hosts.Start(0, akka => akka
            .AddHocon(ConfigurationFactory.ParseString(hocon), HoconAddMode.Prepend)
            .WithAggregates<TCard>("cards", configure: options =>
            {
                options.Members = hosts.Members;
                options.DataFolder = hosts.FolderOf(0);
            }));
        await host.UntilReady();
        await Polling.Until(
            $"version {version}", () => Smr.Get(host.System()).Status("cards.1"), status => status.StateMachineVersion == version);
        var cards = host.Services.GetRequiredService<IRequiredActor<TCard>>().ActorRef;
        var sum = await cards.Ask<int>(new ShardingEnvelope("ann", new Spend(5)), Polling.DefaultTimeout);
        await host.StopAsync();
        return sum;
    }
}
