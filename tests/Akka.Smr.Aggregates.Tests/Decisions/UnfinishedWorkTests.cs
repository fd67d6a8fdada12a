using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>An effect that is given up, and a result whose aggregate has ended, are never dropped unseen.</summary>
[Trait("Clock", "Virtual")]
public sealed class UnfinishedWorkTests
{
    private static readonly TimeSpan Attempts = TimeSpan.FromSeconds(8);

    private readonly Provider _provider = new();

    public enum OnGivenUp
    {
        NoHandler,
        Nothing,
        Refuse,
        Compensate,
        CompensateElsewhere,
    }

    [Fact]
    public void Effect_without_a_handler_for_its_failure_outlasts_an_outage_and_degrades_the_health() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, OnGivenUp.NoHandler);
        _provider.IsDown = true;
        region.Ask<bool>("a", new Reserve(new Charge()));
        world.RunFor(Attempts);
        Assert.Contains("max-attempts, and are still retried: 1", LeaderOf(region).Warning(), StringComparison.Ordinal);

        _provider.IsDown = false;
        world.RunFor(Attempts);

        Assert.Equal(("paid", null), (StageOf(region, "a"), LeaderOf(region).Warning()));
        Assert.Single(_provider.Keys);
    });

    [Fact]
    public void Effect_without_an_actor_degrades_the_health() => SimulatedWorld.Run(1, world =>
    {
        var smr = Smr.Get(new SimulatedRegion(world, 1, "shards = 1, replicas = 1").StartWithoutRegion("n1"));
        var settings = RegionSettings.Create("orders", smr.System.Settings.Config);
        smr.StartAggregates(settings with { Members = [settings.Members[0]] }, Props.Create<Seat>(_provider, OnGivenUp.NoHandler));

        Assert.True(world.RunUntil(smr.Aggregates("orders").Execute("a", new Reserve(new Charge())), TimeSpan.FromMinutes(1)).IsDone);
        world.RunFor(TimeSpan.FromSeconds(1));

        var status = world.RunUntil(smr.Status("orders.1"), Attempts);
        Assert.Contains("no actor is configured", status.Warning(), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(OnGivenUp.Refuse, "reserved")]
    [InlineData(OnGivenUp.Compensate, "released")]
    [InlineData(OnGivenUp.CompensateElsewhere, "reserved")]
    public void Handler_that_refuses_or_compensates_ends_the_effect(OnGivenUp handler, string stage) => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, handler);
        _provider.IsDown = true;
        region.Ask<bool>("a", new Reserve(new Charge()));
        world.RunFor(Attempts);

        Assert.Equal((stage, 2, null), (StageOf(region, "a"), _provider.Calls, LeaderOf(region).Warning()));
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Effect_that_is_given_up_unhandled_is_set_aside_and_keeps_its_key(string state) => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, OnGivenUp.Nothing, $"state = {state}");
        _provider.IsDown = true;
        region.Ask<bool>("open", new Reserve(new Charge()));
        region.Ask<bool>("ended", new Expire(new Charge()));
        world.RunFor(Attempts);
        Assert.EndsWith("smr region set-aside orders", LeaderOf(region).Warning(), StringComparison.Ordinal);
        Assert.False(Inspect(region, "ended").Exists);
        region.RunAdmin(static client => client.Split(1));
        region.Until(static plan => plan.Handovers.Count == 0, TimeSpan.FromMinutes(1));

        _provider.IsDown = false;
        var work = List(region);
        Assert.Equal(["ended effect Charge", "open effect Charge"], Describe(work));
        Assert.All(work, one => Assert.True(region.RunAdmin(client => client.RetrySetAsideWork(one.AggregateId, one.Name))));
        world.RunFor(Attempts);

        Assert.Equal(("paid", 2), (StageOf(region, "open"), _provider.Keys.Count));
        Assert.True(Inspect(region, "open") is { PendingEffects: 0, Timers: [] });
        Assert.False(Inspect(region, "ended").Exists);
        Assert.Empty(List(region));
    });

    [Fact]
    public void Result_for_an_ended_aggregate_is_set_aside_and_reaches_a_successor_only_on_request() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, OnGivenUp.NoHandler);
        foreach (var id in new[] { "gone", "reused", "erased" })
        {
            region.Ask<bool>(id, new Reserve(new Charge()));
            region.Ask<bool>(id, new Expire(null));
        }

        region.Ask<bool>("reused", new Reserve(null));
        world.RunFor(Attempts);
        region.Ask<bool>("erased", new EraseAggregate());
        region.Ask<bool>("reused", new Expire(null));
        region.Ask<bool>("reused", new Reserve(null));
        foreach (var node in region.Nodes)
            Assert.True(world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TakeSnapshot(), Attempts).IsDone);
        region.RestartAll();

        var work = List(region);
        Assert.Equal(["gone late Charged", "reused late Charged"], Describe(work));
        Assert.EndsWith("smr region set-aside orders", LeaderOf(region).Warning(), StringComparison.Ordinal);
        Assert.True(Inspect(region, "reused") is { PendingEffects: 0, Timers: [], Sequence: 1 });
        Assert.True(region.RunAdmin(client => client.DiscardSetAsideWork("gone", NameOf("gone"))));
        Assert.True(region.RunAdmin(client => client.RetrySetAsideWork("reused", NameOf("reused"))));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(("paid", false, null), (StageOf(region, "reused"), Inspect(region, "gone").Exists, LeaderOf(region).Warning()));

        string NameOf(string id) => work.Single(one => one.AggregateId == id).Name;
    });

    [Fact]
    public void Failed_result_outlives_its_aggregate_and_becomes_a_late_one() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, OnGivenUp.NoHandler);
        _provider.HandlerThrows = true;
        region.Ask<bool>("aside", new Reserve(new Charge()));
        world.RunFor(TimeSpan.FromSeconds(70));
        region.Ask<bool>("retried", new Reserve(new Charge()));
        world.RunFor(TimeSpan.FromSeconds(4));
        region.Ask<bool>("aside", new Expire(null));
        region.Ask<bool>("retried", new Expire(null));
        _provider.HandlerThrows = false;
        world.RunFor(Attempts);

        Assert.Equal(["aside result Charged", "retried late Charged"], Describe(List(region)));
        var name = List(region).Single(static one => one.AggregateId == "aside").Name;
        Assert.True(region.RunAdmin(client => client.RetrySetAsideWork("aside", name)));
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(["aside late Charged", "retried late Charged"], Describe(List(region)));
        Assert.False(Inspect(region, "aside").Exists || Inspect(region, "retried").Exists);
    });

    [Fact]
    public void Late_result_that_the_program_does_not_expect_is_discarded() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world, OnGivenUp.NoHandler);
        region.Ask<bool>("refunded", new Expire(new Charge()));
        region.Ask<bool>("mailed", new Reserve(new Mail()));
        region.Ask<bool>("mailed", new Expire(null));
        world.RunFor(Attempts);

        Assert.Equal((2, null), (_provider.Calls, LeaderOf(region).Warning()));
        Assert.False(Inspect(region, "refunded").Exists || Inspect(region, "mailed").Exists);
    });

    private static GroupStatus LeaderOf(SimulatedRegion region) =>
        region.Refs.Select(at => region.StatusOf(1, at.Node)).Single(static status => status.Role == "Leader");

    private static IReadOnlyList<SetAsideWork> List(SimulatedRegion region) =>
        region.RunAdmin(static client => client.GetSetAsideWork()).Work;

    private static string[] Describe(IEnumerable<SetAsideWork> work) =>
        [.. work.Select(static one => $"{one.AggregateId} {one.Name.Split(':')[0]} {one.MessageType}").Order(StringComparer.Ordinal)];

    private static string StageOf(SimulatedRegion region, string id) => region.Ask<string>(id, new GetStage());

    private static AggregateReport Inspect(SimulatedRegion region, string id) => region.Ask<AggregateReport>(id, new InspectAggregate());

    private SimulatedRegion Start(SimulatedWorld world, OnGivenUp handler, string settings = "") =>
        new SimulatedRegion(world, 3, $"shards = 1, group.effects {{ max-attempts = 2, max-retry-interval = 2 s }}\n{settings}")
        {
            Aggregate = Props.Create<Seat>(_provider, handler),
            Effects = Props.Create<Cashier>(_provider),
        }.StartAll();

    internal sealed record Reserve(object? Effect);

    internal sealed record Expire(object? Effect);

    internal sealed record Charge;

    internal sealed record Charged;

    internal sealed record Mail;

    [MayBeDropped]
    internal sealed record Mailed;

    internal sealed record Moved(string Stage);

    internal sealed record GetStage;

    internal sealed class Provider
    {
        public bool IsDown { get; set; }

        public bool HandlerThrows { get; set; }

        public int Calls { get; set; }

        public HashSet<string> Keys { get; } = [];
    }

    internal sealed class Cashier(Provider provider) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var call = (EffectCall)message;
            provider.Calls++;
            provider.Keys.Add(call.Key);
            if (provider.IsDown)
                throw new IOException("The provider is down.");
            object result = call.Message is Mail ? new Mailed() : new Charged();
            Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromSeconds(2), Sender, result, Self);
        }
    }

    internal sealed class Seat : Aggregate<Moved>
    {
        public Seat(Provider provider, OnGivenUp handler)
            : base(new Moved("new"))
        {
            Command<Reserve>((_, reserve) => Move("reserved", reserve.Effect));
            Command<Expire>((_, expire) => Move("expired", expire.Effect).End());
            Command<Charged>((_, _) => provider.HandlerThrows ? throw new IOException("No invoice.") : Move("paid"));
            Command<Mailed>((_, _) => Move("mailed"));
            if (handler == OnGivenUp.CompensateElsewhere)
                CommandAsync<EffectGivenUp>((_, _) => Task.FromResult(Reply(true)));
            else if (handler == OnGivenUp.Compensate)
                Command<EffectGivenUp>((_, _) => Move("released"));
            else if (handler != OnGivenUp.NoHandler)
                Command<EffectGivenUp>((_, _) => handler == OnGivenUp.Refuse ? Refuse("It does not matter.") : Reply(true));
            Event<Moved>(static (_, moved) => moved);
            Query<GetStage>(static state => state.Stage);
        }

        private Decision<Moved> Move(string stage, object? effect = null)
        {
            if (effect is not null)
                Effects.Run(effect);
            return Persist(new Moved(stage)).Reply(true);
        }
    }
}
