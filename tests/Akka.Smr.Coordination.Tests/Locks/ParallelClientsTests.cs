using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Locks;

/// <summary>Tests the lock on real threads, which the simulation does not cover.</summary>
[Collection(SharedNodes.Name)]
[Trait("Category", "Slow")]
public sealed class ParallelClientsTests(CoordinationNodes nodes)
{
    [Fact]
    public async Task Parallel_clients_on_all_nodes_are_mutually_exclusive()
    {
        var name = nodes.NewPrefix() + "x";
        var (inside, turns, gaveUp) = (0, 0, 0);
        await Task.WhenAll(Enumerable.Range(0, 12).Select(Compete)).WaitAsync(CoordinationNodes.WaitTimeout);

        Assert.Equal(36, turns + gaveUp);
        Assert.True(turns >= 27, $"{turns} had their turn.");
        Assert.Empty((await nodes.ClientNode.Keys.List(KeyRange.Prefix(name))).Entries);

        async Task Compete(int client)
        {
            for (var round = 0; round < 3; round++)
            {
                // One client in four cancels at about the time when it would acquire the lock.
                using var cancellation = new CancellationTokenSource();
                if (client % 4 == 0)
                    cancellation.CancelAfter(client * 5);
                try
                {
                    await using var held = await nodes[client % 4].Lock(name).Acquire(cancellation.Token);
                    Assert.Equal(1, Interlocked.Increment(ref inside));
                    await Task.Yield();
                    Interlocked.Decrement(ref inside);
                    Interlocked.Increment(ref turns);
                }
                catch (OperationCanceledException)
                {
                    Interlocked.Increment(ref gaveUp);
                }
            }
        }
    }
}
