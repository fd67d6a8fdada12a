using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Remote.Sockets;
using Akka.Remote.Sockets.Loops;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Watchdog;

/// <summary>Tests a group of three nodes on the socket transport, whose leader's event loop blocks after many fast commands.</summary>
/// <remarks>It runs alone, because the load of other tests could cause an election.</remarks>
[Trait("Category", "Slow")]
[CollectionDefinition(nameof(EventLoopStallTests), DisableParallelization = true)]
[Collection(nameof(EventLoopStallTests))]
public sealed class EventLoopStallTests : IAsyncLifetime
{
    private const string Group = "bank";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan LongestElectionTimeout = TimeSpan.FromSeconds(3);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-loop-");
    private readonly Dictionary<string, (ActorSystem System, LoopGate Gate)> _nodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var (_, gate) in _nodes.Values)
            gate.Open();
        await Task.WhenAll(_nodes.Values.Select(node => node.System.Terminate())).WaitAsync(WaitTimeout);
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("handler")]
    [InlineData("disk")]
    [Trait("Category", "Long")]
    public async Task First_stall_after_ten_thousand_fast_commands_costs_no_election(string cause)
    {
        StartNodes();
        await Task.WhenAll(Enumerable.Range(0, 20).Select(async _ =>
        {
            for (var command = 0; command < 500; command++)
                Assert.NotNull((await Client("n1").Execute<Total>(new Pay(1))).Value);
        }));
        var before = await Client("n1").Status();
        var (leader, gate) = _nodes[before.Leader!];
        gate.BlocksHandlers = true;

        // A callback that blocks holds up the flush of its journal, as a stalled disk does.
        using var disk = EmbeddedAppender.TryOpen((ExtendedActorSystem)leader, "akka.persistence.journal.log", "stall")!;
        var commands = new List<Task>();
        var started = Stopwatch.GetTimestamp();
        while (!gate.HasBlocked.IsCompleted)
        {
            Assert.True(Stopwatch.GetElapsedTime(started) < WaitTimeout, $"The {cause} never ran on the event loop.");
            var sequenceNr = commands.Count + 1;
            if (cause == "disk")
                leader.Dispatchers.Lookup(SmrDispatchers.Replicas).Schedule(
                    () => disk.Append(sequenceNr, [], isSmall: true, _ => gate.BlockEventLoop()));
            commands.Add(Client(before.Leader!).Execute<Total>(cause == "disk" ? new Pay(0) : new BlockingCommand()));
            await Task.WhenAny(commands[^1], gate.HasBlocked);
        }

        // The leader and its followers keep answering for longer than any follower would wait for a heartbeat.
        for (started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < 1.5 * LongestElectionTimeout;)
        {
            foreach (var member in before.Members)
            {
                var status = await Client("n1").StatusOf(member);
                Assert.Equal((before.Term, before.Leader), (status.Term, status.Leader));
            }
        }

        gate.Open();
        await Task.WhenAll(commands);
        Assert.Equal(new Total(10_000), (await Client("n2").Query<Total>(new GetTotal())).Value);
    }

    private SmrClient Client(string node) => Smr.Get(_nodes[node].System).Client(Group);

    private void StartNodes()
    {
        foreach (var name in (string[])["n1", "n2", "n3"])
        {
            var config = ConfigurationFactory.ParseString($$"""
                akka {
                  loglevel = OFF
                  stdout-loglevel = OFF
                  actor.provider = remote
                  remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, sockets.io-threads = 1 }
                  persistence.log.folder = "{{Path.Combine(_folder.FullName, name).Replace('\\', '/')}}"
                  persistence.journal.plugin = "akka.persistence.journal.log"
                  persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.files"
                  smr.groups.{{Group}} {
                    request-timeout = 60 s
                    raft { election-timeout-min = 2 s, election-timeout-max = {{LongestElectionTimeout.TotalSeconds}} s }

                    # A leader that reports a stall hands its leadership over on purpose.
                    journal-stall-timeout = 50 s
                    journal-write-timeout = 60 s
                    stuck-handler-report-after = 50 s
                    stuck-handler-timeout = 60 s
                  }
                }
                """);
            config = config.WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig);
            var system = ActorSystem.Create("loop", SocketTransport.Selection.WithFallback(config));
            _nodes.Add(name, (system, new LoopGate()));
        }

        var members = _nodes.Select(node => $"\"{node.Key}={((ExtendedActorSystem)node.Value.System).Provider.DefaultAddress}\"");
        foreach (var (system, gate) in _nodes.Values)
        {
            system.Settings.InjectTopLevelFallback($"akka.smr.groups.{Group}.members = [{string.Join(',', members)}]");
            Smr.Get(system).Start(Group, Props.Create(() => new LoopBlocker(gate)));
        }
    }

    /// <summary>Blocks the first caller that runs on an event loop.</summary>
    private sealed class LoopGate
    {
        private readonly TaskCompletionSource _blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _opened = new();

        public Task HasBlocked => _blocked.Task;

        public bool BlocksHandlers { get; set; }

        public void Open() => _opened.TrySetResult();

        public void BlockEventLoop()
        {
            if (EventLoop.Current is not null && _blocked.TrySetResult())
                _opened.Task.Wait();
        }
    }

    private sealed class LoopBlocker : StateMachineActor
    {
        private long _total;

        public LoopBlocker(LoopGate gate)
        {
            Command<Pay>(command => new Total(_total += command.Amount));
            Command<BlockingCommand>(_ =>
            {
                if (gate.BlocksHandlers)
                    gate.BlockEventLoop();
                return new Total(_total);
            });
            Query<GetTotal>(_ => new Total(_total));
            Snapshot(() => new Total(_total), saved => _total = saved.Value);
        }
    }
}
