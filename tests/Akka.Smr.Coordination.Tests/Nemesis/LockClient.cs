using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// Repeatedly acquires a lock and updates a storage that checks fencing tokens. It never checks before an update that it still holds the
/// lock.
/// </summary>
/// <param name="coordination">The node's coordination service.</param>
/// <param name="acquire">Acquires the lock. Returns null if the session was lost while waiting.</param>
/// <param name="storage">The storage to update under the lock.</param>
/// <param name="look">Called periodically while this client works under the lock.</param>
/// <param name="chance">The source of random delays.</param>
internal sealed class LockClient(Coordination coordination, Func<Task<Holding?>> acquire, IGuardedStorage storage, Action<Holding> look, SeededRandom chance)
{
    public async Task Run(Func<bool> isOver)
    {
        while (!isOver())
        {
            await Rest(300);
            try
            {
                if (await acquire() is not { } holding)
                    continue;
                await Work(holding);
                await holding.GiveBack();
            }
            catch (Exception expected) when (expected is SmrRejectedException or SmrUnknownOutcomeException or StoreRefusedException)
            {
                // There is no leader, or the session has expired.
            }
        }
    }

    private async Task Work(Holding holding)
    {
        look(holding);
        if (await storage.Read(holding.Token) is not { } number)
        {
            ExpectLost(holding);
            return;
        }

        for (var step = chance.Next(5); step > 0; step--)
        {
            await Rest(200);
            look(holding);
        }

        if (!await storage.Write(holding.Token, number + 1))
            ExpectLost(holding);
    }

    // The rejection precedes this check. If the lock is held now, it was also held at the time of the rejection.
    private static void ExpectLost(Holding holding) =>
        Assert.False(holding.IsHeld(), $"Who holds the lock by {holding.Token} was refused, as another one came before with a greater token.");

    private Task Rest(int milliseconds) => coordination.Time.Delay(TimeSpan.FromMilliseconds(1 + chance.Next(milliseconds)), CancellationToken.None);
}
