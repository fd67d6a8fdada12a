using System.Buffers.Binary;
using System.IO.Compression;
using K4os.Compression.LZ4.Streams;
using Snappier;
using ZstdSharp;

namespace Akka.Smr.Topics.Batches;

/// <summary>Runs the codecs of Kafka's format. No size that the input declares makes decompression exceed its buffer's limit.</summary>
internal static class BatchCompression
{
    private const int ChunkBytes = 16 << 10;

    // Java's client frames Snappy: these bytes, two version numbers, and blocks with their lengths. librdkafka sends one bare block.
    private const int SnappyFrameHeaderBytes = 16;

    private static ReadOnlySpan<byte> SnappyFrameMagic => [0x82, (byte)'S', (byte)'N', (byte)'A', (byte)'P', (byte)'P', (byte)'Y', 0];

    public static byte[] Compress(BatchCodec codec, ReadOnlySpan<byte> records)
    {
        if (codec == BatchCodec.Snappy)
            return Snappy.CompressToArray(records);
        var output = new MemoryStream();
        using (Stream encoder = codec switch
        {
            BatchCodec.Gzip => new GZipStream(output, CompressionLevel.Fastest),

            // Java's client cannot read blocks that refer to earlier blocks.
            BatchCodec.Lz4 => LZ4Stream.Encode(output, new LZ4EncoderSettings { ChainBlocks = false }),
            BatchCodec.Zstd => new CompressionStream(output),
            _ => throw Unsupported(codec),
        })
        {
            encoder.Write(records);
        }

        return output.ToArray();
    }

    /// <summary>Returns the records, which are valid until <paramref name="output"/> is disposed.</summary>
    public static ReadOnlySpan<byte> Decompress(BatchCodec codec, ReadOnlySpan<byte> input, BoundedBuffer output)
    {
        try
        {
            switch (codec)
            {
                case BatchCodec.None:
                    return input;
                case BatchCodec.Gzip:
                    Drain(new GZipStream(new MemoryStream(input.ToArray()), CompressionMode.Decompress), output);

                    // GZipStream accepts a truncated trailer, at which other consumers would fail forever.
                    if (BinaryPrimitives.ReadInt32LittleEndian(input[^sizeof(int)..]) != output.Written.Length)
                        throw new InvalidDataException("The trailer does not contain the size.");
                    break;
                case BatchCodec.Snappy:
                    ReadSnappy(input, output);
                    break;
                case BatchCodec.Lz4:
                    Drain(LZ4Stream.Decode(new MemoryStream(input.ToArray())), output);
                    break;
                case BatchCodec.Zstd:
                    ReadZstd(input, output);
                    break;
                default:
                    throw Unsupported(codec);
            }

            return output.Written;
        }
        catch (Exception e) when (e is not (InvalidBatchException or OutOfMemoryException))
        {
            // The libraries do not document what they throw for invalid input.
            throw new InvalidBatchException(BatchFault.InvalidRecord, $"The record batch is not valid {codec} data: {e.Message}", e);
        }
    }

    private static void Drain(Stream decoder, BoundedBuffer output)
    {
        using (decoder)
        {
            while (output.Remaining > 0 && decoder.Read(output.Reserve(Math.Min(ChunkBytes, output.Remaining))) is > 0 and var read)
                output.Advance(read);
            if (decoder.ReadByte() >= 0)
                throw output.TooLarge();
        }
    }

    private static void ReadSnappy(ReadOnlySpan<byte> input, BoundedBuffer output)
    {
        if (!input.StartsWith(SnappyFrameMagic))
        {
            ReadSnappyBlock(input, output);
            return;
        }

        for (input = input[SnappyFrameHeaderBytes..]; !input.IsEmpty;)
        {
            var block = input.Slice(sizeof(int), BinaryPrimitives.ReadInt32BigEndian(input));
            ReadSnappyBlock(block, output);
            input = input[(sizeof(int) + block.Length)..];
        }
    }

    private static void ReadSnappyBlock(ReadOnlySpan<byte> block, BoundedBuffer output) =>
        output.Advance(Snappy.Decompress(block, output.Reserve(Snappy.GetUncompressedLength(block))));

    // The streaming decoder would allocate the window that the frame asks for. This one needs only its output.
    private static void ReadZstd(ReadOnlySpan<byte> input, BoundedBuffer output)
    {
        using var decoder = new Decompressor();
        var space = output.Reserve((int)Math.Min(Decompressor.GetDecompressedSize(input), (ulong)output.Remaining));
        output.Advance(decoder.TryUnwrap(input, space, out var written) ? written : throw output.TooLarge());
    }

    private static InvalidBatchException Unsupported(BatchCodec codec) =>
        new(BatchFault.UnsupportedCodec, $"The record batch has the unknown codec {codec}. Use none, gzip, snappy, lz4 or zstd.");
}
