using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Deployment.Tests;

/// <summary>
/// Runs the guide's application as Kubernetes would. A pod gets requests from its first readiness until it is told to stop. Nothing waits
/// for a pod that is terminating.
/// </summary>
internal sealed class Orchestrator(Database? database) : IDisposable
{
    // These shorten the waits of Akka.Cluster, and allow for a busy machine.
    private const string Settings = """
        akka {
          log-dead-letters = off
          logger-startup-timeout = 60 s
          remote { startup-timeout = 60 s, dot-netty.tcp.tcp-reuse-addr = on }
          discovery.method = config
          management.cluster.bootstrap {
            contact-point { probe-interval = 500 ms, filter-on-fallback-port = off }
            contact-point-discovery.stable-margin = 1 s
          }
          cluster {
            gossip-interval = 300 ms
            leader-actions-interval = 300 ms
            failure-detector.acceptable-heartbeat-pause = 8 s
            split-brain-resolver { stable-after = 4 s, down-all-when-unstable = off }
          }
          smr.group { ready-after = 1 s, request-timeout = 40 s }
          smr.regions.wallets.shards = 2
        }
        """;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(500);

    private readonly TemporaryFolder _folder = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentQueue<string> _log = new();
    private readonly List<Pod> _all = [];
    private readonly List<Pod> _serving = [];
    private readonly List<Task> _terminating = [];
    private int _turn;

    /// <summary>The pods that are meant to run, oldest first.</summary>
    public List<Pod> Pods { get; } = [];

    /// <summary>Further settings for all nodes.</summary>
    public string Hocon { get; init; } = "";

    /// <summary>True to also run the journal, topics, the coordination store and a large state.</summary>
    public bool HasPackages { get; init; }

    /// <summary>The orchestrator's steps and the output of all nodes, in order.</summary>
    public IEnumerable<string> Log => _log;

    private string Endpoints => string.Join(", ", Pods.Select(static pod => $"\"127.0.0.1:{pod.ManagementPort}\""));

    private string Storage => database is null ? "" : Regex.Replace(Guide.Block("hocon"), "Host=[^\"]*", _ => database.Connection);

    public void Note(string text) => _log.Enqueue(FormattableString.Invariant($"{_clock.Elapsed.TotalSeconds,6:F1} {text}"));

    /// <summary>Starts new pods with empty folders, and does not wait.</summary>
    public List<Pod> Start(int count)
    {
        var pods = Enumerable.Range(_all.Count + 1, count).Select(n => new Pod($"pod{n}", Path.Combine(_folder.Path, $"pod{n}"))).ToList();
        _all.AddRange(pods);
        Launch(pods);
        return pods;
    }

    /// <summary>Starts the processes of pods, with the folders that they have.</summary>
    public void Launch(List<Pod> pods)
    {
        Pods.AddRange(pods);
        pods.ForEach(static pod => pod.TakeManagementPort());
        foreach (var pod in pods)
        {
            Note($"Starting {pod.Name} at port {pod.RemotingPort}.");
            pod.Start(VariablesOf(pod), Note);
        }
    }

    /// <summary>Starts new pods, and waits until they are ready.</summary>
    public Task Add(int count) => UntilReady(Start(count));

    public Task UntilReady(List<Pod> pods) => Task.WhenAll(pods.Select(async pod =>
    {
        await Until($"{pod.Name} is ready", () =>
            pod.Process.HasExited ? throw new InvalidOperationException($"{pod.Name} has exited.") : pod.IsReady());
        Note($"{pod.Name} is ready.");
        lock (_serving)
            _serving.Add(pod);
    }));

    /// <summary>Polls at the pace of a probe, because a check costs a node much more than a request.</summary>
    public static async Task Until(string expected, Func<Task<bool>> probe)
    {
        using var timer = new PeriodicTimer(ProbeInterval);
        await Polling.Until(expected, async () => await timer.WaitForNextTickAsync() && await probe(), static holds => holds);
    }

    /// <summary>Sends SIGTERM once the calls that were routed to the pods have ended, for which Kubernetes has the preStop delay.</summary>
    public async Task Terminate(params List<Pod> pods)
    {
        pods.ForEach(Withdraw);
        await Polling.Until("the pods have no calls", () => !pods.Exists(static pod => pod.HasCalls));
        foreach (var pod in pods)
        {
            Note($"Terminating {pod.Name}.");
            pod.Process.Terminate();
            _terminating.Add(AwaitExit(pod));
        }
    }

    public Task UntilTerminated() => Task.WhenAll(_terminating);

    /// <summary>Takes a pod out of the service and of the discovery.</summary>
    public void Withdraw(Pod pod)
    {
        Pods.Remove(pod);
        lock (_serving)
            _serving.Remove(pod);
    }

    /// <summary>Replaces all pods, with <c>maxSurge: 1</c> and <c>maxUnavailable: 0</c>.</summary>
    public async Task Surge()
    {
        foreach (var old in Pods.ToList())
        {
            await Add(1);
            await Terminate(old);
        }
    }

    /// <summary>Returns the next pod in the service, which the caller must release; null if there is none.</summary>
    public Pod? Reserve()
    {
        lock (_serving)
        {
            var pod = _serving.Count == 0 ? null : _serving[_turn++ % _serving.Count];
            pod?.Reserve();
            return pod;
        }
    }

    public void Dispose()
    {
        _all.ForEach(static pod => pod.Dispose());
        _folder.Dispose();
    }

    private async Task AwaitExit(Pod pod)
    {
        Assert.Equal((pod.Name, 0), (pod.Name, await pod.Process.WaitForExit()));
        Note($"{pod.Name} has exited.");
    }

    private Dictionary<string, string?> VariablesOf(Pod pod) => new()
    {
        ["HOCON"] = $"""
            {Settings}
            akka.management.http.port = {pod.ManagementPort}
            akka.discovery.config.services.kiosk.endpoints = [{Endpoints}]
            {Storage}
            {Hocon}
            """,
        ["DATA_FOLDER"] = database is null ? Path.Combine(pod.Folder, "data") : null,
        ["BACKUP_DIRECTORY"] = database is null ? Directory.CreateDirectory($"{_folder.Path}/backups").FullName.Replace('\\', '/') : null,
        ["PACKAGES"] = HasPackages ? "on" : null,
    };
}
