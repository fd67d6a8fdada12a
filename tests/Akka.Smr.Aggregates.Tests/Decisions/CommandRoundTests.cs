using Akka.Cluster.Sharding;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.TestKit;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>
/// The leader logs in rounds, both decisions and commands. A shard that replicates commands takes the same path as a replicated actor.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CommandRoundTests(ITestOutputHelper output)
{
    // Long enough to tell the end of a round by its commit from that by its deadline.
    private const string LongHold = "group.raft.max-append-hold = 100 ms";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Commands_wait_for_the_commit_of_the_previous_round(bool replicatesCommands) =>
        SimulatedWorld.Run(1, world =>
        {
            var shard = new Shard(world, LongHold, replicatesCommands);
            shard.Wallets.Region.Kill(shard.Followers[1]);

            // The commit then follows an acknowledgement in the first case, and the leader's own write in the second.
            foreach (var slowest in new[] { shard.Followers[0], shard.Leader })
            {
                shard.SetDisks(1);
                world[slowest].Disk.WriteLatency = Latency.Of(Milliseconds(10));
                var alone = shard.Send(1).Latencies().Single();

                var burst = shard.Send(3);

                Assert.Equal(1, burst.Logged);
                Assert.InRange(burst.Latencies().Max() / alone, 1.5, 2.1);
            }
        });

    [Theory]
    [InlineData(false, 20, 0.2)]
    [InlineData(true, 20, 0.2)]
    [InlineData(false, 0.1, 30)]
    public void No_command_waits_if_the_link_or_the_disk_is_slower_than_the_hold(bool replicatesCommands, double link, double disk)
    {
        var (withRounds, without) = (LatencyInBurst(""), LatencyInBurst("group.raft.max-append-hold = 0 ms"));

        output.WriteLine($"A command takes {withRounds} ms with rounds, and {without} ms without.");
        Assert.InRange(withRounds - without, -1, 1);

        double LatencyInBurst(string settings)
        {
            var mean = 0.0;
            SimulatedWorld.Run(1, world =>
            {
                var shard = new Shard(world, settings, replicatesCommands);
                world.Network.All.Delay(Latency.Of(Milliseconds(link)));
                shard.SetDisks(disk);
                shard.MoveLeader();
                shard.Settle();

                var burst = shard.Send(8);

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
    public void Commands_that_fill_an_append_do_not_wait(bool replicatesCommands, string setting, int logged) =>
        SimulatedWorld.Run(1, world =>
        {
            var shard = new Shard(world, $"{LongHold}\ngroup.raft.{setting}", replicatesCommands);
            shard.SetDisks(10);

            Assert.Equal(logged, shard.Send(4).Logged);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waiting_commands_survive_a_lost_quorum_and_a_new_leader_and_the_group_then_quiesces(bool replicatesCommands) =>
        SimulatedWorld.Run(1, world =>
        {
            var shard = new Shard(world, $"{LongHold}\ngroup.raft.sleep-after = 3 s", replicatesCommands);
            world.Network.Around(shard.Leader).Partition();
            var cutOff = shard.Send(3);
            Assert.Equal(1, cutOff.Logged);
            world.RunFor(Milliseconds(150));
            Assert.Equal(cutOff.LastIndexBefore + 3, shard.Status.LastLogIndex);
            world.Network.All.Heal();
            cutOff.Latencies();

            shard.Settle();
            shard.SetDisks(10);
            var handedOver = shard.Send(3);
            Assert.Equal(1, handedOver.Logged);
            shard.MoveLeader();
            handedOver.Latencies();

            shard.Settle();
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.True(shard.Status.IsAsleep);
            shard.Send(3).Latencies();
            shard.Wallets.AssertPayments("a", [.. Enumerable.Range(1, shard.Payments)]);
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

    private sealed class Shard
    {
        private readonly SimulatedWorld _world;

        public Shard(SimulatedWorld world, string settings, bool replicatesCommands)
        {
            _world = world;
            Wallets = new WalletRegion(world, settings, replicatesCommands);
            Leader = Wallets.Leader;
            Send(1).Latencies();
            world.RunFor(TimeSpan.FromSeconds(1));
        }

        public WalletRegion Wallets { get; }

        public string Leader { get; private set; }

        public string[] Followers => [.. Wallets.Region.Nodes.Where(node => node != Leader)];

        public GroupStatus Status => Wallets.Region.StatusOf(1, Leader);

        public int Payments { get; private set; }

        /// <summary>Transfers the leadership. The new leader measures its followers anew.</summary>
        public void MoveLeader()
        {
            Leader = Followers[0];
            Wallets.MakeLeader(Leader);
        }

        /// <summary>Waits until the region has placed the leader, and opens the session of that node's proxy.</summary>
        public void Settle()
        {
            _world.RunFor(TimeSpan.FromSeconds(20));
            Leader = Wallets.Leader;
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
                Wallets.Region.Tell(Leader, new ShardingEnvelope("a", new Pay(++Payments)), _ => latencies.Add(_world.Now - sentAt));
                _world.RunFor(Milliseconds(1));
            }

            return new Burst(before, Status.LastLogIndex - before, () =>
            {
                _world.RunUntil(() => latencies.Count == count, TimeSpan.FromSeconds(30));
                return latencies;
            });
        }
    }
}
