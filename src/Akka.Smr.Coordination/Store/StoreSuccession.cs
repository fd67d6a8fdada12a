using Akka.Event;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Continues the store after a recovery or a restore. The earlier group may have issued revisions and sessions that this state lacks, and
/// clients may still hold them.
/// </summary>
internal static class StoreSuccession
{
    /// <summary>
    /// The id of a session that expired at the last fork. Its time to live is the longest for which a known session may hold a lock. All
    /// versions store and report such a session, and no command's result depends on it.
    /// </summary>
    public const long ForkSession = SessionCommands.GeneratedIdBit;

    // Holds the spans that were cached at the fork. No command has the log index 0 or 1, so the store generates neither id.
    private const long CacheSession = SessionCommands.GeneratedIdBit + 1;

    private static readonly TimeSpan ForkRetention = SessionOptions.MaxTimeToLive + SessionOptions.MaxLockDelay;

    public static StoreState Continue(StoreState state, Succession succession, ILoggingAdapter log)
    {
        // The only timer ends sessions, which has no effect outside the group.
        succession.SuspendsScheduledWork = false;
        return Continue(state, NextRevision(state, succession.UtcMicroseconds, succession.Revision, log), succession.ClusterTimeTicks);
    }

    /// <summary>Returns the state at a later revision, without history, and with all sessions expired at the given cluster time.</summary>
    public static StoreState Continue(StoreState state, long revision, long now)
    {
        // A holder that was cut off may have renewed its session until just now, so its keys stay for another time to live.
        var sessions = state.Sessions.All.Where(session => session.IsAliveAt(now))
            .Aggregate(state.Sessions, (all, session) => all.Set(session.RenewedAt(now) with { ExpiresAt = now }));

        // Any session may have acquired a lock since, whatever keys it has.
        var heldFor = sessions.All.Where(session => session.Id != ForkSession)
            .Select(session => (session.EndsAt - now) / TimeSpan.TicksPerMillisecond).Append(0).Max();
        sessions = sessions.Set(Reserved(ForkSession, heldFor) with { EndsAt = now + ForkRetention.Ticks });

        // Only a live session delays writes, and no client renews this one.
        var cached = state.Caches.All.Where(span => state.Sessions.IsAlive(span.Session, now)).ToList();
        if (cached.Count > 0)
            sessions = sessions.Set(Reserved(CacheSession, cached.Max(span => sessions.Find(span.Session)!.TimeToLiveMs)).RenewedAt(now));

        // Every earlier revision is compacted, so each watch ends and its client must read the keys again.
        return state with
        {
            Revision = revision,
            Compacted = revision,
            History = History.From(revision + 1),
            Tail = CompactedTail.Empty,
            Staged = StagedParts.Empty,
            Sessions = sessions,
            Caches = cached.Aggregate(CacheTable.Empty, static (all, span) => all.Add(CacheSession, span.Bounds)),
        };

        StoreSession Reserved(long id, long timeToLiveMs) =>
            new(id, timeToLiveMs, LockDelayMs: 0, ExpiresAt: now, EndsAt: now, state.Sessions.Find(id)?.Keys ?? StoreSession.NoKeys);
    }

    /// <summary>
    /// A store issues far fewer than a million revisions a second, so it never overtakes the clock. The time therefore exceeds every
    /// revision of every earlier group, including those that were restored from the same backup.
    /// </summary>
    public static long NextRevision(StoreState state, long utcMicroseconds, long minimum, ILoggingAdapter log)
    {
        // The operator's revision is a minimum, so that a setting that was left over from an earlier restore repeats nothing.
        var revision = Math.Max(minimum, utcMicroseconds);
        if (revision <= state.Revision)
        {
            throw new InvalidOperationException(
                $"The coordination store cannot continue at revision {revision}, because it has already reached {state.Revision}. The "
                + "clock is behind, or an earlier revision was set ahead of it. Correct the clock, or give a revision above all that "
                + "were issued: in restore-revision, or in RecoveryOptions.Revision or PromotionOptions.Revision.");
        }

        if (revision > utcMicroseconds)
        {
            log.Warning(
                "The coordination store continues at revision {0}, which is ahead of the clock ({1}). Until the clock passes it, every "
                + "restore, recovery and promotion needs a higher restore-revision, RecoveryOptions.Revision or PromotionOptions.Revision, "
                + "also for an older backup. Otherwise fencing tokens repeat or decrease.",
                revision, utcMicroseconds);
        }

        return revision;
    }
}
