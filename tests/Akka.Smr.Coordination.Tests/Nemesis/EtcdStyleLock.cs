using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// A lock implemented as in etcd's clients: each contender creates a key with its own session, and the oldest key holds the lock.
/// </summary>
internal sealed class EtcdStyleLock(Coordination coordination, string name, SessionOptions options)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Acquires the lock. Returns null if the session ended while waiting.</summary>
    public async Task<AcquiredLock?> Acquire()
    {
        var session = await coordination.OpenSession(options);
        try
        {
            var joined = await coordination.Keys.Transact([], [KeyOperation.Put($"{name}/{session.Id:x}", "", session)]);
            while (session.IsAlive)
            {
                var queue = await coordination.Keys.List(KeyRange.Prefix($"{name}/"));
                if (queue.Entries.MinBy(entry => entry.CreateRevision)?.CreateRevision == joined.Revision)
                    return new AcquiredLock(joined.Revision, () => session.IsAlive, session.DisposeAsync);
                await coordination.Time.Delay(PollInterval, CancellationToken.None);
            }
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }

        await session.DisposeAsync();
        return null;
    }
}
