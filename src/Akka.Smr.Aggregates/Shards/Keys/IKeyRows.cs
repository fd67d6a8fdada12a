using Akka.Smr.Aggregates.Protocol.Keys;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The rows of a shard's keys, indexed by id and by position. A slice has at most one row with a kind and id.</summary>
internal interface IKeyRows
{
    KeyRow? Find(int slice, KeyRowKind kind, UInt128 id);

    /// <summary>Adds a row, or replaces the slice's row with its kind and id.</summary>
    /// <param name="row">The row.</param>
    /// <param name="isNew">True if there is certainly no such row, which saves a read.</param>
    void Put(KeyRow row, bool isNew);

    void Remove(KeyRow row);

    /// <summary>Returns the first rows of a slice at or after a position. Large rows may make the list shorter, but never empty.</summary>
    List<KeyRow> Scan(KeyRow from, int limit);

    void Drop(int slice);
}
