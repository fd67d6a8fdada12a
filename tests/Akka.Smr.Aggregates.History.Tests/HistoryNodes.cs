using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Calls;
using Akka.Smr.Persistence;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Runs the nodes of a region in this process, and its journal on a node of its own, so that a test can stop either.</summary>
/// <param name="count">The number of the region's nodes: n1, n2 and so on.</param>
/// <param name="more">Additional HOCON for the region's section.</param>
internal sealed class HistoryNodes(int count = 1, string more = "") : IAsyncDisposable
{
    public const string Region = "notes";
    public const string Journal = "n0";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly int[] _ports = FreePorts.Take(count + 2);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-history-");
    private readonly SortedDictionary<string, (ActorSystem System, IActorRef Region)> _running = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _deadline = new(Timeout);
    private long _commands;

    /// <summary>Adjusts the region's settings at each start of a node.</summary>
    public Func<RegionSettings, RegionSettings> Adjust { get; set; } = static settings => settings;

    /// <summary>The region's aggregate at each start of a node.</summary>
    public Props Aggregate { get; set; } = Props.Create<Notebook>();

    /// <summary>The worker of the region's effects; null for none.</summary>
    public Props? Effects { get; init; }

    /// <summary>HOCON that takes precedence at each start of a node.</summary>
    public string Overrides { get; set; } = "";

    /// <summary>Returns a node's entry in a member list.</summary>
    public string Member(int number) => $"\"n{number}=akka.tcp://shop@127.0.0.1:{_ports[number]}\"";

    /// <summary>Ends the waits of a test that hangs.</summary>
    public CancellationToken Deadline => _deadline.Token;

    /// <summary>The extension on the first running node of the region.</summary>
    public Smr Smr => Smr.Get(First.System);

    public ActorSystem FirstSystem => First.System;

    public AggregateHistory History => Smr.History(Region);

    public AggregateClient Client => Smr.Aggregates(Region);

    private (ActorSystem System, IActorRef Region) First => _running.First(static node => node.Key != Journal).Value;

    public HistoryNodes Start(bool withJournal = true)
    {
        for (var number = withJournal ? 0 : 1; number <= count; number++)
            Start($"n{number}");
        return this;
    }

    public void Start(string node)
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(Overrides).WithFallback(ConfigurationOf(node)));
        _running[node] = (system, ActorRefs.Nobody);
        if (node == Journal)
            ReplicatedJournal.Get(system);
        else
            _running[node] = (system, Smr.Get(system).StartAggregates(Adjust(SettingsOf(system)), Aggregate, null, Effects));
    }

    /// <summary>Starts a node that runs neither the region nor the journal.</summary>
    public void StartWithoutGroups(string node)
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(Overrides).WithFallback(ConfigurationOf(node)));
        _running[node] = (system, ActorRefs.Nobody);
        _ = Smr.Get(system).Site;
    }

    /// <summary>Starts a further node that has only a proxy of the region, with HOCON that takes precedence.</summary>
    public ActorSystem StartProxy(string settings)
    {
        var node = $"n{count + 1}";
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(settings).WithFallback(ConfigurationOf(node)));
        _running[node] = (system, Smr.Get(system).StartAggregatesProxy(Region));
        return system;
    }

    public Task Stop(string node) => _running.Remove(node, out var running) ? running.System.Terminate() : Task.CompletedTask;

    public void Wipe(string node) => Directory.Delete(Path.Combine(_folder.FullName, node), recursive: true);

    public Task<T> Ask<T>(string id, object message) => First.Region.Ask<T>(new ShardingEnvelope(id, message), Timeout);

    /// <summary>Runs a command exactly once, across failovers.</summary>
    public Task<int> Send(string id, object command)
    {
        var once = new SmrCommand(command, $"s{Interlocked.Increment(ref _commands)}", 1);
        return Retry(() => Ask<int>(id, once));
    }

    public async Task<T> Retry<T>(Func<Task<T>> call)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            try
            {
                return await call();
            }
            catch (AkkaException failure)
                when (failure is SmrRejectedException or SmrUnknownOutcomeException && !Deadline.IsCancellationRequested)
            {
                await timer.WaitForNextTickAsync();
            }
        }
    }

    public Task Current() => Retry(async () =>
    {
        await History.WaitUntilCurrent(Deadline);
        return true;
    });

    public async Task<IReadOnlyList<T>> All<T>(Source<T, NotUsed> query) =>
        await query.RunWith(Sink.Seq<T>(), First.System.Materializer()).WaitAsync(Deadline);

    public Task<IReadOnlyList<EventEnvelope>> EventsOf(string id) =>
        All(History.ReadJournal.CurrentEventsByPersistenceId(History.PersistenceIdOf(id), 0, long.MaxValue));

    /// <summary>Starts a split or merge, and waits until it is over.</summary>
    public async Task<RegionPlan> Reshape(Func<RegionClient, Task<SmrResult<RegionPlan>>> start)
    {
        var region = Smr.Region(Region);
        var started = await start(region);
        Assert.True(started.IsDone, started.Detail);
        return (await Polling.Until("the handover is over", () => region.Plan(), static plan => plan.Value is { Handovers: [] })).Value!;
    }

    /// <summary>Returns the files of all nodes that contain a text.</summary>
    public List<string> FilesWith(string text) => FileSearch.Find(_folder, text);

    public async Task StopAll() => await Task.WhenAll(_running.Keys.ToList().Select(Stop));

    public async ValueTask DisposeAsync()
    {
        await StopAll();
        _deadline.Dispose();
        _folder.Delete(recursive: true);
    }

    private static RegionSettings SettingsOf(ActorSystem system) => RegionSettings.Create(Region, system.Settings.Config);

    private Config ConfigurationOf(string node) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = {{Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}}
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node[1] - '0']}} }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          persistence {
            log { folder = "{{Path.Combine(_folder.FullName, node).Replace('\\', '/')}}", format = sqlite }
            journal.plugin = akka.persistence.journal.log
            snapshot-store.plugin = akka.persistence.snapshot-store.files
          }
          smr {
            node-name = {{node}}
            persistence.journals = [history]
            groups.history { members = [{{Member(0)}}], request-timeout = 3 s }
            regions.{{Region}} {
              members = [{{string.Join(", ", Enumerable.Range(1, count).Select(Member))}}]
              history = history
              shards = 2
              replicas = {{count}}
              beacon-interval = 200 ms
              {{more}}
            }
          }
        }
        """).WithFallback(ReplicatedJournal.DefaultConfig).WithFallback(SmrDefaults.Config);
}
