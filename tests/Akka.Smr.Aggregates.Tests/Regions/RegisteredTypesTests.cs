using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.TestKit;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Regions in an application that has bound its own types, and has turned off Akka.NET's fallback serializer.</summary>
public sealed class RegisteredTypesTests
{
    private const string Hyperion = """
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings { "System.Object" = hyperion }
        """;

    private const string NoFallback = """akka.actor.serialization-bindings { "System.Object" = none }""";

    private static readonly Type[] Bound =
    [
        typeof(Add), typeof(Added), typeof(GetHistory), typeof(History), typeof(Remark), typeof(Deny), typeof(FetchLater), typeof(Fetch),
        typeof(GetToken),
    ];

    private static readonly Config Strict = "akka.actor.serialization-settings.allow-unregistered-types = off";

    private static string Bindings => string.Concat(
        Bound.Select(static type => $"akka.actor.serialization-bindings.\"{type.FullName}, {type.Assembly.GetName().Name}\" = json\n"));

    /// <summary>A replica whose bytes differed from those in the log's receipts, or from another replica's, would stop.</summary>
    [Theory]
    [InlineData("", "n1 n2 n3")]
    [InlineData("", "n2")]
    [InlineData(Hyperion, "n1")]
    [InlineData(NoFallback, "")]
    public void Region_starts_and_replays_its_log_with_the_setting_on_any_node(string fallback, string strictFirst) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = new SimulatedRegion(world, 3, ofSystems: Bindings + fallback);
            foreach (var node in strictFirst.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                world[node].Reconfigure(Strict);
            region.StartAll();
            Assert.Equal(1, region.Ask<int>("ann", new Add(1)));
            Assert.True(region.Ask<bool>("ann", new EraseAggregate()));
            Assert.Equal(1, region.Ask<int>("bob", new Add(1)));
            region.RunFor(TimeSpan.FromSeconds(5));

            foreach (var node in world.Nodes)
                node.Reconfigure(Strict);
            region.RestartAll();
            region.RunFor(TimeSpan.FromSeconds(10));

            Assert.Equal(2, region.Ask<int>("bob", new Add(2)));
            Assert.True(region.Ask<bool>("bob", new EraseAggregate()));
            region.RunFor(TimeSpan.FromSeconds(5));
            var groups = region.RunAdmin(static client => client.Plan()).Groups.Select(static group => group.Number);
            Assert.All(groups, group => Assert.All(region.Nodes, node => Assert.Null(region.StatusOf(group, node).Fault)));
        });

    /// <summary>Version 1.3.0 has logged such a command as failed, so it must not succeed when the log is replayed.</summary>
    [Theory]
    [InlineData(7)]
    [InlineData(7L)]
    [InlineData("seven")]
    public async Task Primitive_reply_to_a_command_of_the_application_is_refused_without_remoting(object reply)
    {
        var system = ActorSystem.Create("strict", Strict);
        try
        {
            var serialization = system.Serialization;
            var ofErasure = RulesFor.Message() with { Command = new EraseAggregate() };

            Assert.Throws<SerializationException>(() => UserPayload.Encode(serialization, reply, ofErasure with { Command = new Add(1) }));
            Assert.Equal(reply, UserPayload.Decode(serialization, UserPayload.Encode(serialization, reply, ofErasure)));
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact]
    public async Task Values_of_the_application_are_still_refused_but_those_that_remoting_binds_are_not()
    {
        var system = ActorSystem.Create("strict", Strict);
        try
        {
            var serialization = system.Serialization;
            var ofErasure = RulesFor.Message() with { Command = new EraseAggregate() };

            Assert.True(UserPayload.Decode(serialization, UserPayload.Encode(serialization, true, ofErasure)) is true);
            Assert.Equal(7L, UserPayload.Decode(serialization, UserPayload.Encode(serialization, 7L, RulesFor.Message())));
            Assert.Throws<SerializationException>(() => UserPayload.Encode(serialization, true, ofErasure with { Command = new Add(1) }));
            Assert.Throws<SerializationException>(() => UserPayload.Encode(serialization, new Add(1), ofErasure));
            Assert.Throws<SerializationException>(() => serialization.FindSerializerFor(true));
        }
        finally
        {
            await system.Terminate();
        }
    }
}
