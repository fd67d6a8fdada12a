using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests the status and description of the liveness and readiness checks.</summary>
[Trait("Category", "Slow")]
public sealed class HealthTests
{
    private const string Busy = "The replica of accounts is busy.";

    [Fact]
    [Hazard(78)]
    public async Task A_member_that_recovers_slowly_is_alive_and_not_ready()
    {
        await using var hosts = new TestHosts(1);
        var host = await hosts.Start(0, akka => akka
            .AddHocon(GatedJournal.Hocon, HoconAddMode.Append)
            .WithReplicatedActor<Account>("accounts", options =>
                (options.Members, options.InMemory, options.JournalPluginId) = (hosts.Members, true, "akka.persistence.journal.gated")));

        // In a cold process, the first status can take longer than the check waits.
        var alive = await Polling.Until("the replica answers", () => host.Health("live"), static seen => seen.Description != Busy);
        Assert.Equal((HealthStatus.Healthy, "n1 is Recovering."), (alive.Status, alive.Description));
        Assert.Equal(alive.Description, (await host.Health("liveness")).Description);
        var ready = await host.Health("ready");
        Assert.Equal(HealthStatus.Unhealthy, ready.Status);
        Assert.StartsWith("n1 is Recovering", ready.Description, StringComparison.Ordinal);

        GatedJournal.Gate.SetResult();
        await host.UntilReady();
    }

    [Fact]
    public async Task Witness_is_ready_without_the_entries_that_it_does_not_need()
    {
        await using var hosts = new TestHosts(3);
        string[] members = [hosts.Members[0], hosts.Members[1], $"{hosts.Members[2]} witness"];
        var (first, second, witness) = (await hosts.Start(0, Join), await hosts.Start(1, Join), await hosts.Start(2, Join));
        await Task.WhenAll(first.UntilReady(), second.UntilReady());

        await first.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);

        await witness.UntilReady();

        void Join(AkkaConfigurationBuilder akka) =>
            akka.WithReplicatedActor<Account>("accounts", options => (options.Members, options.InMemory) = (members, true));
    }

    [Fact]
    [Hazard(78)]
    public async Task Member_is_live_but_not_ready_without_a_majority()
    {
        await using var hosts = new TestHosts(3);
        var first = await hosts.Start(0);
        var lonely = await Polling.Until(
            "a reason", () => first.Health("ready"), health => health.Description!.Contains("waits for n2, n3", StringComparison.Ordinal));
        Assert.Contains("akka.smr.groups.accounts.members", lonely.Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Unhealthy, lonely.Status);
        Assert.Equal(HealthStatus.Healthy, (await first.Health("live")).Status);

        var second = await hosts.Start(1);
        var third = await hosts.Start(2);
        await first.UntilReady();
        await second.UntilReady();
        await third.UntilReady();

        // Without a majority the node is not ready, but it stays live.
        await second.StopAsync();
        await third.StopAsync();
        await Polling.Until("not ready", () => first.Health("ready"), health => health.Status == HealthStatus.Unhealthy);
        Assert.Equal(HealthStatus.Healthy, (await first.Health("live")).Status);
    }

    [Fact]
    public async Task Node_beyond_bootstrap_expect_is_live_and_healthy()
    {
        await using var hosts = new TestHosts(1);
        var member = await hosts.Start(0, Configure);
        await member.UntilReady();
        var spare = await hosts.Start(1, Configure);

        var health = await Polling.Until(
            "a notice", () => spare.Health("live"), health => health.Description!.Contains("forwards", StringComparison.Ordinal));

        Assert.Equal(HealthStatus.Healthy, health.Status);

        void Configure(AkkaConfigurationBuilder akka) => akka
            .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://bank@127.0.0.1:{hosts.PortOf(0)}"] })
            .AddHocon("akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }", HoconAddMode.Prepend)
            .WithReplicatedActor<Account>("accounts", options => (options.BootstrapExpect, options.InMemory) = (1, true));
    }

    [Fact]
    public async Task Node_without_a_way_to_join_is_degraded_until_it_joins()
    {
        await using var hosts = new TestHosts(1);
        var host = await hosts.Start(0, akka => akka.WithClustering()
            .AddHocon("akka.smr.form-cluster-after = auto", HoconAddMode.Prepend)
            .WithReplicatedActor<Account>("accounts", options => (options.Members, options.InMemory) = (hosts.Members, true)));

        var ready = await Polling.Until("a report", () => host.Health("ready"), static health => health.Status == HealthStatus.Degraded);

        Assert.Contains("akka.smr.form-cluster-after = 10 s", ready.Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Healthy, (await host.Health("live")).Status);
        var cluster = Akka.Cluster.Cluster.Get(host.System());
        await cluster.JoinAsync(cluster.SelfAddress).WaitAsync(Polling.DefaultTimeout);
        await host.UntilReady();
    }

    [Fact]
    public async Task Proxy_fails_the_liveness_check_only_if_a_member_has_quarantined_it()
    {
        await using var hosts = new TestHosts(1);
        var proxy = await hosts.Start(1);
        var own = ((ExtendedActorSystem)proxy.System()).Provider.DefaultAddress;
        var member = own.WithPort(hosts.PortOf(0));

        // The proxy subscribes when it starts, and the first quarantine that counts is the one that is reported.
        var health = await Polling.Until(
            "not alive",
            () =>
            {
                proxy.System().EventStream.Publish(new ThisActorSystemQuarantinedEvent(own, own.WithSystem("client")));
                proxy.System().EventStream.Publish(new ThisActorSystemQuarantinedEvent(own, member));
                return proxy.Health("live");
            },
            health => health.Status == HealthStatus.Unhealthy);

        Assert.StartsWith($"{member} has quarantined", health.Description, StringComparison.Ordinal);
        Assert.Equal(health.Description, (await proxy.Health("ready")).Description);
    }

    [Fact]
    public async Task Quarantined_node_fails_the_liveness_check()
    {
        await using var hosts = new TestHosts(2);
        var host = await hosts.Start(0);
        await hosts.Start(1);
        await host.UntilReady();
        var own = ((ExtendedActorSystem)host.System()).Provider.DefaultAddress;
        host.System().EventStream.Publish(new ThisActorSystemQuarantinedEvent(own, own.WithPort(hosts.PortOf(1))));
        var health = await Polling.Until("not alive", () => host.Health("live"), health => health.Status == HealthStatus.Unhealthy);
        Assert.EndsWith("the process must be restarted.", health.Description, StringComparison.Ordinal);
    }
}
