using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.StateMachines.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The keys of a shard that keeps its aggregates in memory: rows in the order of their positions, and an index by id.</summary>
internal sealed class MemoryKeyRows : IKeyRows
{
    private const int Kinds = (int)KeyRowKind.Numbers + 1;

    // The rows of each slice and kind. No section is empty.
    private readonly Dictionary<int, PackedRows> _sections = [];

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    // Most shards never get a key.
    private KeyIndex Index => field ??= new KeyIndex(expected: 0);

    public KeyRow? Find(int slice, KeyRowKind kind, UInt128 id)
    {
        if (Index.Find(IndexKeyOf(slice, kind, id)) is not { } expiries)
            return null;

        // The index may also return the expiries of other ids.
        foreach (var expiry in expiries)
        {
            var position = new KeyRow(slice, kind, expiry, id, []);
            if (Scan(position, limit: 1) is [var row] && row.CompareTo(position) == 0)
                return row;
        }

        return null;
    }

    public void Put(KeyRow row, bool isNew)
    {
        if (Find(row.Slice, row.Kind, row.Id) is { } replaced)
            Remove(replaced);
        var section = CollectionsMarshal.GetValueRefOrAddDefault(_sections, NumberOf(row.Slice, row.Kind), out _) ??= new PackedRows();
        section.Add(row);
        Index.Add(IndexKeyOf(row.Slice, row.Kind, row.Id), row.ExpiresAt);
        Count++;
        Bytes += row.Bytes.Length;
    }

    public void Remove(KeyRow row)
    {
        var section = _sections[NumberOf(row.Slice, row.Kind)];
        Forget(row, section.Remove(row));
        if (section.Pages.Count == 0)
            _sections.Remove(NumberOf(row.Slice, row.Kind));
    }

    public List<KeyRow> Scan(KeyRow from, int limit)
    {
        List<KeyRow> found = [];
        for (var kind = from.Kind; (int)kind < Kinds && found.Count < limit; kind++)
            _sections.GetValueOrDefault(NumberOf(from.Slice, kind))?.Scan(from, limit, found);
        return found;
    }

    public void Drop(int slice)
    {
        for (var kind = KeyRowKind.Key; (int)kind < Kinds; kind++)
        {
            if (!_sections.Remove(NumberOf(slice, kind), out var section))
                continue;
            foreach (var row in section.Pages.SelectMany(static page => new KeyPart(page).ToRows()))
                Forget(row, row.Bytes.Length);
        }
    }

    /// <summary>Returns all rows in order, without copying them. Later changes do not affect the result.</summary>
    public IEnumerable<KeyPart> View() => _sections.OrderBy(static pair => pair.Key).SelectMany(static pair => pair.Value.Pages)
        .ToList().Select(static page => new KeyPart(page));

    private static int NumberOf(int slice, KeyRowKind kind) => (slice * Kinds) + (int)kind;

    // All slices have the id of a summary, and may have that of a session.
    private static UInt128 IndexKeyOf(int slice, KeyRowKind kind, UInt128 id) => id ^ new UInt128((ulong)slice, (ulong)kind);

    private void Forget(KeyRow row, int bytes)
    {
        Index.Remove(IndexKeyOf(row.Slice, row.Kind, row.Id), row.ExpiresAt);
        Count--;
        Bytes -= bytes;
    }
}
