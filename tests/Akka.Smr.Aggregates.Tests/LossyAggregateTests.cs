using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests an aggregate whose state keeps its content in a private field, which JSON does not store.</summary>
[Hazard(91)]
[Collection(nameof(OneSystem))]
public sealed class LossyAggregateTests(OneSystem one)
{
    private const string Loss = "Basket._lines does not survive serialization: it has 1 item, but is read back with 0.";

    [Fact]
    public void Aggregate_test_fails_and_names_the_member() => Assert.StartsWith(
        Loss, Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Cart>(system: one.System).When(new Count(1))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Lossy_aggregate_is_not_passivated_and_survives_an_orderly_restart() => SimulatedWorld.Run(
        1,
        world =>
        {
            var config = ConfigurationFactory.ParseString(
                """
                akka.smr.node-name = n1
                akka.smr.regions.carts { members = ["n1=akka.tcp://sim@n1:2552"], shards = 1, awake-aggregates = 1 }
                """);
            var node = world.AddNode("n1", config.WithFallback(SimulatedGroup.NodeSettings));
            var carts = Smr.Get(node.Start()).StartAggregates("carts", Props.Create<Cart>());
            int Add(string id) => world.RunUntil(carts.Ask<int>(new ShardingEnvelope(id, new Count(1))), TimeSpan.FromMinutes(1));

            Assert.Equal([1, 1, 1, 2], [Add("a"), Add("b"), Add("c"), Add("a")]);
            Assert.Single(world.Trace.Lines, line => line.Contains("Basket._lines does not survive", StringComparison.Ordinal));

            world.RunUntil(node.Leave(), TimeSpan.FromMinutes(2));
            world.RunUntil(() => node.State == NodeState.Down, TimeSpan.FromMinutes(1));
            carts = Smr.Get(node.Start()).StartAggregates("carts", Props.Create<Cart>());
            Assert.Equal(3, Add("a"));
        },
        keepsText: true);

    [Fact]
    public void Handover_of_a_lossy_aggregate_is_rejected_and_the_source_keeps_serving_it()
    {
        var (source, target) = (Shard(1, isNew: true), Shard(2, isNew: true));
        source.Run("a", new Count(1));

        var protocol = HandOver("a", source, target);

        Assert.Empty(protocol.Outcome!.Slices);
        Assert.Contains(Loss, protocol.Refusal, StringComparison.Ordinal);
        Assert.Equal(2, source.Run("a", new Count(1)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Added_shard_treats_private_losses_as_its_region_does(bool isRegionNew)
    {
        var (source, target) = (Shard(1, isRegionNew), Shard(2, isNew: true));
        Assert.Single(HandOver("a", source, target).Outcome!.Slices);
        target.Restart();
        Attach(target, isNew: true);

        target.Run("a", new Count(1));

        Assert.Equal(isRegionNew, Record.Exception(() => target.Inner.Save()) is not null);
    }

    [Fact]
    public void Next_version_receives_a_lossy_state_whole_and_can_store_it()
    {
        var shard = one.Shard<CorrectedCart>(awake: 0);
        shard.Restore(1);
        shard.Run(new AggregateCommand("a", new Count(1)));

        shard.SwitchTo(2);
        shard.Load(shard.Save());

        Assert.Equal(["tea"], (ImmutableList<string>)shard.Machine.StateOf("a")!);
    }

    private static HandoverProtocol HandOver(string id, LoggedShard source, LoggedShard target)
    {
        var protocol = new HandoverProtocol(new RegionHandover(1, 1, 2, [Slices.Of(id)]), chunkBytes: 1000);
        for (var step = 0; step < 100 && protocol.Outcome is null; step++)
        {
            var reply = (protocol.Next.Shard == 1 ? source : target).Tell(protocol.Next.Request);
            if (reply is Exception failed)
                protocol.Fail(failed.Message);
            else
                protocol.OnReply(reply);
        }

        return protocol;
    }

    private static LoggedShard Attach(LoggedShard shard, bool isNew)
    {
        shard.Inner.Versions.ReportLossesTo(_ => { }, LossyStateHandling.Auto, isNew);
        return shard;
    }

    private LoggedShard Shard(int number, bool isNew) => Attach(new LoggedShard(one.System, Props.Create<Cart>(), number), isNew);

    internal sealed record Added(string Article);

    internal sealed class Basket
    {
        private ImmutableList<string> _lines = [];

        public IReadOnlyList<string> Lines => _lines;

        public Basket With(string article) => new() { _lines = _lines.Add(article) };
    }

    [StateMachineVersion(2)]
    internal sealed class CorrectedCart : Aggregate<ImmutableList<string>>
    {
        public CorrectedCart()
            : base([]) => Upgrade<Basket>(Props.Create<Cart>(), old => [.. old.Lines]);
    }

    internal sealed class Cart : Aggregate<Basket>
    {
        public Cart()
        {
            Command<Count>((_, _) => Persist(new Added("tea")).Reply(state => state.Lines.Count));
            Event<Added>((state, added) => state.With(added.Article));
        }
    }
}
