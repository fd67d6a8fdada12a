using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Calls;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary><c>Effects.Execute</c> on simulated nodes.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CallWorldTests
{
    private const string Refused = "refused Unwanted Unwanted { Parcel = bomb }";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    private bool _isBroken;

    [Fact]
    public void Call_is_not_given_up_while_its_target_throws_and_then_takes_effect_once_with_its_tenant() => SimulatedWorld.Run(1, world =>
    {
        var smr = Start(world, nodes: 1, "akka.smr.group.effects { max-attempts = 2, retry-interval = 100 ms, max-retry-interval = 1 s }");
        _isBroken = true;
        Dispatch(world, smr, new Deliver("box")).ValueOrThrow();
        world.RunFor(Settling);
        Assert.Empty(LinesOf(world, smr, "couriers", "courier"));

        _isBroken = false;
        world.RunFor(Settling);
        Dispatch(world, smr, new Deliver("bomb")).ValueOrThrow();
        world.RunFor(Settling);

        Assert.Equal(["done r for north", $"{Refused} for north"], LinesOf(world, smr, "couriers", "courier"));
        Assert.Equal(["box for north"], LinesOf(world, smr, "depots", "depot"));
    });

    [Fact]
    public void Call_that_could_never_be_answered_fails_its_command_and_a_large_reply_is_left_out() => SimulatedWorld.Run(2, world =>
    {
        var smr = Start(
            world, nodes: 1, "akka.smr.regions { couriers.group.max-command-bytes = 4096, kiosks.group.max-command-bytes = 2048 }");
        smr.StartAggregatesProxy("kiosks");

        Assert.Contains("\"deports\", which was not started", Dispatch(world, smr, new Deliver("box"), "deports").Detail);
        Assert.Contains("raise max-command-bytes", Dispatch(world, smr, new Deliver(new string('x', 2000)), "kiosks").Detail);
        Dispatch(world, smr, new Deliver("box", ReplyLength: 5000)).ValueOrThrow();
        world.RunFor(Settling);

        Assert.Equal(["done without a value for north"], LinesOf(world, smr, "couriers", "courier"));
        Assert.Equal(["box for north"], LinesOf(world, smr, "depots", "depot"));
    });

    [Fact]
    public void Calls_of_a_replicated_actor_take_effect_once_although_all_nodes_restart() => SimulatedWorld.Run(4, world =>
    {
        var smr = Start(world, nodes: 3, "");
        string[] parcels = ["a", "b", "bomb", "c"];
        foreach (var parcel in parcels)
            world.RunUntil(smr.Client("actor").Execute<object>(new Dispatch("depots", new Deliver(parcel))), Long).ValueOrThrow();

        for (var number = 1; number <= 3; number++)
            world[$"n{number}"].Kill();
        smr = Restart(world, nodes: 3);
        world.RunFor(Settling);

        var answers = world.RunUntil(smr.Client("actor").Query<Lines>(new GetLines()), Long).ValueOrThrow().All;
        Assert.Equal(["done r", "done r", Refused, "done r"], answers);
        Assert.Equal(["a", "b", "c"], LinesOf(world, smr, "depots", "depot"));
    });

    private static AggregateResult<object?> Dispatch(SimulatedWorld world, Smr smr, object command, string region = "depots") =>
        world.RunUntil(
            smr.Aggregates("couriers").Execute("courier", new Dispatch(region, command), new() { Metadata = { ["tenant"] = "north" } }),
            Long);

    private static string[] LinesOf(SimulatedWorld world, Smr smr, string region, string id) =>
        world.RunUntil(smr.Aggregates(region).Query<Lines>(id, new GetLines()), Long).ValueOrThrow().All;

    private Smr Start(SimulatedWorld world, int nodes, string settings)
    {
        var names = Enumerable.Range(1, nodes).Select(static number => $"n{number}").ToList();
        var members = string.Join(", ", names.Select(static name => $"\"{name}=akka.tcp://sim@{name}:2552\""));
        foreach (var name in names)
        {
            world.AddNode(name, ConfigurationFactory.ParseString($$"""
                {{settings}}
                akka.smr.node-name = {{name}}
                akka.smr.groups.actor.members = [{{members}}]
                akka.smr.region { members = [{{members}}], shards = 1, replicas = {{nodes}} }
                """).WithFallback(SimulatedGroup.NodeSettings));
        }

        return Restart(world, nodes);
    }

    /// <summary>The actor starts first, so that it replays its calls before any region is known.</summary>
    private Smr Restart(SimulatedWorld world, int nodes)
    {
        var all = Enumerable.Range(1, nodes).Select(number => Smr.Get(world[$"n{number}"].Restart())).ToList();
        all.ForEach(static smr => smr.Start("actor", Props.Create<CourierActor>()));
        world.RunFor(TimeSpan.FromSeconds(5));
        Func<bool> isBroken = () => _isBroken;
        foreach (var smr in all)
        {
            smr.StartAggregates("depots", Props.Create<Depot>(isBroken));
            smr.StartAggregates("couriers", Props.Create<Courier>());
        }

        world.RunFor(TimeSpan.FromSeconds(5));
        return all[0];
    }
}
