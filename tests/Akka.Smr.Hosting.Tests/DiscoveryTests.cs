using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests groups whose member names are configured and whose addresses come from Akka.Discovery.</summary>
[Trait("Category", "Slow")]
public sealed class DiscoveryTests
{
    private static readonly string[] Names = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];

    [Fact]
    public async Task Members_and_proxies_find_the_group_through_discovery()
    {
        await using var hosts = new TestHosts(3);
        Task<Microsoft.Extensions.Hosting.IHost> Member(int node) => hosts.Start(node, akka => Service(akka, hosts, 3)
            .WithRemoting(Names[node], hosts.PortOf(0))
            .WithReplicatedActor<Account>("accounts", options =>
                (options.ServiceName, options.Members, options.DataFolder) = ("bank", Names, hosts.FolderOf(node))));

        var first = await Member(0);
        await Member(1);
        await Member(2);
        var outside = await hosts.Start(
            3, akka => Service(akka, hosts, 3).WithReplicatedActorProxy<Account>("accounts", options => options.ServiceName = "bank"));
        await first.UntilReady();
        Assert.Equal(new Balance(9.5m), await outside.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout));
        Assert.Equal(Names, (await Smr.Get(outside.System()).Status("accounts")).Members.Select(member => member.Name).Order());
    }

    [Fact]
    public async Task Undiscovered_member_does_not_block_the_startup_of_others()
    {
        await using var hosts = new TestHosts(3);
        Task<Microsoft.Extensions.Hosting.IHost> Member(int node) => hosts.Start(node, akka => Service(akka, hosts, node + 1)
            .WithRemoting(Names[node], hosts.PortOf(0))
            .WithReplicatedActor<Account>("accounts", options =>
                (options.ServiceName, options.Members, options.DataFolder, options.DiscoveryTimeout) =
                    ("bank", Names, hosts.FolderOf(node), TimeSpan.FromMilliseconds(1))));

        // Each node discovers only itself and the nodes started before it.
        var first = await Member(0);
        await Member(1);
        await Member(2);
        await first.UntilReady();
    }

    [Fact]
    public async Task Members_must_be_named()
    {
        await using var hosts = new TestHosts(1);
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => hosts.Start(0, akka => Service(akka, hosts, 1)
            .WithReplicatedActor<Account>("accounts", options => (options.ServiceName, options.InMemory) = ("bank", true))));
        Assert.Equal(
            "The replicated actor \"accounts\": with ServiceName = \"bank\" the Members must be names without addresses, as in "
            + "[\"bank-0\", \"bank-1\", \"bank-2\"]. The service gives their addresses.",
            refusal.Message);
    }

    [Fact]
    public async Task Service_without_endpoints_fails_startup()
    {
        await using var hosts = new TestHosts(1);
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() => hosts.Start(0, akka => Service(akka, hosts, 0)
            .WithReplicatedActorProxy<Account>(
                "accounts", options => (options.ServiceName, options.DiscoveryTimeout) = ("bank", TimeSpan.FromMilliseconds(1)))));
        Assert.StartsWith(
            "The replicated actor \"accounts\": Akka.Discovery found no endpoints for \"bank\" within 0.001 s.",
            refusal.Message,
            StringComparison.Ordinal);
    }

    private static AkkaConfigurationBuilder Service(AkkaConfigurationBuilder akka, TestHosts hosts, int known) => akka.AddHocon(
        $"akka.discovery {{ method = config, config.services.bank.endpoints = "
        + $"[{string.Join(", ", Enumerable.Range(0, known).Select(node => $"\"{Names[node]}:{hosts.PortOf(0)}\""))}] }}",
        HoconAddMode.Append);
}
