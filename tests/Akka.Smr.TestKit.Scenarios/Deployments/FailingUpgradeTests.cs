using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Deploys versions whose <c>Upgrade</c> throws for a negative balance. Runs on simulated nodes.</summary>
public sealed class FailingUpgradeTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly Props First = Props.Create<TillV1>();

    [Theory]
    [InlineData(1, typeof(TillV2))]
    [InlineData(3, typeof(TillV2))]
    [InlineData(3, typeof(TillOnDisk))]
    public void Group_keeps_serving_can_be_rolled_back_and_switches_when_all_members_are_corrected(int members, Type next) =>
        SimulatedWorld.Run(1, world =>
        {
            var (till, faulty, corrected) = (new Tills(world, members, -7), Build(next, Faulty), Build(next, static sum => sum));

            till.Deploy(faulty, till.Nodes);
            Assert.Equal(-8, till.Book(-1));
            Assert.All(till.Statuses, static status => AssertDescribes(status.Warning(), "keeps running version 1"));

            till.Deploy(First, till.Nodes);
            Assert.Equal(-9, till.Book(-1));

            // The faulty member starts last, so a corrected one leads.
            till.Deploy(corrected, till.Nodes[1..]);
            till.Deploy(faulty, "n1");
            Assert.All(till.Statuses, static status => Assert.True(status is { StateMachineVersion: 1, IsHealthy: true }));

            till.Deploy(corrected, "n1");
            Assert.Equal(-9, till.Book(0));
            Assert.All(till.Statuses, static status => Assert.True(status is { StateMachineVersion: 2, UpgradeWarning: null }));
        });

    [Fact]
    public void Leader_tries_the_latest_state_and_switches_after_a_command_has_corrected_it() => SimulatedWorld.Run(2, world =>
    {
        var (till, faulty) = (new Tills(world, 3, 7), Build(typeof(TillV2), Faulty));
        world["n3"].Kill();
        till.Deploy(faulty, "n1", "n2");
        till.Book(-8);

        till.Deploy(Build(typeof(TillV2), static sum => sum), "n3");
        Assert.Contains(till.Statuses, static status => status.UpgradeWarning is not null);
        Assert.Equal(1, till.Book(2));

        world.RunFor(Minute);
        Assert.All(till.Statuses, static status => Assert.True(status is { StateMachineVersion: 2, UpgradeWarning: null }));
    });

    [Fact]
    public void Upgrade_that_throws_only_at_the_switch_stops_the_replica_and_loses_nothing() => SimulatedWorld.Run(3, world =>
    {
        var (till, calls) = (new Tills(world, 1, -7), 0);

        till.Deploy(Build(typeof(TillV2), sum => ++calls == 1 ? sum : Faulty(sum)), "n1");
        AssertDescribes(till.Statuses.Single().Fault, "a rollback does not help");

        till.Deploy(Build(typeof(TillV2), static sum => sum), "n1");
        Assert.Equal(-7, till.Book(0));
    });

    private static long Faulty(long sum) => sum < 0 ? throw new OverflowException("The sum is negative.") : sum;

    private static Props Build(Type machine, Func<long, long> convert) => Props.Create(machine, convert);

    private static void AssertDescribes(string? text, string consequence) => Assert.All(
        ["upgrade from version 1 to version 2 has failed: The sum is negative.", consequence, $"at {typeof(FailingUpgradeTests)}"],
        part => Assert.Contains(part, text, StringComparison.Ordinal));

    private sealed class Tills
    {
        private readonly SimulatedWorld _world;
        private readonly SimulatedGroup _group;

        public Tills(SimulatedWorld world, int members, int balance)
        {
            Nodes = [.. Enumerable.Range(1, members).Select(static number => $"n{number}")];
            (_world, _group) = (world, new SimulatedGroup(world, "till", First, Nodes));
            _group.Start();
            Book(balance);
        }

        public string[] Nodes { get; }

        public IEnumerable<GroupStatus> Statuses =>
            Nodes.Select(node => _world.RunUntil(Smr.Get(_world[node].System).Status(_group.Name), Minute));

        public long Book(int amount) => _group.Ask<long>("n1", new TopUp(amount), Minute);

        public void Deploy(Props build, params string[] nodes)
        {
            foreach (var node in nodes)
            {
                _world[node].Kill();
                _world.RunFor(TimeSpan.FromSeconds(3));
                _group.Start(node, build);
                _world.RunFor(TimeSpan.FromSeconds(8));
            }
        }
    }

    private sealed class TillV1 : StateMachineActor<long>
    {
        public TillV1()
            : base(0)
        {
            Command<TopUp>(static (sum, topUp) => (sum + topUp.Amount, sum + topUp.Amount));
            Snapshot(static sum => sum, static saved => saved);
        }
    }

    [StateMachineVersion(2)]
    private sealed class TillV2 : StateMachineActor
    {
        private long _sum;

        public TillV2(Func<long, long> convert)
        {
            Command<TopUp>(topUp => _sum += topUp.Amount);
            Snapshot(() => _sum, saved => _sum = saved);
            Upgrade<long>(First, old => _sum = convert(old));
        }
    }

    /// <summary>Its conversion gives a wrong balance if a trial has left a row or has advanced the counter.</summary>
    [StateMachineVersion(2)]
    private sealed class TillOnDisk : TableStateMachine
    {
        public TillOnDisk(Func<long, long> convert)
        {
            var (sums, parts) = (Table<int, long>("sums"), 0);
            Command<TopUp>(topUp => sums[0] = sums.Get(0) + topUp.Amount);
            Upgrade<long>(First, old => sums[0] = sums.Get(0) + (++parts * convert(old)));
        }
    }
}
