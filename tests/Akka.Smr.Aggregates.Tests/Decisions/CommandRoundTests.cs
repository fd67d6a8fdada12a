using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.TestKit;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>The leader logs in rounds, both the decisions of a shard and the commands of a replicated actor.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CommandRoundTests(ITestOutputHelper output)
{
    // Long enough to tell the end of a round by its commit from that by its deadline.
    private const string LongHold = "group.raft.max-append-hold = 100 ms";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Commands_wait_for_the_commit_of_the_previous_round(bool isActor) =>
        SimulatedWorld.Run(1, world =>
        {
            var group = new Group(world, LongHold, isActor);
            group.Wallets.Region.Kill(group.Followers[1]);

            // The commit then follows an acknowledgement in the first case, and the leader's own write in the second.
            foreach (var slowest in new[] { group.Followers[0], group.Leader })
            {
                group.SetDisks(1);
                world[slowest].Disk.WriteLatency = Latency.Of(Milliseconds(10));
                var alone = group.Send(1).Latencies().Single();

                var burst = group.Send(3);

                Assert.Equal(1, burst.Logged);
                Assert.InRange(burst.Latencies().Max() / alone, 1.5, 2.1);
            }
        });

    [Theory]
    [InlineData(false, 20, 0.2)]
    [InlineData(true, 20, 0.2)]
    [InlineData(false, 0.1, 30)]
    public void No_command_waits_if_the_link_or_the_disk_is_slower_than_the_hold(bool isActor, double link, double disk)
    {
        var (withRounds, without) = (LatencyInBurst(""), LatencyInBurst("group.raft.max-append-hold = 0 ms"));

        output.WriteLine($"A command takes {withRounds} ms with rounds, and {without} ms without.");
        Assert.InRange(withRounds - without, -1, 1);

        double LatencyInBurst(string settings)
        {
            var mean = 0.0;
            SimulatedWorld.Run(1, world =>
            {
                var group = new Group(world, settings, isActor);
                world.Network.All.Delay(Latency.Of(Milliseconds(link)));
                group.SetDisks(disk);
                group.MoveLeader();
                group.Settle();

                var burst = group.Send(8);

                Assert.Equal(8, burst.Logged);
                mean = burst.Latencies().Average(static latency => latency.TotalMilliseconds);
            });
            return mean;
        }
    }

    [Theory]
    [InlineData(false, "max-append-entries = 2", 3)]
    [InlineData(true, "max-append-entries = 2", 3)]
    [InlineData(false, "max-append-hold = 0 ms", 4)]
    public void Commands_that_fill_an_append_do_not_wait(bool isActor, string setting, int logged) =>
        SimulatedWorld.Run(1, world =>
        {
            var group = new Group(world, $"{LongHold}\ngroup.raft.{setting}", isActor);
            group.SetDisks(10);

            Assert.Equal(logged, group.Send(4).Logged);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waiting_commands_survive_a_lost_quorum_and_a_new_leader_and_the_group_then_quiesces(bool isActor) =>
        SimulatedWorld.Run(1, world =>
        {
            var group = new Group(world, $"{LongHold}\ngroup.raft.sleep-after = 3 s", isActor);
            world.Network.Around(group.Leader).Partition();
            var cutOff = group.Send(3);
            Assert.Equal(1, cutOff.Logged);
            world.RunFor(Milliseconds(150));
            Assert.Equal(cutOff.LastIndexBefore + 3, group.Status.LastLogIndex);
            world.Network.All.Heal();
            cutOff.Latencies();

            group.Settle();
            group.SetDisks(10);
            var handedOver = group.Send(3);
            Assert.Equal(1, handedOver.Logged);
            group.MoveLeader();
            handedOver.Latencies();

            group.Settle();
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.True(group.Status.IsAsleep);
            group.Send(3).Latencies();
            group.AssertPayments();
        });

    [Theory]
    [InlineData(1, 0.3, false)]
    [InlineData(1, 1, true)]
    [InlineData(100, 5, false)]
    [InlineData(100, 20, true)]
    public void Handlers_count_as_slow_by_their_time_for_each_command(int commands, double milliseconds, bool isSlow) =>
        Assert.Equal(isSlow, DecisionPipeline.IsSlow(Milliseconds(milliseconds), commands));

    private static TimeSpan Milliseconds(double count) => TimeSpan.FromMilliseconds(count);

    /// <summary>Commands that were sent a millisecond apart, and the number of entries that the leader had logged after the last.</summary>
    private sealed record Burst(long LastIndexBefore, long Logged, Func<List<TimeSpan>> Latencies);

    /// <summary>A shard, or a replicated actor with the same nodes and settings.</summary>
    private sealed class Group
    {
        private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

        private readonly SimulatedWorld _world;
        private readonly bool _isActor;
        private int _payments;

        public Group(SimulatedWorld world, string settings, bool isActor)
        {
            _world = world;
            _isActor = isActor;
            Wallets = new WalletRegion(world, settings);
            if (isActor)
                StartActor();
            Leader = FindLeader();
            Send(1).Latencies();
            world.RunFor(TimeSpan.FromSeconds(1));
        }

        public WalletRegion Wallets { get; }

        public string Leader { get; private set; }

        public string[] Followers => [.. Wallets.Region.Nodes.Where(node => node != Leader)];

        public GroupStatus Status => StatusOn(Leader);

        private string Name => _isActor ? "payments" : "orders.1";

        /// <summary>Transfers the leadership. The new leader measures its followers anew.</summary>
        public void MoveLeader()
        {
            Leader = Followers[0];
            while (StatusOn(Leader).Role != "Leader")
                _world.RunUntil(ClientOn(Leader).TransferLeadership(Leader), Timeout);
            _world.RunFor(TimeSpan.FromSeconds(1));
        }

        /// <summary>Waits until the region has placed the leader, and opens the session of that node's proxy.</summary>
        public void Settle()
        {
            _world.RunFor(TimeSpan.FromSeconds(20));
            Leader = FindLeader();
            Send(1).Latencies();
        }

        public void SetDisks(double milliseconds)
        {
            foreach (var node in _world.Nodes)
                node.Disk.WriteLatency = Latency.Of(Milliseconds(milliseconds));
        }

        /// <summary>Sends payments of rising amounts through the leader's node, once the previous round's deadline has passed.</summary>
        public Burst Send(int count)
        {
            _world.RunFor(Milliseconds(250));
            var before = Status.LastLogIndex;
            List<TimeSpan> latencies = [];
            for (var i = 0; i < count; i++)
            {
                var sentAt = _world.Now;
                Tell(new Pay(++_payments), () => latencies.Add(_world.Now - sentAt));
                _world.RunFor(Milliseconds(1));
            }

            return new Burst(before, Status.LastLogIndex - before, () =>
            {
                _world.RunUntil(() => latencies.Count == count, TimeSpan.FromSeconds(30));
                return latencies;
            });
        }

        public void AssertPayments()
        {
            int[] expected = [.. Enumerable.Range(1, _payments)];
            if (_isActor)
                Assert.Equal(expected, _world.RunUntil(ClientOn(Leader).Query<int[]>(new GetPayments()), Timeout).Value);
            else
                Wallets.AssertPayments("a", expected);
        }

        private void Tell(Pay pay, Action onReply)
        {
            if (_isActor)
                ClientOn(Leader).Proxy.Tell(pay, _world[Leader].System.ActorOf(Props.Create(() => new Caller(onReply))));
            else
                Wallets.Region.Tell(Leader, new ShardingEnvelope("a", pay), _ => onReply());
        }

        private SmrClient ClientOn(string node) => Smr.Get(_world[node].System).Client(Name);

        private GroupStatus StatusOn(string node) => _world.RunUntil(Smr.Get(_world[node].System).Status(Name), Timeout);

        private string FindLeader() => Wallets.Region.Refs.Single(at => StatusOn(at.Node).Role == "Leader").Node;

        private void StartActor()
        {
            foreach (var node in _world.Nodes)
            {
                var region = RegionSettings.Create("orders", node.System.Settings.Config);
                Smr.Get(node.System).Start(region.Group with { Name = Name, Members = region.Members }, Props.Create<PaymentList>());
            }

            _world.RunFor(TimeSpan.FromSeconds(5));
        }
    }

    private sealed class PaymentList : StateMachineActor<int[]>
    {
        public PaymentList()
            : base([])
        {
            Command<Pay>(static (payments, pay) => ([.. payments, pay.Amount], payments.Length));
            Query<GetPayments>(static (payments, _) => payments);
            Snapshot(static payments => payments, static payments => payments);
        }
    }

    private sealed class Caller(Action onReply) : UntypedActor
    {
        protected override void OnReceive(object message) => onReply();
    }
}
