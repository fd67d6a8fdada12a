using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The commands by which sessions acquire key spans for their clients' caches and return them. Each returns the next state, and the reply
/// or a <see cref="StoreError"/>.
/// </summary>
internal static class CacheCommands
{
    /// <summary>The duration of a recall. It gives the writer time to write before the span can be cached again.</summary>
    private const long RecallTicks = 5 * TimeSpan.TicksPerSecond;

    /// <summary>Reads a span for a client that will cache it. The span cannot be changed until it is returned.</summary>
    public static (StoreState Next, object Reply) Acquire(StoreState state, TakeCache request, in CommandContext now)
    {
        if (!state.Sessions.IsAlive(request.Session, now.Ticks))
            return (state, StoreError.OfMissingSession(request.Session));
        if (request.Span is null || request.Span.Key.IsEmpty)
            return (state, StoreError.OfEmptyKey);
        var bounds = KeyBounds.Of(request.Span);
        if (state.Caches.IsRecalled(bounds, now.Ticks))
            return (state, new StoreError(StoreError.Recalled, "The range cannot be cached: a write to it is pending."));
        if (!state.Caches.HasRoomFor(request.Session, bounds))
            return (state, new StoreError(StoreError.TooMany, "The limit on the number of cached ranges has been reached."));

        var read = new RangeRequest { Key = request.Span.Key, RangeEnd = request.Span.RangeEnd };
        var budget = RequestBudget.ForCommand(state);
        var reply = budget.Settle(RangeReader.Read(state, state.Keys, read, now.Header(state.Revision), budget));
        return (reply is StoreError ? state : state with { Caches = state.Caches.Add(request.Session, bounds) }, reply);
    }

    /// <summary>Recalls spans for a pending write. The reply lists the sessions that must return a span first.</summary>
    public static (StoreState Next, object Reply) Recall(StoreState state, RecallCache request, in CommandContext now)
    {
        var caches = state.Caches.WithoutExpiredRecalls(now.Ticks);
        foreach (var span in request.Spans)
        {
            if (caches.IsFullOfRecalls)
                return (state, new StoreError(StoreError.TooMany, "The limit on the number of recalled ranges has been reached."));
            var bounds = KeyBounds.Of(span);
            foreach (var own in caches.Of(request.Session))
                caches = own.Intersects(bounds) ? caches.Return(request.Session, own) : caches;
            caches = caches.Recall(bounds, now.Ticks + RecallTicks);
        }

        var next = state with { Caches = caches };
        return (next, Holders(next, request.Spans, now));
    }

    /// <summary>Returns spans that a client has evicted from its cache.</summary>
    public static (StoreState Next, object Reply) Return(StoreState state, ReturnCache request, in CommandContext now)
    {
        var caches = request.Spans.Count == 0
            ? state.Caches.ReturnAll(request.Session)
            : request.Spans.Aggregate(state.Caches, (caches, span) => caches.Return(request.Session, KeyBounds.Of(span)));
        var next = state with { Caches = caches };
        return (next, Holders(next, request.Spans, now));
    }

    /// <summary>Recalls those of the given keys that are cached.</summary>
    public static CacheTable Recall(StoreState state, IEnumerable<ByteString> keys, in CommandContext now)
    {
        var caches = state.Caches.WithoutExpiredRecalls(now.Ticks);
        foreach (var key in keys)
        {
            if (!caches.IsFullOfRecalls && caches.HoldersOf(key).Any())
                caches = caches.Recall(KeyBounds.One(key), now.Ticks + RecallTicks);
        }

        return caches;
    }

    /// <summary>Lists the sessions that have cached keys in the given spans.</summary>
    public static CacheHolders List(StoreState state, GetCacheHolders request, in CommandContext now) => Holders(state, request.Spans, now);

    /// <summary>Lists the spans that a session must return.</summary>
    public static IEnumerable<KeySpan> RecalledFrom(StoreState state, long session, CommandContext now) =>
        state.Caches.Of(session).Where(cached => state.Caches.IsRecalled(cached, now.Ticks)).Select(cached => cached.ToMessage());

    /// <summary>Returns an error if a live session has cached a key that would change; otherwise null.</summary>
    public static StoreError? Check(StoreState state, IReadOnlyList<Protos.Event> changes, in CommandContext now)
    {
        foreach (var change in changes)
        {
            foreach (var holder in state.Caches.HoldersOf(change.Kv.Key))
            {
                if (state.Sessions.IsAlive(holder, now.Ticks))
                    return new StoreError(
                        StoreError.Cached, $"Session {holder} has cached a key that this request would change. Recall the key first.");
            }
        }

        return null;
    }

    private static CacheHolders Holders(StoreState state, IEnumerable<KeySpan> spans, in CommandContext now)
    {
        var holders = new SortedSet<long>();
        foreach (var span in spans)
            holders.UnionWith(state.Caches.HoldersIn(KeyBounds.Of(span)));
        var answer = new CacheHolders { Header = now.Header(state.Revision) };
        foreach (var holder in holders)
        {
            if (state.Sessions.IsAlive(holder, now.Ticks))
                answer.Sessions.Add(holder);
        }

        return answer;
    }
}
