using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards.Erasures;

/// <summary>
/// The erasures of a shard that no purge has completed. A purge cannot rely on their events, which a retention may trim. The list describes
/// the shard's feed, so no slice takes it along.
/// </summary>
internal sealed class ErasureList
{
    public const int MaxCount = 100_000;

    private const int ItemsPerPart = 100;
    private const int PageBytes = 24 * 1024;
    private const int BytesPerItem = 100;
    private const int BytesPerFeed = 50;

    // JSON may escape any character.
    private const int BytesPerCharacter = 6;
    private const int CharactersPerPiece = PageBytes / BytesPerCharacter;

    private static readonly Comparer<ListedErasure> ByOffset =
        Comparer<ListedErasure>.Create(static (one, other) => one.After.CompareTo(other.After));

    private ImmutableList<ListedErasure> _items = [];

    public int Count => _items.Count;

    /// <summary>
    /// The last event that may be an erasure which is neither listed nor purged; null until the first change at
    /// <see cref="Feature.Erasure"/>, because any event may be one.
    /// </summary>
    public long? UnlistedUpTo { get; set; }

    /// <summary>The list as snapshot parts, which later commands do not change.</summary>
    public IEnumerable<UnpurgedErasures> Parts => UnlistedUpTo is { } unlisted
        ? _items.Chunk(ItemsPerPart).DefaultIfEmpty([]).Select(items => new UnpurgedErasures(items, unlisted))
        : [];

    public void Add(ListedErasure erasure) => _items = _items.Add(erasure);

    /// <summary>Returns true if an id's erasure was repeated after a stamp. It takes time for each later erasure.</summary>
    public bool HasRepeated(string id, long after)
    {
        for (var i = _items.Count - 1; i >= 0 && _items[i] is var erasure && erasure.Stamp > after; i--)
        {
            if (erasure.IsRepeated && erasure.Id == id)
                return true;
        }

        return false;
    }

    public void Restore(UnpurgedErasures part)
    {
        _items = _items.AddRange(part.Items);
        UnlistedUpTo = part.UnlistedUpTo;
    }

    public void Clear()
    {
        _items = [];
        UnlistedUpTo = null;
    }

    public bool Forget(ForgetErasures command, long lastEvent)
    {
        _items = _items.RemoveRange(0, CountBefore(command.Before));
        if (command.Scanned >= (UnlistedUpTo ?? lastEvent))
            UnlistedUpTo = 0;
        return true;
    }

    public ErasurePage List(ListErasures query)
    {
        var first = CountBefore(query.From);
        if (query.IdFrom is { } from && first < _items.Count && _items[first] is { Id.Length: > CharactersPerPiece } large)
            return new ErasurePage([large with { Id = PieceOf(large.Id, from) }], first + 1 < _items.Count) { IdLength = large.Id.Length };
        var next = first;
        for (var bytes = 0; next < _items.Count && (bytes += SizeOf(_items[next])) is var total && (total <= PageBytes || next == first);)
            next++;
        return new ErasurePage(_items.GetRange(first, next - first), HasMore: next < _items.Count);
    }

    /// <summary>Never splits a surrogate pair, whose halves JSON cannot carry.</summary>
    private static string PieceOf(string id, int from)
    {
        var rest = id.AsSpan(Math.Min(from, id.Length));
        if (rest.Length <= CharactersPerPiece)
            return rest.ToString();
        return rest[..(char.IsLowSurrogate(rest[CharactersPerPiece]) ? CharactersPerPiece - 1 : CharactersPerPiece)].ToString();
    }

    private static int SizeOf(ListedErasure erasure) =>
        BytesPerItem + (BytesPerCharacter * erasure.Id.Length) + (BytesPerFeed * erasure.Follows.Count);

    private int CountBefore(long offset) =>
        _items.BinarySearch(new ListedErasure("", 0, offset, []), ByOffset) is var found && found < 0 ? ~found : found;
}
