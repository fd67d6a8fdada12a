using System.Text;

namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// Which slice an aggregate belongs to. What is stored lies where this says, so it is the same for ever, on every machine, whatever a shard's
/// number or a user's extractor may become.
/// </summary>
internal static class Slices
{
    /// <summary>How many there are. A shard holds whole ones.</summary>
    public const int Count = 1024;

    private const int MostBytesOnStack = 256;

    /// <summary>The shard that a slice begins in, in a region that is founded with so many.</summary>
    public static int FirstShardOf(int slice, int shards) => 1 + (slice * shards / Count);

    /// <summary>The slice of an id, from 0 to 1023, by its bytes in UTF-8.</summary>
    public static int Of(string id)
    {
        var size = Encoding.UTF8.GetMaxByteCount(id.Length);
        var bytes = size <= MostBytesOnStack ? stackalloc byte[MostBytesOnStack] : new byte[size];
        return Of(bytes[..Encoding.UTF8.GetBytes(id, bytes)]);
    }

    /// <inheritdoc cref="Of(string)" />
    public static int Of(ReadOnlySpan<byte> bytes)
    {
        // FNV-1a in 64 bits, and the end of MurmurHash3, which lets every byte count in the low bits.
        var hash = 14695981039346656037UL;
        foreach (var b in bytes)
            hash = (hash ^ b) * 1099511628211UL;
        hash = (hash ^ (hash >> 33)) * 0xFF51AFD7ED558CCDUL;
        hash = (hash ^ (hash >> 33)) * 0xC4CEB9FE1A85EC53UL;
        return (int)((hash ^ (hash >> 33)) % Count);
    }
}
