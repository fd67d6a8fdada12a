using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// Tombstones of the imported aggregates that have ended. A migration queries them so that it does not import these ids again.
/// </summary>
/// <remarks>
/// Only queries read them, and they are not part of the digest. Commands therefore have the same results as in version 1.0.0, which keeps
/// no tombstones and ignores them in snapshots and handovers.
/// </remarks>
internal sealed class EndedImports
{
    private readonly Dictionary<int, Dictionary<string, long>> _slices = [];

    /// <summary>
    /// The place of new tombstones once the shard is on disk. Earlier ones stay in memory, because replicas may differ in them, and rows
    /// must be equal. <see cref="Count"/> and <see cref="View"/> cover only those in memory.
    /// </summary>
    public IEndedImportRows? Rows { get; set; }

    public int Count => _slices.Values.Sum(static slice => slice.Count);

    /// <summary>Returns the number of the last imported event; zero if there is no tombstone.</summary>
    public long Find(string id) =>
        _slices.GetValueOrDefault(Slices.Of(id))?.GetValueOrDefault(id) is > 0 and var sequence ? sequence : Rows?.FindEndedImport(id) ?? 0;

    public void Add(EndedImport ended)
    {
        if (Rows is null)
        {
            Restore(ended);
            return;
        }

        _slices.GetValueOrDefault(Slices.Of(ended.Id))?.Remove(ended.Id);
        Rows.AddEndedImport(ended);
    }

    /// <summary>Adds a tombstone from a snapshot, to memory.</summary>
    public void Restore(EndedImport ended)
    {
        var slice = CollectionsMarshal.GetValueRefOrAddDefault(_slices, Slices.Of(ended.Id), out _) ??= new(StringComparer.Ordinal);
        slice[ended.Id] = ended.Sequence;
    }

    public void Drop(int slice) => _slices.Remove(slice);

    public void Clear() => _slices.Clear();

    /// <summary>Copies the tombstones of some slices, or of all.</summary>
    public EndedImport[] View(IEnumerable<int>? slices = null) =>
    [
        .. (slices ?? _slices.Keys).Where(_slices.ContainsKey)
            .SelectMany(slice => _slices[slice])
            .Select(static pair => new EndedImport(pair.Key, pair.Value)),
    ];
}

/// <summary>The tombstones of a shard on disk.</summary>
internal interface IEndedImportRows
{
    long FindEndedImport(string id);

    void AddEndedImport(EndedImport ended);
}

/// <summary>The id of an imported aggregate that has ended, and the number of its last imported event.</summary>
internal readonly record struct EndedImport(string Id, long Sequence);
