using System.Buffers.Binary;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>Says that a key whose id ends with these 32 bits may have a row with this expiry.</summary>
internal readonly record struct KeyHint(uint Tag, long ExpiresAt) : IComparable<KeyHint>
{
    public int CompareTo(KeyHint other) => Tag != other.Tag ? Tag.CompareTo(other.Tag) : ExpiresAt.CompareTo(other.ExpiresAt);
}

/// <summary>
/// The index by id of the keys on disk. A bucket has the sorted hints for a range of a slice's tags, and its name is the last tag of that
/// range. The hint of a removed key stays until its bucket is written again, so expiry causes no random writes.
/// </summary>
internal sealed class KeyBuckets(KeyTable table)
{
    // It determines the replicated state, so it must never change.
    private const int HintsPerBucket = 72;
    private const int HintBytes = sizeof(uint) + sizeof(long);

    /// <summary>Returns the expiries that a key with this tag may have, latest first.</summary>
    public IEnumerable<long> ExpiriesOf(int slice, uint tag)
    {
        var bucket = BucketOf(slice, tag).Hints;
        for (var at = bucket.Length - HintBytes; at >= 0; at -= HintBytes)
        {
            if (Read(bucket.Span[at..]) is var hint && hint.Tag == tag)
                yield return hint.ExpiresAt;
        }
    }

    /// <summary>Adds hints, and writes each of their buckets once.</summary>
    /// <param name="slice">The slice.</param>
    /// <param name="added">The hints, which this method sorts.</param>
    /// <param name="oldest">The earliest expiry of the slice's keys.</param>
    public void Add(int slice, List<KeyHint> added, long oldest)
    {
        added.Sort();
        List<KeyHint> hints = [];
        for (var next = 0; next < added.Count; hints.Clear())
        {
            var (last, stored) = BucketOf(slice, added[next].Tag);
            for (var rest = stored.Span; !rest.IsEmpty; rest = rest[HintBytes..])
            {
                if (Read(rest) is var hint && hint.ExpiresAt >= oldest)
                    hints.Add(hint);
            }

            for (; next < added.Count && added[next].Tag <= last; next++)
                hints.Add(added[next]);
            hints.Sort();
            Write(slice, last, hints);
        }
    }

    private static KeyHint Read(ReadOnlySpan<byte> from) =>
        new(BinaryPrimitives.ReadUInt32BigEndian(from), BinaryPrimitives.ReadInt64BigEndian(from[sizeof(uint)..]));

    private static byte[] NameOf(uint tag) => [(byte)(tag >> 24), (byte)(tag >> 16), (byte)(tag >> 8), (byte)tag];

    private (uint Last, ReadOnlyMemory<byte> Hints) BucketOf(int slice, uint tag) =>
        table.First(KeyArea.Buckets, slice, NameOf(tag)) is var (name, hints)
            ? (BinaryPrimitives.ReadUInt32BigEndian(name.Span), hints)
            : (uint.MaxValue, default);

    private void Write(int slice, uint last, List<KeyHint> hints)
    {
        // Equal tags must stay in one bucket.
        var middle = hints[hints.Count / 2].Tag;
        if (hints.Count > HintsPerBucket && hints.FindIndex(hint => hint.Tag > middle) is > 0 and var upper)
        {
            Write(slice, middle, hints[..upper]);
            Write(slice, last, hints[upper..]);
            return;
        }

        var bytes = new byte[hints.Count * HintBytes];
        for (var i = 0; i < hints.Count; i++)
        {
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(i * HintBytes), hints[i].Tag);
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan((i * HintBytes) + sizeof(uint)), hints[i].ExpiresAt);
        }

        table.Put(KeyTable.KeyOf(KeyArea.Buckets, slice, NameOf(last)), bytes);
    }
}
