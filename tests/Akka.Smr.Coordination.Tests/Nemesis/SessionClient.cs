using Akka.Smr.Coordination.Sessions;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// Opens sessions with one key each. The key must exist while its session is alive, and be gone after the session is closed.
/// </summary>
internal sealed class SessionClient(Coordination coordination, SessionOptions options, TestKit.SeededRandom random)
{
    public const string Prefix = "here/";

    public async Task Run(Func<bool> isOver)
    {
        while (!isOver())
        {
            await RandomDelay(1000);
            try
            {
                var session = await coordination.OpenSession(options);
                await CheckKeyLifetime(session, $"{Prefix}{session.Id:x}");
            }
            catch (Exception expected) when (expected is SmrRejectedException or SmrUnknownOutcomeException or StoreRefusedException)
            {
                // There is no leader, or the session has expired.
            }
        }
    }

    private async Task CheckKeyLifetime(Session session, string key)
    {
        try
        {
            await coordination.Keys.Put(key, "", session);
            for (var checks = random.Next(5); checks > 0; checks--)
            {
                await RandomDelay(1000);
                var isThere = await coordination.Keys.Get(key) is not null;
                Assert.True(isThere || !session.IsAlive, $"{key} has gone before its session.");
            }
        }
        finally
        {
            await session.DisposeAsync();
        }

        // After a long time without a leader the client abandons the close. The session then expires once the group's clock advances.
        var isKnown = coordination.Time.Now < session.EndsAt + session.TimeToLive;
        Assert.True(await coordination.Keys.Get(key) is null || !isKnown, $"{key} has outlived its session, which was closed.");
    }

    private Task RandomDelay(int milliseconds) =>
        coordination.Time.Delay(TimeSpan.FromMilliseconds(1 + random.Next(milliseconds)), CancellationToken.None);
}
