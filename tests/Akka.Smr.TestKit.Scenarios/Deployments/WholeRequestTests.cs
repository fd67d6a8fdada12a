using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Clusters;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>No replica of an actor runs a command without a part of it. A release adds properties on which no reply depends.</summary>
public sealed class WholeRequestTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly SimulatedRelease Old = new(Props.Create<MailingList>());
    private static readonly SimulatedRelease Next = new SimulatedRelease(Props.Create<NextList>()).WithChangedType<Enrol, NextEnrol>();

    [Theory]
    [InlineData(true, true, "HasOptedOut")]
    [InlineData(false, false, "WantsPost")]
    public void Member_that_returns_with_old_code_stops_and_is_right_after_its_upgrade(bool hasOptedOut, bool wantsPost, string property) =>
        SimulatedWorld.Run(1, world =>
        {
            var group = Deploy(world, "", "n1", "n2");
            world["n3"].Kill();
            world.RunFor(TimeSpan.FromSeconds(5));
            Assert.Equal(2, group.Ask<int>("n1", new NextEnrol("bob", hasOptedOut, wantsPost), Minute));

            Install(world, group, Old, "n3");
            Assert.Equal(ReplicaFault.MachineFailed, StatusOf(world, "n3").FaultKind);
            Assert.Contains($"\"{property}\"", StatusOf(world, "n3").Fault, StringComparison.Ordinal);

            Install(world, group, Next, "n3");
            Assert.Equal(1, LocalRecipients(world, "n3"));
        });

    [Fact]
    public void Member_is_rolled_back_after_commands_that_fill_only_droppable_properties() => SimulatedWorld.Run(2, world =>
    {
        var group = Deploy(world, "", "n1", "n2", "n3");
        group.Ask<int>("n1", new NextEnrol("bob", Trace: "7f"), Minute);

        Install(world, group, Old, "n3");
        group.Ask<int>("n1", new NextEnrol("cy", Trace: "80"), Minute);
        world.RunFor(TimeSpan.FromSeconds(2));

        Assert.Null(StatusOf(world, "n3").Fault);
        Assert.Equal(3, LocalRecipients(world, "n3"));
    });

    [Fact]
    public void Mark_is_logged_after_its_command() => SimulatedWorld.Run(3, world =>
    {
        Deploy(world, "");
        var rows = world["n1"].Disk.Journal.Rows;
        var endOfCommand = "\"Name\":\"ann\"}"u8.ToArray();
        var record = rows.Keys.SelectMany(rows.Of).Select(static row => row.Value).First(row => row.AsSpan().IndexOf(endOfCommand) > 0);

        // The byte 1, one property, their number, and the byte 0.
        var rest = record.AsSpan(record.AsSpan().IndexOf(endOfCommand) + endOfCommand.Length);
        Assert.True(rest is [1, _, _, _, _, _, _, _, _, 1, 0, ..]);
    });

    [Fact]
    public void Largest_command_is_not_refused_for_its_mark() => SimulatedWorld.Run(4, world =>
    {
        var group = Deploy(world, "akka.smr.group { max-command-bytes = 1024, sessions.max-name-bytes = 16 }", "n1", "n2", "n3");
        var client = Smr.Get(world["n1"].System).Client(group.Name);
        var full = new NextEnrol("", HasOptedOut: true, WantsPost: false, Home: new Place(1, 2, 3, 4));

        // The proxy rejects those that exceed the limit by themselves.
        var result = Enumerable.Range(0, 1024)
            .Select(shorter => world.RunUntil(client.Execute<int>(full with { Name = new string('a', 1024 - shorter) }), Minute))
            .First(static one => one.Detail?.Contains("but the limit is 1024", StringComparison.Ordinal) != true);

        Assert.Equal(2, result.ValueOrThrow());
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.All(group.Members, node => Assert.Equal(1, LocalRecipients(world, node)));
    });

    [Fact]
    public void Result_of_an_effect_waits_for_the_upgrade_and_the_effect_runs_once() => SimulatedWorld.Run(5, world =>
    {
        List<EffectCall> calls = [];
        var group = new SimulatedGroup(world, "list", Old.StateMachine, ["n1", "n2", "n3"])
        {
            Effects = Props.Create(() => new Importer(calls)),
        };
        group.Start();
        Install(world, group, Next, "n1");
        Install(world, group, Next, "n2");
        world.MakeLeader(group, "n1");

        group.Ask<int>("n1", new Import(), Minute);
        world.RunFor(10 * Minute);
        Assert.Null(StatusOf(world, "n3").Fault);
        Assert.Equal(0, group.Ask<int>("n1", new Import(StartsEffect: false), Minute));

        Install(world, group, Next, "n3");
        world.RunFor(2 * Minute);
        Assert.Equal(1, group.Ask<int>("n1", new Import(StartsEffect: false), Minute));
        Assert.Equal(0, LocalRecipients(world, "n3"));
        Assert.Single(calls);
    });

    [Fact]
    public void Request_that_would_lose_a_private_field_is_rejected_by_its_sender() => SimulatedWorld.Run(6, world =>
    {
        var till = StartTill(world, "");

        var lost = world.RunUntil(till.Execute<int>(new HiddenBuy().Add(30).Add(12)), Minute);

        Assert.Equal(SmrRejection.NotSerializable, lost.Rejection);
        Assert.Contains("_prices", lost.Detail, StringComparison.Ordinal);
        Assert.Equal(0, world.RunUntil(till.Execute<int>(new HiddenBuy()), Minute).ValueOrThrow());
        Assert.Equal(42, world.RunUntil(till.Execute<int>(CachingBuy.Of(30, 12)), Minute).ValueOrThrow());
    });

    [Theory]
    [InlineData("", false)]
    [InlineData("akka.smr.group.lossy-state = warn", true)]
    public void Timer_that_would_lose_a_private_field_fails_its_command(string settings, bool isDone) =>
        SimulatedWorld.Run(7, world =>
        {
            var result = world.RunUntil(StartTill(world, settings).Execute<int>(new Import()), Minute);

            Assert.Equal(isDone ? SmrOutcome.Done : SmrOutcome.Failed, result.Outcome);
        });

    [Fact]
    public void Setting_tolerates_the_loss_of_a_private_field() => SimulatedWorld.Run(8, world =>
    {
        var till = StartTill(world, "akka.smr.group.lossy-state = warn");

        Assert.Equal(0, world.RunUntil(till.Execute<int>(new HiddenBuy().Add(30)), Minute).ValueOrThrow());
    });

    private static SmrClient StartTill(SimulatedWorld world, string settings)
    {
        new SimulatedGroup(world, "till", Props.Create<Till>(), ["n1"], ConfigurationFactory.ParseString(settings)).Start();
        return Smr.Get(world["n1"].System).Client("till");
    }

    private static SimulatedGroup Deploy(SimulatedWorld world, string settings, params string[] upgraded)
    {
        var group = new SimulatedGroup(world, "list", Old.StateMachine, ["n1", "n2", "n3"], ConfigurationFactory.ParseString(settings));
        group.Start();
        group.Ask<int>("n1", new Enrol("ann"), Minute);
        world.RunFor(TimeSpan.FromSeconds(3));
        foreach (var node in upgraded)
            Install(world, group, Next, node);
        return group;
    }

    private static void Install(SimulatedWorld world, SimulatedGroup group, SimulatedRelease release, string node)
    {
        if (world[node].State != NodeState.Down)
            world[node].Kill();
        world[node].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
        group.Start(node, release.StateMachine);
        world.RunFor(TimeSpan.FromSeconds(5));
    }

    private static GroupStatus StatusOf(SimulatedWorld world, string node) =>
        world.RunUntil(Smr.Get(world[node].System).Status("list"), Minute);

    private static int LocalRecipients(SimulatedWorld world, string node) => world.RunUntil(
        Smr.Get(world[node].System).Client("list").Query<int>(new CountRecipients(), ReadConsistency.Local), Minute).ValueOrThrow();

    internal sealed record Enrol(string Name);

    internal sealed record Place(int Country, int Town, int Street, int House);

    internal sealed record NextEnrol(
        string Name, bool HasOptedOut = false, bool WantsPost = true, [MayBeDropped] string? Trace = null, Place? Home = null);

    internal sealed record Import(bool StartsEffect = true);

    internal sealed record CountRecipients;

    internal sealed class HiddenBuy
    {
        private readonly List<int> _prices = [];

        public HiddenBuy Add(int price)
        {
            _prices.Add(price);
            return this;
        }

        public int Total(int discount) => _prices.Sum(price => price - discount);
    }

    /// <summary>Has a stored private field, a cache that is recognized, and one that is marked.</summary>
    internal sealed class CachingBuy
    {
        [JsonProperty]
        private readonly List<int> _prices = [];

        [Transient]
        private readonly Dictionary<int, int> _totals = [];

        private int? _sum;

        public static CachingBuy Of(params int[] prices)
        {
            var buy = new CachingBuy();
            buy._prices.AddRange(prices);
            buy.Total(discount: 0);
            return buy;
        }

        public int Sum() => _sum ??= _prices.Sum();

        public int Total(int discount) => _totals.TryGetValue(discount, out var total) ? total : _totals[discount] = Sum() - discount;
    }

    internal sealed class Till : StateMachineActor
    {
        public Till()
        {
            Command<HiddenBuy>(static buy => buy.Total(discount: 0));
            Command<CachingBuy>(static buy => buy.Total(discount: 0));
            Command<Import>(_ =>
            {
                Timers.StartSingleTimer("buy", new HiddenBuy().Add(1), Minute);
                return 0;
            });
            Snapshot(static () => 0, static _ => { });
        }
    }

    internal sealed class MailingList : StateMachineActor
    {
        private int _count;

        public MailingList()
        {
            Command<Enrol>(_ => ++_count);
            Command<Import>(import =>
            {
                if (import.StartsEffect)
                    Effects.Run(import);
                return _count;
            });
            Command<EffectGivenUp>(_ => _count = -1);
            Query<CountRecipients>(_ => _count);
            Snapshot(() => _count, saved => _count = saved);
        }
    }

    internal sealed class NextList : StateMachineActor
    {
        private List<bool> _getsMail = [];

        public NextList()
        {
            Command<NextEnrol>(enrol =>
            {
                _getsMail.Add(!enrol.HasOptedOut && enrol.WantsPost);
                return _getsMail.Count;
            });
            Command<Import>(import =>
            {
                if (import.StartsEffect)
                    Effects.Run(import);
                return _getsMail.Count;
            });
            Command<EffectGivenUp>(static _ => -1);
            Query<CountRecipients>(_ => _getsMail.Count(static one => one));
            Snapshot(() => _getsMail.ToArray(), saved => _getsMail = [.. saved]);
        }
    }

    private sealed class Importer(List<EffectCall> calls) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            calls.Add((EffectCall)message);
            Sender.Tell(new NextEnrol("dee", HasOptedOut: true));
        }
    }
}
