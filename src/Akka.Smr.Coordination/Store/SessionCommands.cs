using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The commands that open, keep alive and end sessions. Each returns the next state, and the reply or a <see cref="StoreError"/>.
/// </summary>
internal static class SessionCommands
{
    /// <summary>The minimum time to live. Smaller values are raised to it.</summary>
    private const long MinTimeToLiveMs = 1000;

    /// <summary>The maximum time to live, the same as in etcd.</summary>
    private const long MaxTimeToLiveMs = 9_000_000_000_000;

    /// <summary>The bit that is set in generated ids. Ids that callers choose rarely have it.</summary>
    public const long GeneratedIdBit = 1L << 62;

    /// <summary>The delay before retrying to end a session whose keys are cached by other sessions.</summary>
    private const long EndRetryTicks = 200 * TimeSpan.TicksPerMillisecond;

    /// <summary>The maximum number of sessions that one command ends, so that other commands can run in between.</summary>
    private const int MaxEndedPerCommand = 256;

    /// <summary>Opens a session.</summary>
    public static (StoreState Next, object Reply) Open(StoreState state, OpenSession request, in CommandContext now)
    {
        if (request.TimeToLiveMs > MaxTimeToLiveMs || request.LockDelayMs > MaxTimeToLiveMs)
            return (state, new StoreError(
                StoreError.TimeToLiveTooLarge, $"The time to live and the lock delay must not exceed {MaxTimeToLiveMs} ms."));

        // The log index is unique, even across a restore, so a generated id is never reused.
        var id = request.Id != 0 ? request.Id : GeneratedIdBit + now.Index;
        if (state.Sessions.Find(id) is not null)
            return (state, new StoreError(StoreError.SessionExists, $"Session {id} already exists."));
        var (timeToLive, lockDelay) = (Math.Max(request.TimeToLiveMs, MinTimeToLiveMs), Math.Max(request.LockDelayMs, 0));
        var session = new StoreSession(id, timeToLive, lockDelay, ExpiresAt: 0, EndsAt: 0, StoreSession.NoKeys).RenewedAt(now.Ticks);
        return (state with { Sessions = state.Sessions.Set(session) }, CreateReply(state, [session], now));
    }

    /// <summary>Renews sessions. The reply lists those that are alive.</summary>
    public static (StoreState Next, object Reply) KeepAlive(StoreState state, KeepAlive request, in CommandContext now)
    {
        var sessions = state.Sessions;
        var renewed = new List<StoreSession>();
        foreach (var id in request.Ids)
        {
            if (sessions.Find(id) is not { } session || !session.IsAliveAt(now.Ticks))
                continue;
            if (!LeaseGrace.Covers(request.Principal, session, now.Ticks) && !AccessRules.MayRenew(state, request.Principal, session))
                continue;
            session = session.RenewedAt(now.Ticks);
            sessions = sessions.Set(session);
            renewed.Add(session);
        }

        return (state with { Sessions = sessions }, CreateReply(state, renewed, now));
    }

    /// <summary>
    /// Ends a session immediately, even an expired one whose keys are waiting for the lock delay. If other sessions have cached some of its
    /// keys, the session is marked as expired and included in the reply, and its keys are deleted as soon as possible.
    /// </summary>
    public static (StoreState Next, object Reply) Close(StoreState state, CloseSession request, in CommandContext now)
    {
        if (state.Sessions.Find(request.Id) is not { } session)
            return (state, StoreError.OfMissingSession(request.Id));
        var next = End(state, session, now);
        return (next, CreateReply(next, next.Sessions.Find(session.Id) is { } waiting ? [waiting] : [], now));
    }

    /// <summary>Ends the sessions that are due, each in its own revision. Any that exceed the batch limit remain due.</summary>
    public static StoreState EndDue(StoreState state, in CommandContext now)
    {
        if (state.IsImporting)
            return state;
        for (var ended = 0; ended < MaxEndedPerCommand && state.Sessions.Next is { } session && session.EndsAt <= now.Ticks; ended++)
            state = End(state, session, now);
        return state;
    }

    /// <summary>Lists sessions.</summary>
    public static Protos.Sessions List(StoreState state, GetSessions request, in CommandContext now)
    {
        var sessions = request.Ids.Count == 0 ? state.Sessions.All : request.Ids.Select(state.Sessions.Find).OfType<StoreSession>();
        var page = new Protos.Sessions { Header = now.Header(state.Revision) };
        var remainingBytes = request.MaxBytes > 0 ? request.MaxBytes : long.MaxValue;
        foreach (var session in sessions.Where(session => !request.HasAfterId || session.Id > request.AfterId))
        {
            var described = Describe(session, now);
            remainingBytes -= 1 + CodedOutputStream.ComputeMessageSize(described);
            page.More = remainingBytes < 0 && page.Sessions_.Count > 0;
            if (page.More)
                return page;
            page.Sessions_.Add(described);
            if (!request.WithKeys)
                continue;
            foreach (var key in session.Keys.SkipWhile(key => KeyBounds.Compare(key, request.AfterKey) <= 0))
            {
                remainingBytes -= 1 + CodedOutputStream.ComputeBytesSize(key);
                page.More = remainingBytes < 0 && described.Keys.Count > 0;
                if (page.More)
                    return page;
                described.Keys.Add(key);
            }
        }

        return page;
    }

    private static StoreState End(StoreState state, StoreSession session, in CommandContext now)
    {
        state = state with { Caches = state.Caches.ReturnAll(session.Id) };
        var batch = new WriteBatch(state);
        batch.End(session);
        var (next, reply) = batch.Finish(session, now);
        if (reply is not StoreError)
            return next;

        // No writer will recall these keys, so the session recalls them itself and retries shortly.
        var waiting = session with { ExpiresAt = Math.Min(session.ExpiresAt, now.Ticks), EndsAt = now.Ticks + EndRetryTicks };
        return state with { Sessions = state.Sessions.Set(waiting), Caches = CacheCommands.Recall(state, session.Keys, now) };
    }

    private static Protos.Sessions CreateReply(StoreState state, IEnumerable<StoreSession> sessions, in CommandContext now)
    {
        var answer = new Protos.Sessions { Header = now.Header(state.Revision) };
        foreach (var session in sessions)
            answer.Sessions_.Add(Describe(session, now));
        return answer;
    }

    private static SessionState Describe(StoreSession session, in CommandContext now)
    {
        var left = session.ExpiresAt - now.Ticks;
        return new SessionState
        {
            Id = session.Id,
            TimeToLiveMs = session.TimeToLiveMs,
            LockDelayMs = session.LockDelayMs,
            LeftMs = left <= 0 ? left / TimeSpan.TicksPerMillisecond : Math.Max(1, left / TimeSpan.TicksPerMillisecond),
        };
    }
}
