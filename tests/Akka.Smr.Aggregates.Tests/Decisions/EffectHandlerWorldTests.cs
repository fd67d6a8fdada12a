using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Tests the handlers of an aggregate's effects, their limits, and the order of effects.</summary>
[Trait("Clock", "Virtual")]
public sealed class EffectHandlerWorldTests
{
    private static readonly TimeSpan Attempts = TimeSpan.FromSeconds(8);

    private readonly Catalogue _catalogue = new();
    private readonly List<CancellationToken> _silentCalls = [];

    public enum OnGivenUp
    {
        NoHandler,
        Nothing,
        Refuse,
    }

    [Fact]
    public void Handler_needs_no_result_and_may_return_a_command() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        region.Ask<bool>("a", new Begin(new Price("a", 1)));
        region.Ask<bool>("a", new Begin(new Quote()));
        region.Ask<bool>("ended", new Begin(new Price("ended", 2)) { Ends = true });
        world.RunFor(Attempts);
        region.RestartAll();
        world.RunFor(Attempts);

        Assert.Equal([1], _catalogue.PricesOf("a"));
        Assert.Equal([2], _catalogue.PricesOf("ended"));
        Assert.True(Inspect(region, "a") is { PendingEffects: 0, Sequence: 3 });
        Assert.Null(LeaderOf(region).Warning());
    });

    [Fact]
    public void First_effect_of_a_leader_does_not_run_if_the_same_batch_cancels_it() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        region.Ask<bool>("b", new EraseAggregate(), "n1");
        List<object> replies = [];
        region.Tell("n1", new ShardingEnvelope("a", new Begin(new Silent())), replies.Add);
        region.Tell("n1", new ShardingEnvelope("a", new EraseAggregate()), replies.Add);
        world.RunFor(Attempts);

        Assert.Equal([true, true], replies);
        Assert.Empty(_silentCalls);
    });

    [Fact]
    public void Empty_result_does_not_reach_an_asynchronous_handler_of_all_commands() => SimulatedWorld.Run(1, world =>
    {
        List<object> commands = [];
        var region = new SimulatedRegion(world, 3, "shards = 1")
        {
            Aggregate = Props.Create<Relay>(commands),
            Effects = new EffectHandlers().Add(_catalogue).ToProps(),
        }.StartAll();

        region.Ask<bool>("a", new Price("a", 1));
        world.RunFor(Attempts);

        Assert.Equal([1], _catalogue.PricesOf("a"));
        Assert.Equal([new Price("a", 1)], commands);
    });

    [Fact]
    public void Silent_partner_delays_only_its_own_effects_and_degrades_the_health() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        for (var i = 0; i < 3; i++)
            region.Ask<bool>("a", new Begin(new Silent()));
        region.Ask<bool>("a", new Begin(new Price("a", 1)));
        world.RunFor(TimeSpan.FromSeconds(50));
        Assert.Equal((2, 1, null), (_silentCalls.Count, _catalogue.PricesOf("a").Length, LeaderOf(region).Warning()));

        world.RunFor(TimeSpan.FromSeconds(15));
        Assert.Contains($"{typeof(Silent)} has waited more than a minute", LeaderOf(region).Warning(), StringComparison.Ordinal);
        Assert.DoesNotContain(_silentCalls, static call => call.IsCancellationRequested);

        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal([true, true, false, false], _silentCalls.Select(static call => call.IsCancellationRequested));
        Assert.Null(LeaderOf(region).Warning());
    });

    [Fact]
    public void Ordered_effects_keep_their_order_across_a_failover_a_restart_and_a_split() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        string[] ids = ["a", "b", "c", "d", "e", "f"];
        _catalogue.Refuses = static price => price.Amount == 2;
        SetPrices(1, 2, 3);
        var leader = region.Nodes.Single(node => region.StatusOf(1, node).Role == "Leader");
        region.Kill(leader);
        world.RunFor(Attempts);
        foreach (var (node, _) in region.Refs)
            Assert.True(world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TakeSnapshot(), Attempts).IsDone);
        region.RestartAll();
        region.Start(leader);
        world.RunFor(TimeSpan.FromSeconds(20));
        region.RunAdmin(static client => client.Split(1));
        region.Until(static plan => plan.Handovers.Count == 0 && plan.Slices.Distinct().Count() == 2, TimeSpan.FromMinutes(1));
        SetPrices(4, 5);
        world.RunFor(Attempts);
        Assert.All(ids, id => Assert.Equal([1], _catalogue.PricesOf(id)));

        _catalogue.Refuses = static _ => false;
        world.RunFor(Attempts);
        Assert.All(ids, id => Assert.Equal([1, 2, 3, 4, 5], _catalogue.PricesOf(id)));

        void SetPrices(params int[] amounts)
        {
            foreach (var price in amounts.SelectMany(amount => ids.Select(id => new Price(id, amount))))
                region.Ask<bool>(price.Article, new Begin(price) { InOrder = true });
        }
    });

    [Theory]
    [InlineData(OnGivenUp.Nothing, false, new[] { 1, 2 })]
    [InlineData(OnGivenUp.Refuse, true, new[] { 1, 2 })]
    [InlineData(OnGivenUp.Refuse, false, new[] { 2 })]
    public void Ordered_effect_is_retried_where_another_is_set_aside(OnGivenUp handler, bool ends, int[] expected) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = Start(world, handler);
            _catalogue.Refuses = static price => price.Amount == 1;
            region.Ask<bool>("a", new Begin(new Price("a", 1)) { InOrder = true });
            region.Ask<bool>("a", new Begin(new Price("a", 2)) { InOrder = true, Ends = ends });
            world.RunFor(Attempts);
            Assert.Equal(expected is [1, ..], LeaderOf(region).Warning()?.Contains("still retried: 1", StringComparison.Ordinal) == true);

            _catalogue.Refuses = static _ => false;
            world.RunFor(Attempts);

            Assert.Equal(expected, _catalogue.PricesOf("a"));
            Assert.Null(LeaderOf(region).Warning());
        });

    [Fact]
    public void Effect_without_a_handler_is_never_given_up_and_degrades_the_health() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, OnGivenUp.Refuse);
        region.Ask<bool>("a", new Begin(new Quoted()));
        world.RunFor(Attempts);

        Assert.Contains($"{typeof(Quoted)} has no handler", LeaderOf(region).Warning(), StringComparison.Ordinal);
        Assert.Equal(1, Inspect(region, "a").PendingEffects);
    });

    private static GroupStatus LeaderOf(SimulatedRegion region) =>
        region.Refs.Select(at => region.StatusOf(1, at.Node)).Single(static status => status.Role == "Leader");

    private static AggregateReport Inspect(SimulatedRegion region, string id) => region.Ask<AggregateReport>(id, new InspectAggregate());

    private SimulatedRegion Start(SimulatedWorld world, OnGivenUp handler = OnGivenUp.NoHandler) =>
        new SimulatedRegion(world, 3, "shards = 1, group.effects { max-attempts = 2, max-retry-interval = 2 s }")
        {
            Aggregate = Props.Create<Article>(handler),
            Effects = new EffectHandlers()
                .Add(_catalogue)
                .Add<Quote>(static (_, _, _) => Task.FromResult<object?>(new Quoted()))
                .Add<Silent>(NeverAnswer, static limits => (limits.MaxConcurrent, limits.AttemptTimeout) = (2, TimeSpan.FromSeconds(70)))
                .ToProps(),
        }.StartAll();

    private Task<object?> NeverAnswer(Silent effect, EffectCall call, CancellationToken cancellationToken)
    {
        _silentCalls.Add(cancellationToken);
        return new TaskCompletionSource<object?>().Task;
    }

    internal sealed record Begin(object Effect)
    {
        public bool InOrder { get; init; }

        public bool Ends { get; init; }
    }

    internal sealed record Price(string Article, int Amount);

    internal sealed record Quote;

    internal sealed record Quoted;

    internal sealed record Silent;

    internal sealed record Counted;

    /// <summary>Records each price once for each key.</summary>
    internal sealed class Catalogue : IEffectHandler<Price>
    {
        private readonly OrderedDictionary<string, Price> _prices = [];

        public Predicate<Price> Refuses { get; set; } = static _ => false;

        public int[] PricesOf(string id) => [.. _prices.Values.Where(price => price.Article == id).Select(static price => price.Amount)];

        public Task<object?> Handle(Price effect, EffectCall call, CancellationToken cancellationToken)
        {
            if (Refuses(effect))
                throw new IOException("The catalogue is down.");
            _prices.TryAdd(call.Key, effect);
            return Task.FromResult<object?>(null);
        }
    }

    /// <summary>Records every command, and runs it as an effect.</summary>
    internal sealed class Relay : Aggregate<Counted>
    {
        public Relay(List<object> commands)
            : base(new Counted()) =>
            CommandAsync<object>((_, command, _) =>
            {
                commands.Add(command);
                Effects.Run(command);
                return Task.FromResult(Reply(true));
            });
    }

    internal sealed class Article : Aggregate<Counted>
    {
        public Article(OnGivenUp handler)
            : base(new Counted())
        {
            Command<Begin>((_, begin) =>
            {
                if (begin.InOrder)
                    Effects.RunInOrder(begin.Effect);
                else
                    Effects.Run(begin.Effect);
                var decision = Persist(new Counted()).Reply(true);
                return begin.Ends ? decision.End() : decision;
            });
            Command<Quoted>((_, _) => Persist(new Counted()));
            if (handler != OnGivenUp.NoHandler)
                Command<EffectGivenUp>((_, _) => handler == OnGivenUp.Refuse ? Refuse("It does not matter.") : Reply(true));
            Event<Counted>(static (state, _) => state);
        }
    }
}
