using Akka.Actor;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests <c>WithReplicatedActor</c> on three member hosts and one non-member host.</summary>
[Trait("Category", "Slow")]
public sealed class ReplicatedActorTests
{
    [Fact]
    [Trait("Category", "Quick")]
    public async Task Three_hosts_replicate_an_actor_and_a_fourth_uses_it_through_a_proxy()
    {
        await using var hosts = new TestHosts(3);
        var first = await hosts.Start(0, static options => options.RequestTimeout = TimeSpan.FromMinutes(1));
        await hosts.Start(1);
        await hosts.Start(2);
        var outside = await hosts.Start(3, static options => options.RequestTimeout = TimeSpan.FromMinutes(1));

        await first.UntilReady();
        Assert.Equal(new Balance(9.5m), await first.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout));
        await outside.UntilReady();
        Assert.Equal(new Balance(14m), await outside.Accounts().Ask<Balance>(new Deposit(5), Polling.DefaultTimeout));
        Assert.Equal("No replica of accounts runs on this node.", (await outside.Health("live")).Description);
        Assert.Single(Directory.GetFiles(hosts.FolderOf(0), "events.db"));
    }

    [Fact]
    public async Task Effect_actor_gets_its_dependencies_from_the_service_provider()
    {
        await using var hosts = new TestHosts(1);
        var host = await hosts.Start(0, options => options.WithEffects<Payer>());
        await host.UntilReady();
        await host.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);

        await host.Accounts().Ask<object?>(new PayOut(4), Polling.DefaultTimeout);

        await Polling.Until(
            "paid", () => host.Accounts().Ask<Balance>(new GetBalance(), Polling.DefaultTimeout), balance => balance == new Balance(5m));
    }
}
