using System.Net;
using System.Text;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Every effect of an aggregate gets a reply or is given up, regardless of its message. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class EffectWorldTests
{
    private static readonly string Binding = $$"""
        akka.actor {
          serializers.own = "{{typeof(OwnSerializer).FullName}}, Akka.Smr.Aggregates.Tests"
          serialization-bindings { "{{typeof(IOwn).FullName}}, Akka.Smr.Aggregates.Tests" = own }
        }
        """;

    internal interface IOwn;

    [Theory]
    [InlineData("plain", "given up: 5 letters")]
    [InlineData("answered", "heard")]
    [InlineData("with a large answer", "given up: 19 letters")]
    [InlineData("large", "given up: 130000 letters")]
    [InlineData("not written as JSON", "given up: 127.0.0.1")]
    [InlineData("half written as JSON", "given up: hidden")]
    public void Effect_completes_or_is_given_up_on_every_replica(string kind, string expected) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1, group.effects { max-attempts = 2, max-retry-interval = 2 s }", Binding)
        {
            Aggregate = Props.Create<Caller>(),
            Effects = Props.Create<Worker>(),
        }.StartAll();

        region.Ask<int>("a", new Remark(kind));
        world.RunFor(TimeSpan.FromSeconds(20));

        Assert.All(region.Nodes, node =>
            Assert.Equal(expected, region.Ask<string>("a", new SmrQuery(new GetHistory(), ReadConsistency.Local), node)));
    });

    internal sealed record Peer(IPAddress Address) : IOwn
    {
        public override string ToString() => $"{Address}";
    }

    internal sealed class Secret(string text) : IOwn
    {
        public override string ToString() => text ?? "";
    }

    internal sealed class OwnSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 7771;

        public override string Manifest(object o) => o.GetType().Name;

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes($"{obj}");

        public override object FromBinary(byte[] bytes, string manifest) =>
            manifest == nameof(Peer) ? new Peer(IPAddress.Parse(bytes)) : new Secret(Encoding.UTF8.GetString(bytes));
    }

    internal sealed class Caller : Aggregate<Remark>
    {
        public Caller()
            : base(new Remark("waits"))
        {
            Command<Remark>((_, kind) =>
            {
                Effects.Run(kind.Text switch
                {
                    "large" => new Fetch(new string('x', 130_000)),
                    "not written as JSON" => new Peer(IPAddress.Loopback),
                    "half written as JSON" => new Secret("hidden"),
                    var other => new Fetch(other),
                });
                return Reply(0);
            });
            Command<Deny>((_, _) => Persist(new Remark("heard")));
            Command<EffectGivenUp>((_, lost) =>
                Persist(new Remark(lost.Message is Fetch fetch ? $"given up: {fetch.For.Length} letters" : $"given up: {lost.Message}")));
            Event<Remark>((_, remark) => remark);
            Query<GetHistory>(state => state.Text);
        }
    }

    internal sealed class Worker : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(((EffectCall)message).Message switch
        {
            Fetch("answered") => new Deny(""),
            Fetch("with a large answer") => new Deny(new string('x', 200_000)),
            _ => new Status.Failure(new InvalidOperationException("It is down.")),
        });
    }
}
