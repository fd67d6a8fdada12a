using System.Buffers.Binary;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// The idempotency keys of a <see cref="TableStateMachine"/>. Each has a row with its record, and an empty row in the order of expiry. No
/// table's name starts with their first byte. They bypass the command's buffer, so that a failed command keeps its key. They need no
/// memory, but each key rewrites a page of the file, so <see cref="IndexedKeys"/> are preferred.
/// </summary>
internal sealed class TableKeys(TableRows rows, long count)
{
    private static readonly byte[] Records = [1, 0];
    private static readonly byte[] Expiries = [1, 1];

    public long Count { get; private set; } = count;

    public KeyRecord? Find(UInt128 key) => Count > 0 && rows.Find(RowOf(key)) is { } row ? KeyRecord.Decode(row.Value.Span) : null;

    public void Add(KeyRecord record)
    {
        var index = record.Outcome.At.Index.Value;
        rows.PutUnbuffered(RowOf(record.Key), record.Bytes, index);
        rows.PutUnbuffered([.. Expiries, .. record.ExpiryOrder], [], index);
        Count++;
    }

    public void Remove(KeyRecord record)
    {
        rows.RemoveUnbuffered(RowOf(record.Key));
        rows.RemoveUnbuffered([.. Expiries, .. record.ExpiryOrder]);
        Count--;
    }

    public void RemoveExpired(long now, int limit)
    {
        if (Count == 0)
            return;
        Span<byte> end = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(end, now + 1);
        if (rows.Scan(Expiries, [.. Expiries, .. end], limit) is not [.., var last] expired)
            return;
        foreach (var row in expired)
            rows.RemoveUnbuffered([.. Records, .. row.Key.AsSpan(^KeyText.HashBytes)]);
        rows.RemoveRangeUnbuffered(Expiries, KeyRange.After(last.Key));
        Count -= expired.Count;
    }

    private static byte[] RowOf(UInt128 key)
    {
        Span<byte> hash = stackalloc byte[KeyText.HashBytes];
        BinaryPrimitives.WriteUInt128BigEndian(hash, key);
        return [.. Records, .. hash];
    }
}
