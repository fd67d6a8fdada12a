using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Shared;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.Transport.Isolation;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Hosting.Testing;

/// <summary>
/// Runs an application's own Akka.Hosting set-up on several nodes in a test's process, in real time.
/// It replaces the set-up's addresses, seed nodes, member lists and storage with free loopback ports and temporary folders. The nodes form
/// an Akka cluster, unless the set-up selects remoting alone. Call its methods one at a time.
/// </summary>
/// <example>
/// <code>
/// await using var bank = await HostedCluster.Start(akka => akka.WithBank());
/// await bank.Kill("n1");
/// await bank.WaitUntilServing();
/// Assert.Equal(new Balance(10), await bank.Get&lt;Account&gt;().Ask&lt;Balance&gt;(new Deposit(10)));
/// </code>
/// </example>
public sealed class HostedCluster : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly Action<AkkaConfigurationBuilder, IServiceProvider> _configure;
    private readonly HostedClusterSettings _settings;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-");
    private readonly string _disk = KeptStorage.NewDisk();
    private readonly HashSet<string> _stores = [];
    private readonly TestNetwork _network = new();
    private readonly List<NodeHost> _nodes = [];

    // The groups and regions that have had a replica on any node. A proxy for another application's group never serves.
    private readonly HashSet<string> _hosted = [];

    private HostedCluster(Action<AkkaConfigurationBuilder, IServiceProvider> configure, HostedClusterSettings settings)
    {
        _configure = configure;
        _settings = settings;
    }

    /// <summary>The names of the nodes: <c>n1</c>, <c>n2</c> and so on.</summary>
    public IReadOnlyList<string> Nodes => [.. _nodes.Select(static host => host.Node.Name)];

    private List<NodeHost> Reachable => _nodes.FindAll(host => host.IsRunning && !_network.IsIsolated(host.Node.Name));

    /// <summary>Starts the nodes, and waits until they have formed their cluster and all groups and regions serve.</summary>
    /// <param name="configure">The code that the application passes to <c>AddAkka</c>. It runs at each start of a node.</param>
    /// <param name="settings">The cluster's settings, or null for three nodes without further services.</param>
    /// <exception cref="ConfigurationException">The set-up is invalid, or has two sites.</exception>
    /// <exception cref="TimeoutException">The nodes do not serve in time. The message has the reason.</exception>
    public static Task<HostedCluster> Start(Action<AkkaConfigurationBuilder> configure, HostedClusterSettings? settings = null)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return Start((akka, _) => configure(akka), settings);
    }

    /// <inheritdoc cref="Start(Action{AkkaConfigurationBuilder}, HostedClusterSettings)" />
    public static async Task<HostedCluster> Start(
        Action<AkkaConfigurationBuilder, IServiceProvider> configure, HostedClusterSettings? settings = null)
    {
        ArgumentNullException.ThrowIfNull(configure);
        settings ??= new HostedClusterSettings();
        if (settings.Nodes is < 1 or > 7)
            throw new ArgumentException($"The cluster must have 1 to 7 nodes, but Nodes is {settings.Nodes}.", nameof(settings));
        var cluster = new HostedCluster(configure, settings);
        try
        {
            await cluster.StartNodes().ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the actor that a node has registered under a key, as <see cref="IRequiredActor{TActor}"/> does.</summary>
    /// <typeparam name="TKey">The key in the <see cref="ActorRegistry"/>.</typeparam>
    /// <param name="node">The node's name; null for the first node that is running and not isolated.</param>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public IActorRef Get<TKey>(string? node = null) => ActorRegistry.For(System(node)).Get<TKey>();

    /// <summary>Returns the actor system of a node.</summary>
    /// <param name="node">The node's name; null for the first node that is running and not isolated.</param>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public ActorSystem System(string? node = null) => FindOrAny(node).System;

    /// <summary>Returns the services of a node.</summary>
    /// <param name="node">The node's name; null for the first node that is running and not isolated.</param>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public IServiceProvider Services(string? node = null) => FindOrAny(node).Services;

    /// <summary>
    /// Waits until all groups and regions serve each node that is running and not isolated. If those are all nodes, it also waits until
    /// they are up in the Akka cluster.
    /// </summary>
    /// <exception cref="TimeoutException">They do not serve in time. The message has the reason.</exception>
    public async Task WaitUntilServing()
    {
        await WaitUntilAllAreUp().ConfigureAwait(false);
        var waits = Reachable.Where(static host => host.System.HasExtension<Smr>()).Select(static host => Smr.Get(host.System).Service)
            .ToList();
        _hosted.UnionWith(waits.SelectMany(static wait => wait.HostedNames));
        await Task.WhenAll(waits.Select(wait => wait.For([.. wait.Names.Where(_hosted.Contains)], _settings.Timeout, default)))
            .ConfigureAwait(false);
    }

    /// <summary>Ends a node at once, as a crash does. Akka.Cluster finds it unreachable, until it is downed or restarted.</summary>
    public Task Kill(string node) => _network.Kill(node, Find(node).Kill);

    /// <summary>Stops a node's host gracefully, as a rolling update does. The node hands over its work and leaves the cluster.</summary>
    public Task Leave(string node) => Find(node).Leave();

    /// <summary>Starts a node again with its address and data, killing it first if it is running. It waits for no other node.</summary>
    public async Task Restart(string node)
    {
        await Kill(node).ConfigureAwait(false);
        var host = Find(node);

        // Nodes that still wait to join cannot admit another one.
        Create(host, _nodes.Exists(static other => other.CanAdmit) ? _nodes.FindAll(other => other != host) : [host]);
        await Start([host]).ConfigureAwait(false);
    }

    /// <summary>
    /// Cuts a node off from all others until <see cref="Heal"/>, also across a restart. It keeps running, but its connections are closed
    /// and new ones are refused. The application's split brain resolver downs it if that lasts.
    /// </summary>
    public void Isolate(string node) => _network.Isolate(Find(node).Node.Name);

    /// <summary>Ends the isolation of all nodes. They reconnect within a moment; see <see cref="WaitUntilServing"/>.</summary>
    public void Heal() => _network.Heal();

    /// <summary>Ends all nodes at once, and deletes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(Kill)).ConfigureAwait(false);
        _nodes.ForEach(static host => host.Ports.Dispose());
        foreach (var store in _stores)
            KeptStorage.Delete(store);
        try
        {
            _folder.Delete(recursive: true);
        }
        catch (IOException)
        {
            // A file that is still open, or a second disposal, must not hide the test's own result.
        }
    }

    private static int CountUp(Cluster.Cluster seen) => seen.State.Members.Count(static member => member.Status == MemberStatus.Up);

    private async Task StartNodes()
    {
        foreach (var name in Enumerable.Range(1, _settings.Nodes).Select(static number => $"n{number}"))
        {
            var ports = ReservedPorts.Take();
            var address = $"akka.tcp://{_settings.SystemName}@127.0.0.1:{ports.Remoting}";
            _nodes.Add(new NodeHost(new HostedNode(name, address, Path.Combine(_folder.FullName, name)), ports));
        }

        // The start-up of one node may wait for the others, for example with WaitUntilServing.
        foreach (var host in _nodes)
            Create(host, [_nodes[0]]);
        await Start(_nodes).ConfigureAwait(false);
        await WaitUntilServing().ConfigureAwait(false);
        if (_nodes.Find(static host => !host.IsRunning) is { } stopped)
            throw new InvalidOperationException($"The actor system of {stopped.Node.Name} has terminated during its start. See its log.");
    }

    private async Task Start(List<NodeHost> hosts)
    {
        using var timeout = new CancellationTokenSource(_settings.Timeout);
        try
        {
            var starts = hosts.Select(host => Task.Run(() => host.Start(timeout.Token), CancellationToken.None)).ToList();
            await foreach (var start in Task.WhenEach(starts).WithCancellation(timeout.Token).ConfigureAwait(false))
                await start.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"A node has not started within {_settings.Timeout}. Look for a start-up task or a hosted service that does not return.");
        }
    }

    private async Task WaitUntilAllAreUp()
    {
        var clusters = _nodes.Select(static host => host.Cluster).OfType<Cluster.Cluster>().ToList();
        var started = Stopwatch.GetTimestamp();

        // A node that is down or cut off keeps others from coming up, until the split brain resolver has decided.
        while (Reachable.Count == _nodes.Count && clusters.Find(one => CountUp(one) < clusters.Count) is { } late)
        {
            if (Stopwatch.GetElapsedTime(started) > _settings.Timeout)
            {
                throw new TimeoutException(
                    $"The {clusters.Count} nodes have not formed an Akka cluster within {_settings.Timeout}. One of them sees "
                    + $"[{string.Join(", ", late.State.Members)}]. Check that min-nr-of-members is at most Nodes, also for each role.");
            }

            await Task.Delay(Interval).ConfigureAwait(false);
        }
    }

    private void Create(NodeHost host, List<NodeHost> seeds) => host.Create(isFirstSeed: seeds[0] == host, services =>
    {
        // Hosted services start in the order of their registration, and those of the test may need the actors.
        services.AddHostedService<AkkaHostedService>();
        _settings.Services?.Invoke(services);
        services.AddAkka(_settings.SystemName, (akka, provider) =>
        {
            akka.AddSetup(new TestNodeSetup()).AddSetup(_network.SetupOf(host.Node.Name));
            _configure(akka, provider);
            Override(akka, host, seeds);
        });
    });

    private void Override(AkkaConfigurationBuilder akka, NodeHost host, List<NodeHost> seeds)
    {
        FallbackConfig.AddTo(akka);
        if (_settings.Config is { } own)
            akka.AddHocon(own, HoconAddMode.Prepend);
        var application = akka.Configuration.Value;
        var isLocal = akka.ActorRefProvider.HasValue
            ? akka.ActorRefProvider.Value is ProviderSelection.Local
            : application.GetString("akka.actor.provider", "local").Split(',')[0] is "local" or "Akka.Actor.LocalActorRefProvider";
        if (isLocal)
            akka.WithActorRefProvider(ProviderSelection.Cluster.Instance);

        // This setup would take precedence over the host and port in HOCON.
        akka.Setups.RemoveWhere(static setup => setup.GetType().Name == "AkkaManagementSetup");
        var test = new TestConfiguration(application, host.Node, [.. _nodes.Select(static other => other.Node)]);
        _stores.UnionWith(test.DisksOf(_disk));
        var overrides = test.Create(host.Ports, seeds.Select(static seed => seed.Node), _settings.UsesConfiguredJournals ? null : _disk);
        akka.AddHocon((_settings.Config ?? Config.Empty).WithFallback(overrides), HoconAddMode.Prepend);
        akka.AddHocon(TestNetwork.AdapterFor(application), HoconAddMode.Prepend);
    }

    private NodeHost FindOrAny(string? node) => node is not null
        ? Find(node)
        : Reachable.FirstOrDefault() ?? throw new InvalidOperationException("No node is running and reachable: call Restart or Heal.");

    private NodeHost Find(string node) => _nodes.Find(host => host.Node.Name == node)
        ?? throw new ArgumentException($"There is no node '{node}', only {string.Join(", ", Nodes)}.", nameof(node));
}
