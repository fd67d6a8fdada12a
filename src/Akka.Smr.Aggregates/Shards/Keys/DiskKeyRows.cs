using System.Buffers.Binary;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>The keys of a shard on disk. They are in segment 0 of the replica's table, which no slice's aggregates use.</summary>
/// <remarks>
/// Each <see cref="KeyRow"/> has two rows. After the segment, the byte 0 and the position lead to the body. The byte 1, the slice and the
/// id lead to the position.
/// </remarks>
internal sealed class DiskKeyRows(StateMachineApi shard) : IKeyRows
{
    private const int PrefixBytes = sizeof(uint) + 1;
    private const int BytesPerScan = 256 * 1024;

    // A test without a log has no index.
    private long Index => Math.Max(1, shard.Rows.Index);

    public KeyRow? Find(int slice, UInt128 id) => shard.Rows.Find(IdKey(slice, id)) is { Value: var position }
        ? new KeyRow([.. position.Span, .. shard.Rows.Find(BodyKey(position.Span))!.Value.Value.Span])
        : null;

    public void Put(KeyRow row, bool isNew)
    {
        var idKey = IdKey(row.Slice, row.Id);
        if (!isNew && shard.Rows.Find(idKey) is { Value: var position })
            shard.Rows.RemoveUnbuffered(BodyKey(position.Span));
        shard.Rows.PutUnbuffered(idKey, row.Position, Index);
        shard.Rows.PutUnbuffered(BodyKey(row.Position), row.Body.Span, Index);
    }

    public void Remove(KeyRow row)
    {
        shard.Rows.RemoveUnbuffered(IdKey(row.Slice, row.Id));
        shard.Rows.RemoveUnbuffered(BodyKey(row.Position));
    }

    public List<KeyRow> Scan(KeyRow from, int limit) => shard.Rows
        .Scan(BodyKey(from.Position), StartOf(from.Slice + 1), limit, maxBytes: BytesPerScan)
        .ConvertAll(static row => new KeyRow([.. row.Key.AsSpan(PrefixBytes), .. row.Value.Span]));

    public void Drop(int slice)
    {
        shard.Rows.RemoveRangeUnbuffered(StartOf(slice), StartOf(slice + 1));
        shard.Rows.RemoveRangeUnbuffered(IdKey(slice, 0), IdKey(slice + 1, 0));
    }

    private static byte[] StartOf(int slice) => BodyKey(KeyRow.StartOf(slice).Position);

    private static byte[] BodyKey(ReadOnlySpan<byte> position) => [0, 0, 0, 0, 0, .. position];

    private static byte[] IdKey(int slice, UInt128 id)
    {
        var key = new byte[PrefixBytes + sizeof(ushort) + RequestKey.IdBytes];
        key[PrefixBytes - 1] = 1;
        BinaryPrimitives.WriteUInt16BigEndian(key.AsSpan(PrefixBytes), (ushort)slice);
        BinaryPrimitives.WriteUInt128BigEndian(key.AsSpan(PrefixBytes + sizeof(ushort)), id);
        return key;
    }
}
