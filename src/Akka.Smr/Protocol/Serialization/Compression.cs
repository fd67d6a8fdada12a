using System.Buffers;
using System.IO.Compression;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Compresses bytes for the wire with Brotli. The result has no length and no checksum: the message declares the length.</summary>
internal static class Compression
{
    /// <summary>The quality for distant nodes. Quality 4 takes twice the time, and saves only another 1% of the original size.</summary>
    public const int Dense = 2;

    /// <summary>The quality for bulk transfers, which must keep up with a local network.</summary>
    public const int Fast = 1;

    // 256 KiB, which covers a message in a frame of the default size.
    private const int WindowBits = 18;

    // A smaller saving does not cover the fields that declare the compression.
    private const int MinSavedBytes = 32;

    /// <summary>Compresses the bytes. Returns false if that saves less than an eighth of them.</summary>
    public static bool TryCompress(ReadOnlySpan<byte> plain, out byte[] compressed, int quality = Dense)
    {
        compressed = [];
        var limit = plain.Length - Math.Max(MinSavedBytes, plain.Length / 8);
        if (limit <= 0)
            return false;

        var buffer = ArrayPool<byte>.Shared.Rent(limit);
        var fits = BrotliEncoder.TryCompress(plain, buffer.AsSpan(0, limit), out var length, quality, WindowBits);
        if (fits)
            compressed = buffer.AsSpan(0, length).ToArray();
        ArrayPool<byte>.Shared.Return(buffer);
        return fits;
    }

    /// <summary>
    /// Decompresses untrusted bytes. It allocates at most <paramref name="maxLength"/> bytes, whatever the input expands to. The decoder
    /// also holds a native window during the call, which Brotli limits to 16 MiB.
    /// </summary>
    /// <exception cref="CorruptBytesException">The bytes are not exactly one stream of <paramref name="plainLength"/> bytes.</exception>
    public static byte[] Decompress(ReadOnlySpan<byte> compressed, int plainLength, int maxLength)
    {
        if (plainLength <= 0 || plainLength > maxLength)
            throw Corrupt($"its declared length is {plainLength} bytes, but must be at least 1 and at most {maxLength}");

        var plain = new byte[plainLength];
        using var decoder = default(BrotliDecoder);
        return decoder.Decompress(compressed, plain, out var read, out var written) switch
        {
            OperationStatus.DestinationTooSmall => throw Corrupt($"it expands to more than its declared length of {plainLength} bytes"),
            OperationStatus.NeedMoreData => throw Corrupt("it ends too early"),
            OperationStatus.InvalidData => throw Corrupt("it is not valid Brotli"),
            _ when written != plainLength => throw Corrupt($"it expands to {written} bytes, and its declared length is {plainLength}"),
            _ when read != compressed.Length => throw Corrupt($"{compressed.Length - read} bytes follow its end"),
            _ => plain,
        };
    }

    private static CorruptBytesException Corrupt(string what) => new($"The compressed data is corrupt: {what}.");
}
