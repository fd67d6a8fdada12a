using System.Runtime.CompilerServices;
using Akka.Cluster.SBR;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Leases;

/// <summary>The lease by Akka.Hosting, as its page shows it.</summary>
[Trait("Category", "Slow")]
public sealed class LeaseTests
{
    private const string Namespace = "namespace Akka.Smr.Hosting.Tests.Leases;\n\n";

    [Fact]
    public async Task Non_member_node_acquires_a_lease_from_the_hosted_group()
    {
        await using var hosts = new TestHosts(3);
        for (var node = 0; node < 3; node++)
            await hosts.Start(node, akka => akka.WithLeases(seeds: [], hosts.Members, hosts.FolderOf(node)));

        var outsider = await hosts.Start(3, akka => akka.WithLeases(seeds: [], hosts.Members, hosts.FolderOf(3)));
        Assert.Equal(
            SmrLease.ConfigPath,
            new SplitBrainResolverSettings(outsider.System().Settings.Config).LeaseMajoritySettings.LeaseImplementation);
        var lease = LeaseProvider.Get(outsider.System()).GetLease("any", SmrLease.ConfigPath, "outsider");
        Assert.True(await lease.Acquire().WaitAsync(Polling.DefaultTimeout));
    }

    [Fact]
    public async Task Coordination_is_ready_only_with_a_majority_even_if_the_lease_is_configured_twice()
    {
        await using var hosts = new TestHosts(2);
        var lease = new SmrLeaseOption { Members = hosts.Members, InMemory = true };
        var first = await hosts.Start(0, akka => akka.WithSmrLease(lease).WithSmrLease(lease));
        Assert.Equal(HealthStatus.Unhealthy, (await first.Health("ready")).Status);
        Assert.Equal(HealthStatus.Healthy, (await first.Health("live")).Status);

        await hosts.Start(1, akka => akka.WithSmrLease(lease));
        await first.UntilReady();
    }

    [Fact]
    public async Task Options_override_the_defaults()
    {
        var port = FreePorts.Take(1)[0];
        using var host = TestHosts.Build(port, akka => akka.WithSmrLease(options =>
        {
            options.Members = [$"n1=akka.tcp://bank@127.0.0.1:{port}"];
            options.InMemory = true;
            options.HeartbeatTimeout = TimeSpan.FromSeconds(60);
            options.TimeToStop = TimeSpan.FromSeconds(10);
            options.LeaseOperationTimeout = TimeSpan.FromSeconds(5);
            options.LeaderZone = "east";
        }));
        var config = host.System().Settings.Config.GetConfig(SmrLease.ConfigPath);

        Assert.Equal(
            [TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(3)],
            new[] { "heartbeat-timeout", "time-to-stop", "lease-operation-timeout", "heartbeat-interval" }.Select(
                key => config.GetTimeSpan(key)));
        Assert.Equal(typeof(SmrLease), Type.GetType(config.GetString("lease-class")));
        Assert.Equal("east", GroupSettings.Create("coordination", host.System().Settings.Config).LeaderZone);
        await host.System().Terminate();
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void The_page_shows_the_code_that_is_run()
    {
        var page = File.ReadAllText(Path.Combine(Folder(), "../../../docs/guides/coordination/leases.md"));
        var code = File.ReadAllText(Path.Combine(Folder(), "Bank.cs"));
        Assert.Contains(
            $"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```",
            page,
            StringComparison.Ordinal);
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
