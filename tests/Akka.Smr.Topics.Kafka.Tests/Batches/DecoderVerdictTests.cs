using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Topics.Batches;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Batches;

/// <summary>
/// Compaction decompresses stored batches on every replica, so each release must give the same verdict on any processor. The verdicts on
/// Zstandard were recorded with the decoder of 2.0.0. Another decoder, or another version of it, must pass these tests.
/// </summary>
public sealed class DecoderVerdictTests
{
    private const int Limit = 4096;

    private const string CorruptHuffmanStream =
        "28B52FFD601D000D050016D12410C0251DAD354208D97B6FB9B9AAAA4E0F1F001F001F00476C27670A9FEE20BE8E3447FF51AB952BC96548"
        + "D6FD6E1A5E8690183C600184CE260F9F4643F51A9A65CD10C6BF38E5D681448DEBC6EA78419DD68CE30D5488A68E7D8E38D2F6814520687F"
        + "340D6D43449321B0F168AEFE0F76879C04475EB4A4A89A5EDBDC028B1069E1ABAF41665CC6DAB84199AC2F82690D940A030401D86C286488"
        + "869952";

    [Theory]
    [InlineData("no frame", "", "", 1)]
    [InlineData("empty frame", "28B52FFD 2000 010000", "", 1)]
    [InlineData("frame with its size", "28B52FFD 2001 090000 41", "A", 1)]
    [InlineData("frame without its size", "28B52FFD 0000 090000 41", "A", 1)]
    [InlineData("two frames", "28B52FFD 2001 090000 41 28B52FFD 0000 090000 42", "AB", 1)]
    [InlineData("skippable frames", "502A4D18 01000000 FF 28B52FFD 2001 090000 41 5F2A4D18 00000000", "A", 1)]
    [InlineData("only a skippable frame", "502A4D18 00000000", "", 1)]
    [InlineData("unused bit", "28B52FFD 3001 090000 41", "A", 1)]
    [InlineData("window of 2 GiB", "28B52FFD 00A8 090000 41", "A", 1)]
    [InlineData("dictionary 0", "28B52FFD 010000 090000 41", "A", 1)]
    [InlineData("correct checksum", "28B52FFD 2400 010000 99E9D851", "", 1)]
    [InlineData("content at the limit", "28B52FFD 0038 038000 41", "A", 4096)]
    [InlineData("block as large as its window", "28B52FFD 4000 0003 032000 41", "A", 1024)]
    public void Zstandard_is_accepted(string kind, string frames, string content, int repetitions)
    {
        var actual = Encoding.ASCII.GetString(Decompress(BatchCodec.Zstd, frames));
        Assert.Equal((kind, string.Concat(Enumerable.Repeat(content, repetitions))), (kind, actual));
    }

    [Theory]
    [InlineData("truncated skippable frame", "28B52FFD 2001 090000 41 502A4D18 02000000 FF", false)]
    [InlineData("truncated block", "28B52FFD 0000 110000 41", false)]
    [InlineData("no last block", "28B52FFD 0000 080000 41", false)]
    [InlineData("trailing byte", "28B52FFD 2001 090000 41 00", false)]
    [InlineData("reserved bit", "28B52FFD 2801 090000 41", false)]
    [InlineData("window of 4 GiB", "28B52FFD 00B0 090000 41", false)]
    [InlineData("dictionary 1", "28B52FFD 010001 090000 41", false)]
    [InlineData("wrong checksum", "28B52FFD 2400 010000 99E9D850", false)]
    [InlineData("format of version 0.7", "27B52FFD 0000 400001 41 C00000", false)]
    [InlineData("declared size too large", "28B52FFD 2002 090000 41", false)]
    [InlineData("declared size too small", "28B52FFD 8000 00000000 090000 41", true)]
    [InlineData("declared size of 4 GiB", "28B52FFD C000 0000000001000000 090000 41", false)]
    [InlineData("content above the limit", "28B52FFD 0038 0B8000 41", true)]
    [InlineData("block larger than its window", "28B52FFD 4000 0103 0B2000 41", false)]
    public void Zstandard_is_refused(string kind, string frames, bool isTooLarge)
    {
        var refusal = Assert.Throws<InvalidBatchException>(() => Decompress(BatchCodec.Zstd, frames));
        Assert.Equal((kind, isTooLarge ? BatchFault.TooLarge : BatchFault.InvalidRecord), (kind, refusal.Fault));
    }

    /// <summary>The native library of Zstandard refuses this frame on an x64 processor without BMI2, and accepts it with BMI2.</summary>
    [Fact]
    public void Zstandard_with_a_corrupt_Huffman_stream_has_the_same_content_on_any_processor()
    {
        var hash = Convert.ToHexString(SHA256.HashData(Decompress(BatchCodec.Zstd, CorruptHuffmanStream)));
        Assert.StartsWith("0AD3BE4F8CEC77BB", hash, StringComparison.Ordinal);
    }

    /// <summary>Such a match would copy whatever the decoder's buffer has held before.</summary>
    [Fact]
    public void Lz4_match_at_the_offset_zero_is_refused()
    {
        Assert.Equal(new byte[639], Decompress(BatchCodec.Lz4, FrameWith(offset: "0100")));
        Assert.Throws<InvalidBatchException>(() => Decompress(BatchCodec.Lz4, FrameWith(offset: "0000")));

        static string FrameWith(string offset) => $"04224D18 4040C0 0D000000 1F00 {offset} FFFF68 500000000000 00000000";
    }

    private static byte[] Decompress(BatchCodec codec, string hex)
    {
        using var buffer = new BoundedBuffer(Limit);
        return BatchCompression.Decompress(codec, Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)), buffer).ToArray();
    }
}
