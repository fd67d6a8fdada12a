using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Hosts of one application in this process, each with its own folder and loopback port.</summary>
internal sealed class TestHosts(int count) : IAsyncDisposable
{
    private readonly int[] _ports = FreePorts.Take(count + 1);
    private readonly string _folder = Directory.CreateTempSubdirectory("smr-hosting-").FullName;
    private readonly List<IHost> _hosts = [];

    /// <summary>The members, as an application lists them.</summary>
    public string[] Members => [.. Enumerable.Range(0, count).Select(node => $"n{node + 1}=akka.tcp://bank@127.0.0.1:{_ports[node]}")];

    /// <summary>Returns a node's port. There is one more port than there are members.</summary>
    public int PortOf(int node) => _ports[node];

    public string FolderOf(int node) => Path.Combine(_folder, $"n{node + 1}");

    /// <summary>Starts a host as an application would. The node after the last member makes the same call but gets no replica.</summary>
    public Task<IHost> Start(int node, Action<ReplicatedActorOptions>? configure = null) => Start(node, akka => akka
        .WithClustering()
        .WithReplicatedActor<Account>("accounts", options =>
        {
            options.Members = Members;
            options.DataFolder = FolderOf(node);
            configure?.Invoke(options);
        }));

    /// <summary>Starts a host with remoting and the test's own configuration.</summary>
    public async Task<IHost> Start(int node, Action<AkkaConfigurationBuilder> configure)
    {
        var host = Build(PortOf(node), configure);
        try
        {
            await host.StartAsync().WaitAsync(Polling.DefaultTimeout);
            _hosts.Add(host);
            return host;
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    public static IHost Build(int port, Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole();
        builder.Services.AddSingleton(new Fees(0.5m));
        builder.Services.AddHealthChecks();

        // Most of these hosts have the cluster provider, but need no cluster.
        builder.Services.AddAkka("bank", akka => configure(
            akka.WithRemoting("127.0.0.1", port).AddHocon("akka.smr.form-cluster-after = 0 s", HoconAddMode.Append)));
        return builder.Build();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }
}

/// <summary>Test helpers for a host.</summary>
internal static class TestHostExtensions
{
    public static ActorSystem System(this IHost host) => host.Services.GetRequiredService<ActorSystem>();

    public static IActorRef Accounts(this IHost host) => host.Services.GetRequiredService<IRequiredActor<Account>>().ActorRef;

    /// <summary>Runs the health checks with the given tag, "live" or "ready", and returns the worst result.</summary>
    public static async Task<HealthReportEntry> Health(this IHost host, string tag)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag));
        return report.Entries.Values.OrderBy(check => check.Status).First();
    }

    /// <summary>Waits until a node is ready.</summary>
    public static Task UntilReady(this IHost host) =>
        Polling.Until("ready", () => host.Health("ready"), health => health.Status == HealthStatus.Healthy);
}
