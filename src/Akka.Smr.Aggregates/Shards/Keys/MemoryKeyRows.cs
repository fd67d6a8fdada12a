using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The keys of a shard that keeps its aggregates in memory.</summary>
internal sealed class MemoryKeyRows : IKeyRows
{
    private const int Kinds = (int)KeyRowKind.Numbers + 1;

    // The rows of each slice and kind. No section is empty.
    private readonly Dictionary<int, Section> _sections = [];

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    public KeyRow? Find(int slice, KeyRowKind kind, UInt128 id) =>
        _sections.TryGetValue(NumberOf(slice, kind), out var section) && section.Expiries.TryGetValue(id, out var expiry)
            ? Scan(new KeyRow(slice, kind, expiry, id, []), limit: 1)[0]
            : null;

    public void Put(KeyRow row, bool isNew)
    {
        var section = CollectionsMarshal.GetValueRefOrAddDefault(_sections, NumberOf(row.Slice, row.Kind), out _) ??= new Section();
        ref var expiry = ref CollectionsMarshal.GetValueRefOrAddDefault(section.Expiries, row.Id, out var exists);
        if (exists)
            Account(section, -1, -section.Rows.Remove(new KeyRow(row.Slice, row.Kind, expiry, row.Id, [])));
        expiry = row.ExpiresAt;
        section.Rows.Add(row);
        Account(section, 1, row.Bytes.Length);
    }

    public void Remove(KeyRow row)
    {
        var section = _sections[NumberOf(row.Slice, row.Kind)];
        section.Expiries.Remove(row.Id);
        Account(section, -1, -section.Rows.Remove(row));
        if (section.Expiries.Count == 0)
            _sections.Remove(NumberOf(row.Slice, row.Kind));
    }

    public List<KeyRow> Scan(KeyRow from, int limit)
    {
        List<KeyRow> found = [];
        for (var kind = from.Kind; (int)kind < Kinds && found.Count < limit; kind++)
            _sections.GetValueOrDefault(NumberOf(from.Slice, kind))?.Rows.Scan(from, limit, found);
        return found;
    }

    public void Drop(int slice)
    {
        for (var kind = KeyRowKind.Key; (int)kind < Kinds; kind++)
        {
            if (_sections.Remove(NumberOf(slice, kind), out var section))
                Account(section, -section.Expiries.Count, -section.Bytes);
        }
    }

    /// <summary>Returns all rows in order, without copying them. Later changes do not affect the result.</summary>
    public IEnumerable<KeyPart> View() => _sections.OrderBy(static pair => pair.Key).SelectMany(static pair => pair.Value.Rows.Pages)
        .ToList().Select(static page => new KeyPart(page));

    private static int NumberOf(int slice, KeyRowKind kind) => (slice * Kinds) + (int)kind;

    private void Account(Section section, int rows, long bytes) =>
        (Count, Bytes, section.Bytes) = (Count + rows, Bytes + bytes, section.Bytes + bytes);

    private sealed class Section
    {
        public Dictionary<UInt128, long> Expiries { get; } = [];

        public PackedRows Rows { get; } = new();

        public long Bytes { get; set; }
    }
}
