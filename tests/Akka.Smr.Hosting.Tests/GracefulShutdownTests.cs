using Akka.Actor;
using Akka.Smr.Observability;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Checks that a stopping host, for example after SIGTERM in a rolling update, leaves its group gracefully.</summary>
[Trait("Category", "Slow")]
public sealed class GracefulShutdownTests
{
    [Fact]
    public async Task Stopping_host_transfers_leadership_and_rejoins_after_a_restart()
    {
        await using var hosts = new TestHosts(3);
        Microsoft.Extensions.Hosting.IHost[] all = [await hosts.Start(0), await hosts.Start(1), await hosts.Start(2)];
        foreach (var host in all)
            await host.UntilReady();
        var leader = (await Smr.Get(all[0].System()).Status("accounts")).Leader!;
        var (leaving, other) = (int.Parse(leader[1..], null) - 1, leader == "n1" ? 1 : 0);

        // The leaving node learns of its successor before it stops, so no election timeout was needed.
        var successor = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var system = all[leaving].System();
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(successor, leader))), typeof(SmrRoleChanged));
        await all[leaving].StopAsync();
        Assert.True(system.WhenTerminated.IsCompleted);
        Assert.NotEqual(leader, await successor.Task.WaitAsync(Polling.DefaultTimeout));
        Assert.Equal(new Balance(9.5m), await all[other].Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout));

        var back = await hosts.Start(leaving);
        await back.UntilReady();
        Assert.Equal(new Balance(9.5m), await back.Accounts().Ask<Balance>(new GetBalance(), Polling.DefaultTimeout));
    }

    private sealed class Listener(TaskCompletionSource<string> successor, string leader) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is SmrRoleChanged { Leader: { } next } && next != leader)
                successor.TrySetResult(next);
        }
    }
}
