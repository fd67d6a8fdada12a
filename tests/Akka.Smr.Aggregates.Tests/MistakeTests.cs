using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Mistakes in an aggregate class are reported early, and the error names the cause.</summary>
[Collection(nameof(OneSystem))]
public sealed class MistakeTests(OneSystem one)
{
    [Fact]
    public void Comparer_lost_in_serialization_is_reported()
    {
        var lost = Assert.Throws<InvalidOperationException>(
            () => AggregateTest.Of(Props.Create(() => new Party(true)), system: one.System));

        Assert.StartsWith("Room.Guests.Names loses its comparer", lost.Message, StringComparison.Ordinal);
        Assert.Empty(new InMemoryShard(one.System, Props.Create(() => new Party(false)), new ShardOptions()).Machine.DefinitionWarnings);
    }

    [Fact]
    public void A_node_warns_once_for_all_its_shards_and_starts() => SimulatedWorld.Run(
        1,
        world =>
        {
            var config = ConfigurationFactory.ParseString(
                """akka.smr { node-name = n1, regions.rooms { members = ["n1=akka.tcp://sim@n1:2552"], shards = 4 } }""");
            var smr = Smr.Get(world.AddNode("n1", config.WithFallback(SimulatedGroup.NodeSettings)).Start());
            var rooms = smr.StartAggregates("rooms", Props.Create(() => new Party(true)));

            for (var room = 0; room < 20; room++)
                Assert.Equal(1, world.RunUntil(rooms.Ask<int>(new ShardingEnvelope($"{room}", new Count(1))), TimeSpan.FromMinutes(1)));

            Assert.Single(world.Trace.Lines, line => line.Contains("loses its comparer", StringComparison.Ordinal));
        },
        keepsText: true);

    [Fact]
    public void Upgrade_from_a_type_other_than_the_old_state_is_reported() =>
        Assert.EndsWith(
            "Write Upgrade<CountV2>.",
            Assert.Throws<InvalidOperationException>(() => AggregateTest.Of<Mistaken>(system: one.System)).Message,
            StringComparison.Ordinal);

    [Fact]
    public void Failed_upgrade_reports_the_aggregate_id()
    {
        var shard = one.Shard<Counter>();
        shard.Restore(2);
        shard.Run(new AggregateCommand("odd", new Count(-1)));
        shard.SwitchTo(3);

        Assert.StartsWith(
            "The aggregate odd can't be upgraded: It never was negative.",
            Assert.Throws<InvalidOperationException>(() => shard.Save()).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Nondeterministic_upgrade_fails_before_its_result_is_used()
    {
        var shard = one.Shard<NumberingCounter>();
        shard.Restore(1);
        shard.Run(new AggregateCommand("a", new Count(1)));
        shard.SwitchTo(2);

        Assert.StartsWith(
            "The aggregate a can't be upgraded: Upgrade has returned two different results.",
            Assert.Throws<InvalidOperationException>(() => shard.Save()).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(85)]
    public void Command_that_sets_an_unreadable_timer_is_refused_and_leaves_no_timer()
    {
        var shard = new InMemoryShard(one.System, Props.Create<Retrier>(), new ShardOptions());

        var (_, refusal) = shard.Run(new AggregateCommand("a", new Count(1)));

        Assert.StartsWith($"The timer message {typeof(Retry)} cannot be deserialized", refusal, StringComparison.Ordinal);
        Assert.Equal((0, 0), (shard.Agenda.Timers.Count, shard.Machine.Count.All));
    }

    [Fact]
    [Hazard(83)]
    public void Payload_with_too_many_nested_payloads_is_refused()
    {
        var shard = new InMemoryShard(one.System, Props.Create<Retrier>(), new ShardOptions());
        var nested = Enumerable.Range(0, 17).Aggregate((object)new Count(1), (inner, _) => new AggregateQuery("a", inner));

        Assert.Contains("more than 16 levels deep", shard.Ask(nested).WhyNot, StringComparison.Ordinal);
    }

    [Fact]
    public void Unreadable_timer_from_a_log_of_version_1_0_is_named_by_the_replica()
    {
        var shard = new LoggedShard(one.System, Props.Create<Retrier>(), 1);
        shard.Run("a", new Count(1));

        Assert.Contains(
            "the timer \"1:aretry\"",
            Assert.Throws<UnknownCommandException>(() => shard.AdvanceTime(seconds: 6)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(55)]
    public void Missing_dependency_of_the_aggregate_is_a_failure_of_the_replica()
    {
        var shard = new LoggedShard(one.System, Props.Create<Retrier>(), 1);
        var command = shard.Inner.Encode(new AggregateCommand("a", new NeedsAssembly()));

        var thrown = Assert.ThrowsAny<Exception>(() => shard.Apply(Raft.Log.EntryKind.Command, command));

        Assert.IsType<FileNotFoundException>(thrown.GetBaseException());
    }

    [Fact]
    public void Query_that_needs_a_missing_dependency_or_too_much_memory_fails_alone()
    {
        var shard = new InMemoryShard(one.System, Props.Create<Retrier>(), new ShardOptions());

        Assert.Contains("cannot take", shard.Ask(new AggregateQuery("a", new NeedsAssembly())).WhyNot, StringComparison.Ordinal);
        Assert.StartsWith(
            "The handler of GetPage threw OutOfMemoryException", shard.Ask(new AggregateQuery("a", new GetPage(int.MaxValue))).WhyNot,
            StringComparison.Ordinal);
    }

    internal sealed record GetPage(int Size);

    /// <summary>Fails to deserialize as if an assembly were missing that only the aggregate's assembly refers to.</summary>
    internal sealed class NeedsAssembly
    {
        private readonly int _value = 1;

        public int Value
        {
            get => _value;
            set => throw new FileNotFoundException($"{this} cannot take {value}.", typeof(Assert).Assembly.FullName);
        }
    }

    internal sealed record Guests(ImmutableSortedSet<string> Names, ImmutableDictionary<string, int> Seats);

    internal sealed record Room(Guests Guests, int Size);

    internal sealed class Retry(string what)
    {
        public Retry(int attempt)
            : this($"attempt {attempt}")
        {
        }

        public override string ToString() => what;
    }

    internal sealed class Party : Aggregate<Room>
    {
        public Party(bool ignoresCase)
            : base(new Room(
                new Guests(
                    ImmutableSortedSet.Create<string>(
                        ignoresCase ? Comparer<string>.Create(StringComparer.OrdinalIgnoreCase.Compare) : null),
                    ImmutableDictionary.Create<string, int>(StringComparer.Ordinal)), 1)) =>
            Query<Count>((state, _) => state.Size);
    }

    [StateMachineVersion(3)]
    internal sealed class Mistaken : Aggregate<CountV2>
    {
        public Mistaken() => Upgrade<CountV1>(Props.Create<CounterV2>(), old => new CountV2(old.Sum, 0));
    }

    [StateMachineVersion(2)]
    internal sealed class NumberingCounter : Aggregate<CountV2>
    {
        private int _upgraded;

        public NumberingCounter() => Upgrade<CountV1>(Props.Create<CounterV1>(), old => new CountV2(old.Sum, ++_upgraded));
    }

    internal sealed class Retrier : Aggregate<CountV1>
    {
        public Retrier()
        {
            Command<Count>((_, _) =>
            {
                Timers.StartSingleTimer("retry", new Retry("it"), TimeSpan.FromSeconds(5));
                return Reply(0);
            });
            Command<Retry>((_, _) => Reply(null));
            Query<GetPage>(static (_, page) => new List<int>(page.Size));
        }
    }
}
