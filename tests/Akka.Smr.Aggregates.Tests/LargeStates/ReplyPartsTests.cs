using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.LargeStates;

/// <summary>Tests the replies of a replicated actor that exceed a frame. They have 75 parts, and the caller p is no member.</summary>
[Trait("Clock", "Virtual")]
public sealed class ReplyPartsTests
{
    private const string Group = "easel";
    private const int Letters = 300_000;

    private static readonly string[] Members = ["n1", "n2", "n3"];
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hop = TimeSpan.FromMilliseconds(10);

    [Fact]
    public void Replies_of_commands_queries_and_keys_arrive_whole_although_frames_are_duplicated() => SimulatedWorld.Run(1, world =>
    {
        var client = Start(world);
        world.Network.All.Duplication(0.2);

        var drawn = world.RunUntil(client.Execute<string>(new Draw(Letters)), Long);
        var keyed = world.RunUntil(client.Proxy.Ask<string>(new SmrKeyedCommand(new Draw(Letters), "key")), Long);

        Assert.Equal((Stroke(1), Stroke(2)), (drawn.Value, keyed));
        Assert.Equal(Stroke(2), world.RunUntil(client.Query<string>(new GetPicture()), Long).Value);
        Assert.Equal(Stroke(2), world.RunUntil(client.Proxy.Ask<SmrKeyOutcome>(new SmrKeyLookup("key")), Long).Reply);
        Assert.Equal(Stroke(1), world.RunUntil(client.Query<string>(new GetPicture(), new StateAt(drawn.Index)), Long).Value);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Command_is_applied_once_and_its_reply_arrives_after_a_fault_between_the_parts(bool killsLeader) =>
        SimulatedWorld.Run(2, world =>
        {
            var client = Start(world);
            var leader = world.RunUntil(client.Status(), Long).Leader!;

            // The command takes four hops, and its parts ten more.
            var drawn = client.Execute<string>(new Draw(Letters));
            world.RunFor(8.5 * Hop);
            Assert.False(drawn.IsCompleted);
            if (killsLeader)
                world[leader].Kill();
            else
                world.Network.All.Reset();

            Assert.Equal(Stroke(1), world.RunUntil(drawn, Long).Value);
        });

    [Fact]
    public void Requester_that_fetches_no_parts_gets_the_reason_and_the_replica_then_drops_the_reply() => SimulatedWorld.Run(3, world =>
    {
        var client = Start(world);
        world.RunUntil(client.Execute<string>(new Draw(Letters)), Long);
        var system = (ExtendedActorSystem)world["p"].System;
        var replica = system.Provider.ResolveActorRef($"{SimulatedGroup.AddressOf("n1")}/system/smr-replica-{Group}");
        var query = new Request(1, default, EntityMessages.Encode(system.Serialization, new GetPicture()));

        var batch = world.RunUntil(replica.Ask<ReplyBatch>(new QueryBatch(ReadConsistency.Linearizable, [query])), Long);

        var reply = Assert.Single(batch.Replies);
        Assert.Equal(ReplyKind.ReplyTooLarge, reply.Kind);
        Assert.Contains("Upgrade the caller's node", Encoding.UTF8.GetString(reply.Payload.Span), StringComparison.Ordinal);
        Assert.Equal(4000, FirstPartBytes());
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(0, FirstPartBytes());

        int FirstPartBytes() => world.RunUntil(replica.Ask<ReplyPart>(new ReadReplyParts(reply.Parts!.Id, 0, 1)), Long).Bytes.Length;
    });

    private static string Stroke(int number) => Picture.StrokeOf(Letters, number);

    private static SmrClient Start(SimulatedWorld world)
    {
        var members = string.Join(", ", Members.Select(static node => $"\"{node}={SimulatedGroup.AddressOf(node)}\""));
        foreach (var node in Members.Append("p"))
        {
            var config = ConfigurationFactory.ParseString($$"""
                akka.smr {
                  node-name = {{node}}
                  random-seed = "{{world.Seed}}"
                  groups.{{Group}} { members = [{{members}}], max-command-bytes = 4000, request-timeout = 10 s, past-entries = 100 }
                }
                """);
            var smr = Smr.Get(world.AddNode(node, config.WithFallback(SimulatedGroup.NodeSettings)).Start());
            _ = node == "p" ? smr.StartProxy(Group) : smr.Start(Group, Props.Create<Easel>());
        }

        world.Network.All.Delay(Latency.Of(Hop));
        world.RunFor(TimeSpan.FromSeconds(5));
        var client = Smr.Get(world["p"].System).Client(Group);
        Assert.True(world.RunUntil(client.Execute<string>(new Draw(0)), Long).IsDone);
        return client;
    }

    private sealed class Easel : StateMachineActor
    {
        private int _strokes;

        public Easel()
        {
            Command<Draw>(draw => Picture.StrokeOf(draw.Letters, _strokes += Math.Sign(draw.Letters)));
            Query<GetPicture>(_ => Stroke(_strokes));
            Snapshot(() => _strokes, saved => _strokes = saved);
        }
    }
}
