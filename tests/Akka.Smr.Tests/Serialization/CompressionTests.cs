using System.IO.Compression;
using Akka.Smr.Protocol.Serialization;
using CsCheck;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

public sealed class CompressionTests
{
    private const int MaxLength = 64 * 1024;

    private static readonly byte[] Plain = [.. Enumerable.Range(0, 5000).Select(static i => (byte)(i % 61))];

    // Repeated parts, so that most inputs are compressible.
    private static readonly Gen<byte[]> Inputs =
        from part in Gen.Byte.Array[0, 60]
        from repeats in Gen.Int[1, 40]
        from tail in Gen.Byte.Array[0, 100]
        select Enumerable.Repeat(part, repeats).SelectMany(static bytes => bytes).Concat(tail).ToArray();

    [Theory]
    [InlineData(Compression.Fast)]
    [InlineData(Compression.Dense)]
    public void Compressed_bytes_round_trip_and_save_an_eighth(int quality)
    {
        var shrunk = 0;
        ParserCheck.ForAll(Inputs, plain =>
        {
            if (!Compression.TryCompress(plain, out var compressed, quality))
                return;
            shrunk++;
            Assert.InRange(compressed.Length, 1, plain.Length - (plain.Length / 8));
            Assert.Equal(plain, Compression.Decompress(compressed, plain.Length, maxLength: plain.Length));
        });
        Assert.NotEqual(0, shrunk);
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(0, 32, false)]
    [InlineData(60_000, 0, false)]
    [InlineData(60_000, 4_000, false)]
    [InlineData(60_000, 20_000, true)]
    public void Compression_is_refused_if_it_saves_too_little(int randomBytes, int zeros, bool expected)
    {
        var plain = new byte[randomBytes + zeros];
        new Random(1).NextBytes(plain.AsSpan(0, randomBytes));

        Assert.Equal(expected, Compression.TryCompress(plain, out _));
    }

    [Theory]
    [InlineData(0, "must be at least 1")]
    [InlineData(4999, "expands to more than its declared length of 4999")]
    [InlineData(5001, "expands to 5000 bytes, and its declared length is 5001")]
    [InlineData(MaxLength, "expands to 5000 bytes")]
    [InlineData(MaxLength + 1, "at most 65536")]
    [InlineData(int.MaxValue, "at most 65536")]
    [InlineData(-1, "declared length is -1")]
    public void False_length_is_reported_as_corruption_within_bounded_memory(int declared, string expected) =>
        Assert.Contains(expected, Refusal(Compressed(), declared), StringComparison.Ordinal);

    [Fact]
    public void Truncated_input_and_trailing_bytes_are_reported_as_corruption()
    {
        var compressed = Compressed();
        for (var length = 0; length < compressed.Length; length++)
            Refusal(compressed[..length], Plain.Length);

        Assert.Contains("1 bytes follow its end", Refusal([.. compressed, 0], Plain.Length), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(MaxLength)]
    [InlineData(256 << 20)]
    public void Decompression_bomb_is_reported_as_corruption_within_bounded_memory(int declared)
    {
        using var bomb = new MemoryStream();
        using (var stream = new BrotliStream(bomb, new BrotliCompressionOptions { Quality = 1 }, leaveOpen: true))
        {
            var zeros = new byte[4 << 20];
            for (var i = 0; i < 64; i++)
                stream.Write(zeros);
        }

        Refusal(bomb.ToArray(), declared);
    }

    [Fact]
    public void Damaged_input_is_either_read_or_reported_as_corruption() => ParserCheck.ToleratesDamage<CorruptBytesException>(
        Gen.Const(Compressed()), static bytes => Compression.Decompress(bytes, Plain.Length, MaxLength));

    private static byte[] Compressed()
    {
        Assert.True(Compression.TryCompress(Plain, out var compressed));
        return compressed;
    }

    /// <summary>Returns the error message, and checks that the call allocated no more than the maximum and an exception.</summary>
    private static string Refusal(byte[] compressed, int declared)
    {
        // The first call also pays for static initializers.
        Assert.Throws<CorruptBytesException>(() => Compression.Decompress(compressed, declared, MaxLength));
        var before = GC.GetAllocatedBytesForCurrentThread();
        var failure = Assert.Throws<CorruptBytesException>(() => Compression.Decompress(compressed, declared, MaxLength));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MaxLength + (16 * 1024));
        return failure.Message;
    }
}
