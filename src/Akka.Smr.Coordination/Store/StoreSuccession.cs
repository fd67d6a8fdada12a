using Akka.Event;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// Continues the store after a recovery or a restore. The earlier group may have issued revisions and sessions that this state lacks, and
/// clients may still hold them.
/// </summary>
internal static class StoreSuccession
{
    private const long FallbackJump = 1L << 32;

    /// <summary>Returns the state with a revision beyond all earlier ones, without history, and with all sessions expired.</summary>
    public static StoreState Continue(StoreState state, Succession succession, ILoggingAdapter log)
    {
        // The only timer ends sessions, which has no effect outside the group.
        succession.SuspendsScheduledWork = false;

        // A holder that was cut off may have renewed its session until just now, so its keys stay for another time to live.
        var now = succession.ClusterTimeTicks;
        var sessions = state.Sessions.All.Where(session => session.IsAliveAt(now))
            .Aggregate(state.Sessions, (all, session) => all.Set(session.RenewedAt(now) with { ExpiresAt = now }));

        // Every earlier revision is compacted, so each watch is told that it must read the keys again.
        var revision = NextRevision(state, succession, log);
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
    private static long NextRevision(StoreState state, Succession succession, ILoggingAdapter log)
    {
        if (succession.Revision > 0)
        {
            return succession.Revision > state.Revision
                ? succession.Revision
                : throw new InvalidOperationException(
                    $"The coordination store cannot continue at revision {succession.Revision}, because it has already reached "
                    + $"{state.Revision}. Set restore-revision or RecoveryOptions.Revision above every revision that was issued, or to 0.");
        }

        if (succession.UtcMicroseconds > state.Revision)
            return succession.UtcMicroseconds;
        log.Warning(
            "The coordination store's revision {0} is ahead of the clock, so it continues at {1}. Founding a group from the same state "
            + "again would repeat fencing tokens. In that case, set restore-revision or RecoveryOptions.Revision.",
            state.Revision, state.Revision + FallbackJump);
        return state.Revision + FallbackJump;
    }
}
