using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Testing;

/// <summary>A node of a <see cref="HostedCluster"/> across its restarts: its ports, and one host at a time.</summary>
internal sealed class NodeHost(HostedNode node, ReservedPorts ports)
{
    private IHost? _host;
    private ActorSystem? _system;
    private bool _isFirstSeed;

    public HostedNode Node => node;

    public ReservedPorts Ports => ports;

    /// <summary>False also if the actor system has terminated by itself, as after Akka.Cluster has downed it.</summary>
    public bool IsRunning => _system is { WhenTerminated.IsCompleted: false };

    public IServiceProvider Services => IsRunning ? _host!.Services : throw NotRunning();

    public ActorSystem System => IsRunning ? _system! : throw NotRunning();

    /// <summary>The node's view of the Akka cluster; null if it is not running, or has only remoting.</summary>
    public Akka.Cluster.Cluster? Cluster => IsRunning && _system!.Settings.ProviderSelectionType is ProviderSelection.Cluster
        ? Akka.Cluster.Cluster.Get(_system)
        : null;

    /// <summary>True if other nodes can join the Akka cluster through this one, now or once it has joined itself.</summary>
    public bool CanAdmit => Cluster?.SelfMember.Status switch
    {
        MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up => true,
        MemberStatus.Removed => _isFirstSeed,
        _ => false,
    };

    /// <summary>Creates the host and its actor system, which then listens.</summary>
    public void Create(bool isFirstSeed, Action<IServiceCollection> configure)
    {
        _isFirstSeed = isFirstSeed;
        _host = new HostBuilder().ConfigureServices(services =>
        {
            services.AddSingleton<IHostLifetime, TestLifetime>().AddSingleton(node);
            configure(services);
        }).Build();
        _system = _host.Services.GetRequiredService<ActorSystem>();
    }

    /// <summary>Starts the actors and the other hosted services.</summary>
    public Task Start(CancellationToken cancellationToken) => _host!.StartAsync(cancellationToken);

    /// <summary>Stops the host as <c>SIGTERM</c> does.</summary>
    public async Task Leave()
    {
        var wasRunning = IsRunning;
        if (wasRunning)
            await _host!.StopAsync().ConfigureAwait(false);
        await End(stopsServices: !wasRunning).ConfigureAwait(false);
    }

    public Task Kill() => End(stopsServices: true);

    private async Task End(bool stopsServices)
    {
        var (host, system) = (_host, _system);
        _host = null;
        _system = null;
        if (host is null)
            return;
        if (system is { WhenTerminated.IsCompleted: false })
        {
            // Akka.Cluster would otherwise start all phases of the shutdown, as if the node had been downed.
            _ = CoordinatedShutdown.Get(system)
                .Run(CoordinatedShutdown.ClrExitReason.Instance, CoordinatedShutdown.PhaseActorSystemTerminate);
            await system.Terminate().ConfigureAwait(false);
        }

        // Other services may hold ports or threads. They get no time, and their failures are those of a process that has died.
        var others = stopsServices && system is not null ? host.Services.GetServices<IHostedService>().Reverse() : [];
        foreach (var service in others.Where(static service => service is not AkkaHostedService))
            await Stop(service).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((IAsyncDisposable)host).DisposeAsync().ConfigureAwait(false);

        static async Task Stop(IHostedService service) =>
            await service.StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
    }

    private InvalidOperationException NotRunning() => new(
        _system is null
            ? $"{node.Name} is not running: call Restart first."
            : $"The actor system of {node.Name} has terminated, perhaps because Akka.Cluster has downed it: call Restart first.");

    /// <summary>The default lifetime would take over the signals of the test's process.</summary>
    private sealed class TestLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
