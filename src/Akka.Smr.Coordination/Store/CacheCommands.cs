using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>Sessions take spans of keys into their clients' caches, and return them. Each command returns the next state, and the answer or a <see cref="StoreError"/>.</summary>
internal static class CacheCommands
{
    /// <summary>So long the writer has to write, once all have returned what he has recalled, before it is given out anew.</summary>
    private const long RecallTicks = 5 * TimeSpan.TicksPerSecond;

    /// <summary>Reads a span for a client that will keep it: from now on nobody changes it before it is returned.</summary>
    public static (StoreState Next, object Reply) Take(StoreState state, TakeCache request, in CommandContext now)
    {
        if (!state.Sessions.IsAlive(request.Session, now.Ticks))
            return (state, StoreError.OfMissingSession(request.Session));
        if (request.Span is null || request.Span.Key.IsEmpty)
            return (state, StoreError.OfEmptyKey);
        var bounds = KeyBounds.Of(request.Span);
        if (state.Caches.IsRecalled(bounds, now.Ticks))
            return (state, new StoreError(StoreError.Recalled, "Somebody is about to write there."));
        if (!state.Caches.HasRoomFor(request.Session, bounds))
            return (state, new StoreError(StoreError.TooMany, "No more spans can be cached."));

        var read = new RangeRequest { Key = request.Span.Key, RangeEnd = request.Span.RangeEnd };
        var budget = RequestBudget.ForCommand(state);
        var reply = budget.Settle(RangeReader.Read(state, state.Keys, read, now.Header(state.Revision), budget));
        return (reply is StoreError ? state : state with { Caches = state.Caches.Take(request.Session, bounds) }, reply);
    }

    /// <summary>Somebody wants to write. The answer says who must return something first.</summary>
    public static (StoreState Next, object Reply) Recall(StoreState state, RecallCache request, in CommandContext now)
    {
        var caches = state.Caches.At(now.Ticks);
        foreach (var span in request.Spans)
        {
            if (caches.IsFullOfRecalls)
                return (state, new StoreError(StoreError.TooMany, "No more spans can be recalled."));
            var bounds = KeyBounds.Of(span);
            foreach (var own in caches.Of(request.Session))
                caches = own.Intersects(bounds) ? caches.Return(request.Session, own) : caches;
            caches = caches.Recall(bounds, now.Ticks + RecallTicks);
        }

        var next = state with { Caches = caches };
        return (next, Holders(next, request.Spans, now));
    }

    /// <summary>A client has forgotten what it had.</summary>
    public static (StoreState Next, object Reply) Return(StoreState state, ReturnCache request, in CommandContext now)
    {
        var caches = request.Spans.Count == 0
            ? state.Caches.ReturnAll(request.Session)
            : request.Spans.Aggregate(state.Caches, (caches, span) => caches.Return(request.Session, KeyBounds.Of(span)));
        var next = state with { Caches = caches };
        return (next, Holders(next, request.Spans, now));
    }

    /// <summary>Recalls those of these keys that somebody has cached.</summary>
    public static CacheTable Recall(StoreState state, IEnumerable<ByteString> keys, in CommandContext now)
    {
        var caches = state.Caches.At(now.Ticks);
        foreach (var key in keys)
        {
            if (!caches.IsFullOfRecalls && caches.HoldersOf(key).Any())
                caches = caches.Recall(KeyBounds.One(key), now.Ticks + RecallTicks);
        }

        return caches;
    }

    /// <summary>Answers who has cached something there.</summary>
    public static CacheHolders List(StoreState state, GetCacheHolders request, in CommandContext now) => Holders(state, request.Spans, now);

    /// <summary>What a session is to return.</summary>
    public static IEnumerable<KeySpan> RecalledFrom(StoreState state, long session, CommandContext now) =>
        state.Caches.Of(session).Where(cached => state.Caches.IsRecalled(cached, now.Ticks)).Select(cached => cached.ToMessage());

    /// <summary>Why these changes can't be; null if they can.</summary>
    public static StoreError? Check(StoreState state, IReadOnlyList<Protos.Event> changes, in CommandContext now)
    {
        foreach (var change in changes)
        {
            foreach (var holder in state.Caches.HoldersOf(change.Kv.Key))
            {
                if (state.Sessions.IsAlive(holder, now.Ticks))
                    return new StoreError(StoreError.Cached, $"Session {holder} has a key cached that this would change: recall it.");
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
