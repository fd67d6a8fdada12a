using System.Buffers.Binary;
using Akka.Smr.Topics.Batches;
using CsCheck;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Batches;

public sealed class RecordBatchTests
{
    private static readonly Gen<byte[]?> Field = ParserCheck.Bytes.Null();

    private static readonly Gen<BatchRecord[]> Records = Gen
        .Select(ParserCheck.Natural, Field, Field, Gen.Select(ParserCheck.Text, Field, (a, b) => new BatchHeader(a, b)).Array[0, 2])
        .Array[1, 5].Select(all => all.Select((one, i) => new BatchRecord(i, one.Item1, one.Item2, one.Item3, one.Item4)).ToArray());

    private static readonly Gen<byte[]> Valid =
        Gen.Select(Records, Gen.Enum<BatchCodec>(), static (records, codec) => BatchWriter.Write(records, codec: codec));

    private static readonly BatchRecord[] Two = [new(0, 9, [1], [2], []), new(1, 5, null, [3], [])];

    [Fact]
    public void Written_records_are_valid_and_read_back_at_their_base_offset() =>
        ParserCheck.ForAll(Gen.Select(Records, Gen.Enum<BatchCodec>(), ParserCheck.Natural), static drawn =>
        {
            var (records, codec, offset) = drawn;
            var bytes = BatchWriter.Write(records, new BatchProducer(4, 5, 6), codec);
            RecordBatch.SetBaseOffset(bytes, offset);
            var batch = RecordBatch.Validate(bytes, out var hasNullKey);

            Assert.Equal(records.Select(record => Text(record with { Offset = record.Offset + offset })), batch.Records().Select(Text));
            Assert.Equal((new BatchProducer(4, 5, 6), records.Any(static record => record.Key is null)), (batch.Producer, hasNullKey));
            Assert.True(codec != BatchCodec.None || bytes.Length <= RecordBatch.HeaderBytes + records.Sum(one => BatchWriter.MaxSize(one)));
        });

    [Fact]
    public void Damaged_batch_is_refused_in_bounded_memory() =>
        ParserCheck.ToleratesDamage<InvalidBatchException>(Valid, static bytes => RecordBatch.Validate(bytes, out _));

    [Fact]
    public void Damaged_batch_with_a_correct_checksum_is_refused_or_readable() => ParserCheck.ToleratesDamage<InvalidBatchException>(
        Valid,
        static bytes =>
        {
            RecordBatch.Validate(bytes.Length < RecordBatch.HeaderBytes ? bytes : Seal(bytes), out _, maxDecompressedBytes: 4096);
            Assert.Null(Record.Exception(() => new RecordBatch(bytes).Records()));
        },
        weight: 3);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Codec_stops_exactly_at_the_limit_and_refuses_truncated_data(int codec)
    {
        BatchRecord[] large = [new(0, 0, null, new byte[200_000], [])];
        var (size, bytes) = (BatchWriter.Write(large).Length - RecordBatch.HeaderBytes, BatchWriter.Write(large, codec: (BatchCodec)codec));

        Assert.Equal(1, RecordBatch.Validate(bytes, out _, size).Count);
        Assert.Equal(BatchFault.TooLarge, FaultOf(bytes, size - 1));
        Assert.All(Enumerable.Range(1, 9), cut => Assert.Equal(BatchFault.InvalidRecord, FaultOf(Seal(bytes[..^cut]))));
    }

    [Theory]
    [InlineData(RecordBatch.VersionAt, 1, 43)]
    [InlineData(RecordBatch.AttributesAt + 1, 5, 76)]
    [InlineData(RecordBatch.AttributesAt + 1, 0x10, 87)]
    [InlineData(RecordBatch.AttributesAt + 1, 0x20, 87)]
    [InlineData(RecordBatch.LastOffsetDeltaAt + 3, 2, 87)]
    [InlineData(RecordBatch.ProducerIdAt, 0, 87)]
    [InlineData(RecordBatch.HeaderBytes + 3, 2, 87)]
    public void Invalid_field_gets_the_error_code_of_Kafka(int position, byte value, int error)
    {
        var bytes = BatchWriter.Write(Two);
        bytes[position] = value;
        Assert.Equal(error, (int)FaultOf(Seal(bytes)));
    }

    [Fact]
    public void Wrong_greatest_timestamp_is_corrected_only_if_the_checksum_matches()
    {
        var bytes = BatchWriter.Write(Two);
        bytes.AsSpan(RecordBatch.MaxTimestampAt, sizeof(long)).Fill(0xff);
        Assert.Equal(BatchFault.Corrupt, FaultOf(bytes));
        Assert.Equal(BatchWriter.Write(Two), RecordBatch.Validate(Seal(bytes), out _).Bytes.ToArray());
    }

    [Fact]
    public void Snappy_blocks_in_the_frame_of_the_Java_client_are_read()
    {
        var plain = BatchWriter.Write(Two);
        var blocks = plain[RecordBatch.HeaderBytes..].Chunk(7).Select(static part => BatchCompression.Compress(BatchCodec.Snappy, part))
            .SelectMany(static block => (byte[])[0, 0, 0, (byte)block.Length, .. block]);
        byte[] bytes = [.. plain[..RecordBatch.HeaderBytes], 0x82, .. "SNAPPY\0"u8, 0, 0, 0, 1, 0, 0, 0, 1, .. blocks];
        bytes[RecordBatch.AttributesAt + 1] = (byte)BatchCodec.Snappy;
        Assert.Equal(Two.Select(Text), RecordBatch.Validate(Seal(bytes), out _).Records().Select(Text));
    }

    private static string Text(BatchRecord record) => System.Text.Json.JsonSerializer.Serialize(record);

    private static BatchFault FaultOf(byte[] bytes, int limit = RecordBatch.MaxDecompressedBytes) =>
        Assert.Throws<InvalidBatchException>(() => { RecordBatch.Validate(bytes, out _, limit); }).Fault;

    private static byte[] Seal(byte[] bytes)
    {
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(RecordBatch.LengthAt), bytes.Length - RecordBatch.LeaderEpochAt);
        RecordBatch.SetChecksum(bytes);
        return bytes;
    }
}
