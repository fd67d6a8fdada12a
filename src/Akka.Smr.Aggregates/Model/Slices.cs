using System.Text;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// Maps aggregate ids to slices. Stored data depends on this mapping, so it must never change and must be the same on every machine,
/// regardless of the shard count or the user's extractor.
/// </summary>
internal static class Slices
{
    /// <summary>The number of slices. A shard holds whole slices.</summary>
    public const int Count = 1024;

    /// <summary>The number of buckets, which divide the slices further. Each has one chain of its ended aggregates.</summary>
    public const int Buckets = 64 * Count;

    private const int MaxBytesOnStack = 256;

    /// <summary>Returns the initial shard of a slice, given the region's initial shard count.</summary>
    public static int InitialShardOf(int slice, int shards) => 1 + (slice * shards / Count);

    /// <summary>Returns the slice of an id, from 0 to 1023, by hashing its UTF-8 bytes.</summary>
    public static int Of(string id) => (int)(HashOf(id) % Count);

    /// <inheritdoc cref="Of(string)" />
    public static int Of(ReadOnlySpan<byte> bytes) => (int)(HashOf(bytes) % Count);

    /// <summary>Returns the bucket of an id. A bucket's number modulo <see cref="Count"/> is its slice.</summary>
    public static int BucketOf(string id) => (int)(HashOf(id) % Buckets);

    private static ulong HashOf(string id)
    {
        var size = Encoding.UTF8.GetMaxByteCount(id.Length);
        var bytes = size <= MaxBytesOnStack ? stackalloc byte[MaxBytesOnStack] : new byte[size];
        return HashOf(bytes[..Encoding.UTF8.GetBytes(id, bytes)]);
    }

    private static ulong HashOf(ReadOnlySpan<byte> bytes)
    {
        // The MurmurHash3 finalizer lets every byte affect the low bits.
        var hash = Fnv.Hash64(bytes);
        hash = (hash ^ (hash >> 33)) * 0xFF51AFD7ED558CCDUL;
        hash = (hash ^ (hash >> 33)) * 0xC4CEB9FE1A85EC53UL;
        return hash ^ (hash >> 33);
    }
}
