using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Faults;

/// <summary>Restarts a real sharded cluster whose coordinator, remembered entities and events are all in the replicated journal.</summary>
[Trait("Category", "Slow")]
public sealed class RollingUpdateTests : IDisposable
{
    private const int Entities = 12;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly TemporaryFolder _folder = new();
    private readonly int[] _ports = [.. FreePorts.Take(3)];
    private readonly Records _records = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Entities_that_persist_while_stopping_are_never_refused()
    {
        var nodes = new[] { Start(0), Start(1), Start(2) };
        try
        {
            await AllUp();
            var region = ClusterSharding.Get(nodes[0]).ShardRegion("entity");
            await Task.WhenAll(
                Enumerable.Range(0, Entities).Select(id => region.Ask<Done>(new ShardingEnvelope($"{id}", "start"), Timeout)));
            for (var node = 0; node < nodes.Length; node++)
            {
                await CoordinatedShutdown.Get(nodes[node]).Run(CoordinatedShutdown.ClusterLeavingReason.Instance).WaitAsync(Timeout);
                await nodes[node].WhenTerminated.WaitAsync(Timeout);
                Assert.Empty(_records.Failures);
                nodes[node] = Start(node);
                await AllUp();

                // The entities get no message: sharding starts them because it remembers them.
                await Until(() => _records.Running.Count == Entities);
            }

            var stored = await nodes[0].ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier).CurrentAllEvents(Offset.NoOffset())
                .Where(envelope => envelope.Event is "stop").RunWith(Sink.Seq<EventEnvelope>(), nodes[0].Materializer());
            Assert.Empty(_records.Failures);
            Assert.Equal(_records.Stops.Order(), stored.Select(envelope => envelope.PersistenceId).Order());
            Assert.Equal(Entities, _records.Stops.Distinct().Count());
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.Terminate()));
        }

        async Task AllUp()
        {
            await Until(() => nodes.All(node => Akka.Cluster.Cluster.Get(node).State.Members is { Count: 3 } members
                && members.All(member => member.Status == MemberStatus.Up)));
            foreach (var node in nodes)
                await new Clients.EventReader(Clients.JournalGroups.Of(node).Client("journal")).Head();
        }
    }

    private static async Task Until(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (!condition())
            await Task.Delay(20, timeout.Token);
    }

    private ActorSystem Start(int node)
    {
        var addresses = _ports.Select(port => $"akka.tcp://roll@127.0.0.1:{port}").ToArray();
        var system = ActorSystem.Create("roll", ConfigurationFactory.ParseString($$"""
            akka {
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}} }
              coordinated-shutdown.run-by-actor-system-terminate = off
              smr.groups.journal.members = [{{string.Join(", ", addresses.Select((address, i) => $"\"n{i}={address}\""))}}]
              cluster {
                seed-nodes = [{{string.Join(", ", addresses.Select(address => $"\"{address}\""))}}]
                seed-node-timeout = 2 s
                gossip-interval = 100 ms
                leader-actions-interval = 100 ms
                periodic-tasks-initial-delay = 100 ms
                downing-provider-class = "Akka.Cluster.NoDowning, Akka.Cluster"
                singleton.hand-over-retry-interval = 200 ms
                sharding {
                  state-store-mode = persistence
                  remember-entities = on
                  remember-entities-store = eventsourced
                  retry-interval = 200 ms
                  rebalance-interval = 1 h
                }
              }
            }
            """)
            .WithFallback(SingleNode.Configuration(Path.Combine(_folder.Path, $"n{node}")))
            .WithFallback(SmrDefaults.Config).WithFallback(ClusterSharding.DefaultConfig()));
        var sharding = ClusterSharding.Get(system);
        var settings = ClusterShardingSettings.Create(system);
        sharding.Start(
            "entity", id => Props.Create<Entity>(id, _records), settings, HashCodeMessageExtractor.Create(6, _ => null),
            sharding.DefaultShardAllocationStrategy(settings), "stop");
        return system;
    }

    private sealed class Records
    {
        public ConcurrentDictionary<IActorRef, bool> Running { get; } = new();

        public ConcurrentQueue<string> Stops { get; } = new();

        public ConcurrentQueue<Exception> Failures { get; } = new();
    }

    private sealed class Entity(string id, Records records) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted)
                records.Running[Self] = true;
        }

        protected override void OnCommand(object message)
        {
            if (message is "stop")
            {
                records.Stops.Enqueue(id);
                Persist("stop", _ => Context.Stop(Self));
            }
            else
            {
                Persist("start", _ => Sender.Tell(Done.Instance));
            }
        }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => records.Failures.Enqueue(cause);

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => records.Failures.Enqueue(reason);

        protected override void PostStop()
        {
            records.Running.TryRemove(Self, out _);
            base.PostStop();
        }
    }
}
