using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Groups and regions in an application that binds Hyperion to <see cref="object"/>.</summary>
public sealed class HyperionByDefaultTests
{
    private const string Hyperion = """
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings { "System.Object" = hyperion }

        """;

    private const string JsonByDefault = Hyperion + "akka.smr.json-by-default = on\n";

    private static readonly string BoundToHyperion =
        $"akka.actor.serialization-bindings.\"{typeof(IStored).FullName}, Akka.Smr.Aggregates.Tests\" = hyperion\n";

    internal interface IStored;

    [Fact]
    public void New_group_and_region_are_refused_and_start_with_the_printed_bindings() => SimulatedWorld.Run(1, world =>
    {
        var node = new SingleNode(world);
        Start(node, Hyperion);
        var fault = node.FaultOfRegion!;

        Assert.Contains("System.Object", fault, StringComparison.Ordinal);
        Assert.Contains("akka.smr.json-by-default = on", node.FaultOfGroup, StringComparison.Ordinal);
        Start(node, Hyperion + fault[fault.IndexOf("akka.actor.serialization-bindings {", StringComparison.Ordinal)..]);
        Assert.Equal((5, 5), (node.AskRegion(new Pay(5)), node.AskGroup(new Pay(5))));
        Assert.All(new object[] { new Pay(1), new Paid(1), new Sum(1) }, value => Assert.False(IsOfHyperion(node, value)));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Setting_selects_JSON_for_all_unbound_types_and_leaves_other_actors_alone(bool bindsInCode) => SimulatedWorld.Run(2, world =>
    {
        var node = new SingleNode(world);
        var inCode = SerializationSetup.Create(static system =>
            [SerializerDetails.Create("hyperion", new HyperionSerializer(system), [typeof(object), typeof(Legacy)])]);
        var inSettings = $"akka.actor.serialization-bindings.\"{typeof(Legacy).FullName}, Akka.Smr.Aggregates.Tests\" = hyperion";
        Start(node, bindsInCode ? "akka.smr.json-by-default = on" : JsonByDefault + inSettings, bindsInCode ? inCode : null);

        Assert.Equal((5, 5), (node.AskRegion(new Pay(5)), node.AskGroup(new Pay(5))));
        Assert.False(IsOfHyperion(node, new Pay(1)));
        Assert.False(IsOfHyperion(node, new Undeclared(1)));
        Assert.True(IsOfHyperion(node, new Legacy(1)));
        Assert.IsType<HyperionSerializer>(node.Node.System.Serialization.FindSerializerFor(new Pay(1)));
    });

    [Fact]
    public void Region_with_data_restarts_and_lets_an_empty_node_find_it() => SimulatedWorld.Run(3, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1", Hyperion) { Aggregate = Props.Create<Account>() };
        foreach (var node in world.Nodes)
            node.Install(ConfigurationFactory.ParseString(BoundToHyperion), ActorSystemSetup.Empty);
        Assert.Equal(5, region.StartAll().Ask<int>("ann", new Pay(5)));

        foreach (var node in world.Nodes)
            node.Install(overrides: null, ActorSystemSetup.Empty);
        region.RestartAll();
        Assert.Equal(12, region.Ask<int>("ann", new Pay(7)));
        region.Kill("n1");
        region.Start("n1", wiped: true);
        region.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(13, region.Ask<int>("ann", new Pay(1), "n1"));
        Assert.DoesNotContain("Hyperion", region.StatusOf(0, "n1").Fault ?? "", StringComparison.Ordinal);
    });

    [Fact]
    public void Group_with_data_restarts_and_is_restored() => SimulatedWorld.Run(4, world =>
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "teller.backup");
        var node = new SingleNode(world);
        Start(node, Hyperion + BoundToHyperion);
        node.AskGroup(new Pay(5));

        Start(node, Hyperion);
        Assert.Equal(12, node.AskGroup(new Pay(7)));
        node.BackUpGroup(file);
        node.Node.Restart(wiped: true);
        Start(node, $"{Hyperion}akka.smr.groups.teller.restore-from = \"{file.Replace('\\', '/')}\"");

        Assert.Equal(13, node.AskGroup(new Pay(1)));
    });

    [Fact]
    public void Request_of_a_proxy_without_the_setting_is_rejected() => SimulatedWorld.Run(5, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1", JsonByDefault) { Aggregate = Props.Create<Account>() };
        region.StartAll();
        region.Kill("n3");
        world["n3"].Reconfigure("akka.smr.json-by-default = off");
        region.StartProxy("n3");

        var rejected = Assert.Throws<SmrRejectedException>(() => region.Ask<int>("ann", new Pay(5), "n3"));

        Assert.Contains("akka.smr.json-by-default = on", rejected.Message, StringComparison.Ordinal);
        Assert.Equal(1, region.Ask<int>("ann", new Pay(1), "n1"));
    });

    private static void Start(SingleNode node, string settings, SerializationSetup? setup = null)
    {
        if (node.Node.State != NodeState.Down)
            node.Node.Kill();
        var setups = setup is null ? ActorSystemSetup.Empty : ActorSystemSetup.Create(setup);
        node.Node.Install(ConfigurationFactory.ParseString(settings), setups);
        node.Start(Props.Create<Account>(), Props.Create<Teller>());
    }

    private static bool IsOfHyperion(SingleNode node, object value) =>
        UserPayload.IsOfHyperion(UserPayload.Encode(node.Node.System.Serialization, value, RulesFor.Message()));

    internal sealed record Pay(int Amount) : IStored;

    internal sealed record Paid(int Amount) : IStored;

    internal sealed record Sum(int Value) : IStored;

    internal sealed record Undeclared(int Value);

    internal sealed record Legacy(int Value);

    internal sealed class Account : Aggregate<Sum>
    {
        public Account()
            : base(new Sum(0))
        {
            Command<Pay>((_, pay) => Persist(new Paid(pay.Amount)).Reply(static sum => sum.Value));
            Event<Paid>(static (sum, paid) => new Sum(sum.Value + paid.Amount));
        }
    }

    internal sealed class Teller : StateMachineActor
    {
        private Sum _sum = new(0);

        public Teller()
        {
            Command<Pay>(pay => (_sum = new Sum(_sum.Value + pay.Amount)).Value);
            Snapshot(() => _sum, saved => _sum = saved);
        }
    }
}
