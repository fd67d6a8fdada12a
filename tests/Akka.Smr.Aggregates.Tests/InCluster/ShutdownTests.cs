using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Observability;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>Tests that the singletons of a stopping node can call groups and regions until they have stopped.</summary>
[Trait("Category", "Slow")]
public sealed class ShutdownTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Singleton_is_served_while_its_node_or_the_whole_cluster_leaves(int leaving) => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world).Add(Nodes).Use("n1");
        var stopping = StartSingleton(world);

        var left = Nodes[..leaving].Select(node => world[node].Leave()).ToList();

        CallAndStop(world, cluster, stopping);
        left.ForEach(task => world.RunUntil(task, Long));
    });

    [Fact]
    public void Final_snapshot_has_the_last_commands_of_a_singleton() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new ClusterWorld(world, size: 1).Add("n1").Use("n1");
        var stopping = StartSingleton(world);

        var left = world["n1"].Leave();

        var index = CallAndStop(world, cluster, stopping);
        world.RunUntil(left, Long);
        world["n1"].Start();
        cluster.StartGroups("n1");
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.InRange(cluster.Await(cluster["n1"].Status(Group)).SnapshotIndex, index, long.MaxValue);
    });

    /// <summary>Akka.NET stops such a singleton without waiting for it. Only on real threads can that take time.</summary>
    [Fact]
    public async Task Singleton_of_a_downed_node_is_served_until_it_has_stopped()
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
              cluster { periodic-tasks-initial-delay = 50 ms, leader-actions-interval = 50 ms }
              coordinated-shutdown.phases.cluster-exiting.timeout = 2 m
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr { hand-over-timeout = 1 m, groups.{{Group}} { bootstrap-expect = 1, allow-volatile-journal = on, request-timeout = 1 m } }
            }
            """).WithFallback(SmrDefaults.Config).WithFallback(ClusterSingleton.DefaultConfig()));
        try
        {
            var cluster = Cluster.Cluster.Get(system);
            cluster.Join(cluster.SelfAddress);
            Smr.Get(system).Start(Group, Props.Create<GroupLogTests.Sum>());
            var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var mayStop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var singleton = Props.Create(() => new BlockingSingleton(started, mayStop.Task));
            system.ActorOf(ClusterSingletonManager.Props(singleton, ClusterSingletonManagerSettings.Create(system)));
            await started.Task.WaitAsync(Long);
            Assert.True((await Increase()).IsDone);
            var exiting = StartOf(CoordinatedShutdown.PhaseClusterExiting);
            var closing = StartOf(CoordinatedShutdown.PhaseClusterShutdown);

            cluster.Down(cluster.SelfAddress);

            await exiting.WaitAsync(Long);
            var calls = new List<SmrResult<int>>();
            while (calls.Count < 200 && !closing.IsCompleted)
                calls.Add(await Increase());
            mayStop.SetResult();
            Assert.Equal(200, calls.Count(static call => call.IsDone));
            await system.WhenTerminated.WaitAsync(Long);
        }
        finally
        {
            await system.Terminate().WaitAsync(Long);
        }

        Task<SmrResult<int>> Increase() => Smr.Get(system).Client(Group).Execute<int>(new GroupLogTests.Increase());

        Task StartOf(string phase)
        {
            var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            CoordinatedShutdown.Get(system).AddTask(phase, "observe", () =>
            {
                begun.SetResult();
                return Task.FromResult(Done.Instance);
            });
            return begun.Task;
        }
    }

    /// <summary>Starts a singleton on n1. It adds itself to the returned list when it is told to stop.</summary>
    private static List<IActorRef> StartSingleton(SimulatedWorld world)
    {
        List<IActorRef> stopping = [];
        var system = world["n1"].System;
        var settings = ClusterSingletonManagerSettings.Create(system).WithRole("n1");
        system.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new SlowSingleton(stopping)), "stop", settings), "billing");
        world.RunFor(TimeSpan.FromSeconds(2));
        return stopping;
    }

    /// <summary>Makes the last calls of the singleton. Returns the index of its command.</summary>
    private static long CallAndStop(SimulatedWorld world, ClusterWorld cluster, List<IActorRef> stopping)
    {
        world.RunUntil(() => stopping.Count > 0, Long);
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(NodeState.Running, world["n1"].State);
        var last = cluster.Increase("n1");
        Assert.Equal((null, 2), (last.Detail, last.Value));
        Assert.True(cluster.Transact("n1").IsDone);
        stopping[0].Tell(PoisonPill.Instance);
        return last.Index;
    }

    private sealed class BlockingSingleton(TaskCompletionSource started, Task mayStop) : UntypedActor
    {
        protected override void PreStart() => started.SetResult();

        protected override void OnReceive(object message) => Unhandled(message);

        protected override void PostStop() => mayStop.Wait(Long);
    }

    private sealed class SlowSingleton(List<IActorRef> stopping) : UntypedActor
    {
        protected override void OnReceive(object message) => stopping.Add(Self);
    }
}
