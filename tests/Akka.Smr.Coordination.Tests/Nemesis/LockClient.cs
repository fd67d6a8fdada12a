using Akka.Smr.Coordination.Locks;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// Repeatedly acquires a lock and updates a storage that checks fencing tokens. It never checks before an update that it still holds the
/// lock.
/// </summary>
/// <param name="coordination">The node's coordination service.</param>
/// <param name="acquire">Acquires the lock. Returns null if the session was lost while waiting.</param>
/// <param name="storage">The storage to update under the lock.</param>
/// <param name="onHeld">Called periodically while this client works under the lock.</param>
/// <param name="random">The source of random delays.</param>
internal sealed class LockClient(
    Coordination coordination, Func<Task<AcquiredLock?>> acquire, IGuardedStorage storage, Action<AcquiredLock> onHeld,
    TestKit.SeededRandom random)
{
    public async Task Run(Func<bool> isOver)
    {
        while (!isOver())
        {
            await RandomDelay(300);
            try
            {
                if (await acquire() is not { } holding)
                    continue;
                await Work(holding);
                await holding.Release();
            }
            catch (Exception expected) when (expected is SmrRejectedException or SmrUnknownOutcomeException or StoreRefusedException)
            {
                // There is no leader, or the session has expired.
            }
        }
    }

    /// <summary>Acquires a lock through the public API.</summary>
    public static async Task<AcquiredLock?> Acquire(ClusterLock taken)
    {
        var held = await taken.Acquire();
        return new AcquiredLock(held.Token, () => held.IsHeld, held.DisposeAsync);
    }

    private async Task Work(AcquiredLock holding)
    {
        onHeld(holding);
        if (await storage.Read(holding.Token) is not { } number)
        {
            ExpectLost(holding);
            return;
        }

        for (var step = random.Next(5); step > 0; step--)
        {
            await RandomDelay(200);
            onHeld(holding);
        }

        if (!await storage.Write(holding.Token, number + 1))
            ExpectLost(holding);
    }

    // The rejection precedes this check. If the lock is held now, it was also held at the time of the rejection.
    private static void ExpectLost(AcquiredLock holding) =>
        Assert.False(
            holding.IsHeld(), $"Who holds the lock by {holding.Token} was refused, as another one came before with a greater token.");

    private Task RandomDelay(int milliseconds) =>
        coordination.Time.Delay(TimeSpan.FromMilliseconds(1 + random.Next(milliseconds)), CancellationToken.None);
}
