using Akka.Actor;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>The tasks of <see cref="SmrClient"/> on a simulated node.</summary>
public sealed class TaskTests
{
    [Fact]
    public void Awaiting_a_client_continues_on_the_event_loop_thread() => SimulatedWorld.Run(1, world =>
    {
        var accounts = new SimulatedGroup(world, "accounts", Props.Create<Account>(), ["n1", "n2", "n3"]);
        accounts.Start();
        var client = Smr.Get(world["n1"].System).Client("accounts");

        Assert.Equal(
            [Environment.CurrentManagedThreadId, Environment.CurrentManagedThreadId], world.RunUntil(Threads(), TimeSpan.FromMinutes(1)));

        async Task<int[]> Threads()
        {
            await client.Execute<Balance>(new Deposit(1));
            var afterCommand = Environment.CurrentManagedThreadId;
            await client.Status();
            return [afterCommand, Environment.CurrentManagedThreadId];
        }
    });
}
