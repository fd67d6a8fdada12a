using System.Collections.Immutable;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>
/// The spans that each session's client has cached, and the spans that are recalled for pending writes. Immutable. It does not know whether
/// a session is alive.
/// </summary>
internal sealed record CacheTable
{
    /// <summary>The maximum number of distinct cached multi-key spans. Every write is checked against each of them.</summary>
    private const int MaxRanges = 1024;

    /// <summary>The maximum number of spans that one session may cache.</summary>
    private const int MaxSpansPerSession = 65_536;

    /// <summary>The maximum number of concurrent recalls.</summary>
    private const int MaxRecalls = 1024;

    private static readonly Comparer<ByteString> Order = Comparer<ByteString>.Create(KeyBounds.Compare);
    private static readonly Comparer<KeyBounds> BoundsOrder = Comparer<KeyBounds>.Create(KeyBounds.Compare);
    private static readonly ImmutableSortedSet<KeyBounds> NoSpans = ImmutableSortedSet.Create<KeyBounds>(BoundsOrder);

    private ImmutableSortedDictionary<ByteString, ImmutableSortedSet<long>> _keys =
        ImmutableSortedDictionary.Create<ByteString, ImmutableSortedSet<long>>(Order);
    private ImmutableSortedDictionary<KeyBounds, ImmutableSortedSet<long>> _ranges =
        ImmutableSortedDictionary.Create<KeyBounds, ImmutableSortedSet<long>>(BoundsOrder);
    private ImmutableSortedDictionary<long, ImmutableSortedSet<KeyBounds>> _bySession =
        ImmutableSortedDictionary<long, ImmutableSortedSet<KeyBounds>>.Empty;

    private CacheTable()
    {
    }

    /// <summary>The empty table.</summary>
    public static CacheTable Empty { get; } = new();

    /// <summary>The recalled spans, and when each recall expires, in ticks of the group's clock.</summary>
    public ImmutableList<(KeyBounds Bounds, long Until)> Recalls { get; private init; } = [];

    /// <summary>True if nothing is cached or recalled.</summary>
    public bool IsEmpty => _bySession.IsEmpty && Recalls.IsEmpty;

    /// <summary>True if no more spans can be recalled.</summary>
    public bool IsFullOfRecalls => Recalls.Count >= MaxRecalls;

    /// <summary>All cached spans, ordered by session and span.</summary>
    public IEnumerable<(long Session, KeyBounds Bounds)> All =>
        _bySession.SelectMany(session => session.Value.Select(bounds => (session.Key, bounds)));

    /// <summary>Returns the spans that a session has cached.</summary>
    public ImmutableSortedSet<KeyBounds> Of(long session) => _bySession.GetValueOrDefault(session) ?? NoSpans;

    /// <summary>Returns the sessions that have cached a key, alone or as part of a range.</summary>
    public IEnumerable<long> HoldersOf(ByteString key) =>
        (_keys.GetValueOrDefault(key) ?? []).Concat(_ranges.Where(range => range.Key.Contains(key)).SelectMany(range => range.Value));

    /// <summary>Returns the sessions that have cached any key in a span.</summary>
    public IEnumerable<long> HoldersIn(KeyBounds bounds) =>
        bounds.IsOne
            ? HoldersOf(bounds.From)
            : _bySession.Where(session => session.Value.Any(cached => cached.Intersects(bounds))).Select(session => session.Key);

    /// <summary>Returns true if any key in a span is recalled.</summary>
    public bool IsRecalled(KeyBounds bounds, long ticks) =>
        Recalls.Exists(recall => recall.Until > ticks && recall.Bounds.Intersects(bounds));

    /// <summary>Returns true if a session can cache another span.</summary>
    public bool HasRoomFor(long session, KeyBounds bounds) =>
        Of(session).Count < MaxSpansPerSession && (bounds.IsOne || _ranges.Count < MaxRanges || _ranges.ContainsKey(bounds));

    /// <summary>Adds a span to a session.</summary>
    public CacheTable Add(long session, KeyBounds bounds)
    {
        var next = this with { };
        next._bySession = _bySession.SetItem(session, Of(session).Add(bounds));
        if (bounds.IsOne)
            next._keys = _keys.SetItem(bounds.From, (_keys.GetValueOrDefault(bounds.From) ?? []).Add(session));
        else
            next._ranges = _ranges.SetItem(bounds, (_ranges.GetValueOrDefault(bounds) ?? []).Add(session));
        return next;
    }

    /// <summary>Removes a span from a session. Does nothing if the session does not have it.</summary>
    public CacheTable Return(long session, KeyBounds bounds)
    {
        var rest = Of(session);
        if (!rest.Contains(bounds))
            return this;
        rest = rest.Remove(bounds);
        var next = this with { };
        next._bySession = rest.IsEmpty ? _bySession.Remove(session) : _bySession.SetItem(session, rest);
        if (bounds.IsOne)
            next._keys = Without(_keys, bounds.From, session);
        else
            next._ranges = Without(_ranges, bounds, session);
        return next;
    }

    /// <summary>Removes all spans of a session.</summary>
    public CacheTable ReturnAll(long session) => Of(session).Aggregate(this, (caches, bounds) => caches.Return(session, bounds));

    /// <summary>Recalls a span until the given time.</summary>
    public CacheTable Recall(KeyBounds bounds, long until) =>
        this with { Recalls = Recalls.RemoveAll(recall => recall.Bounds == bounds).Add((bounds, until)) };

    /// <summary>Removes the expired recalls.</summary>
    public CacheTable WithoutExpiredRecalls(long ticks) =>
        Recalls.IsEmpty ? this : this with { Recalls = Recalls.RemoveAll(recall => recall.Until <= ticks) };

    /// <summary>Removes the recalls that cover keys that have now been written.</summary>
    public CacheTable Written(IReadOnlyList<Protos.Event> changes) =>
        Recalls.IsEmpty
            ? this
            : this with { Recalls = Recalls.RemoveAll(recall => changes.Any(change => recall.Bounds.Contains(change.Kv.Key))) };

    private static ImmutableSortedDictionary<T, ImmutableSortedSet<long>> Without<T>(
        ImmutableSortedDictionary<T, ImmutableSortedSet<long>> holders, T what, long session)
        where T : notnull
    {
        var rest = holders[what].Remove(session);
        return rest.IsEmpty ? holders.Remove(what) : holders.SetItem(what, rest);
    }
}
