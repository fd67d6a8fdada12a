using Akka.Event;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Continues the store after a recovery or a restore. The earlier group may have issued revisions and sessions that this state lacks, and
/// clients may still hold them.
/// </summary>
internal static class StoreSuccession
{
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

        // Every earlier revision is compacted, so each watch ends and its client must read the keys again.
        return state with
        {
            Revision = revision,
            Compacted = revision,
            History = History.From(revision + 1),
            Tail = CompactedTail.Empty,
            Sessions = sessions,
            Caches = CacheTable.Empty,
        };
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
                + "clock is behind, or an earlier revision was set ahead of it. Correct the clock, or set restore-revision or "
                + "RecoveryOptions.Revision above every revision that was issued.");
        }

        if (revision > utcMicroseconds)
        {
            log.Warning(
                "The coordination store continues at revision {0}, which is ahead of the clock ({1}). Until the clock passes it, every "
                + "recovery and restore needs a higher restore-revision or RecoveryOptions.Revision, also for an older backup. "
                + "Otherwise fencing tokens repeat or decrease.",
                revision, utcMicroseconds);
        }

        return revision;
    }
}
