using System.IO.Compression;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Serialization;
using CsCheck;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the wire format of compressed messages, and their settings.</summary>
public sealed class CompressedMessageTests : ActorSystemTest
{
    private const int FrameBytes = 40_000;

    private readonly SmrSerializer _serializer;

    public CompressedMessageTests()
        : base($"{FrameBudget.Key} = {FrameBytes}b") => _serializer = new SmrSerializer((ExtendedActorSystem)Sys);

    [Fact]
    public void Every_compressed_message_is_read_as_the_original()
    {
        foreach (var message in Samples.All.Where(message => _serializer.ToBinary(message).Length > 0))
            Assert.Equal(Structure.Of(message), Structure.Of(Read(Pack(message))));
    }

    [Fact]
    public void Serialized_bytes_match_the_protobuf_schema()
    {
        var packed = Pack(Samples.SmallEnvelope);
        var bytes = _serializer.ToBinary(packed);

        var parsed = Assert.IsType<Proto.CompressedMessage>(Schema.Parse(packed, bytes));

        Assert.Equal(("E1", (uint)packed.PlainLength), (parsed.Manifest, parsed.PlainLength));
        Assert.Equal(bytes, parsed.ToByteArray());
    }

    // Brotli's output may change with .NET, so these bytes are only read.
    [Fact]
    public void Golden_bytes_are_read() => Assert.Equal(
        new DescribeGroup(new string('a', 100)),
        _serializer.FromBinary(Convert.FromHexString("0A0344473110661A0D136500002415C2C802B340BA03"), "Z1"));

    [Fact]
    public void Message_may_expand_to_the_frame_size_and_no_further()
    {
        // The tag and the length take four bytes.
        Assert.IsType<DescribeGroup>(Read(Pack(new DescribeGroup(new string('a', FrameBytes - 4)))));

        var failure = Assert.Throws<CorruptBytesException>(() => Read(Pack(new DescribeGroup(new string('a', FrameBytes - 3)))));
        Assert.Contains(
            $"{FrameBytes + 1} bytes, but must be at least 1 and at most {FrameBytes}", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Length_beyond_32_bits_is_reported_as_corruption() =>
        Assert.Throws<CorruptBytesException>(() => Read(Pack(new DescribeGroup("a")) with { PlainLength = -1 }));

    [Fact]
    public void Compressed_message_inside_another_or_inside_a_batch_is_reported_as_corruption()
    {
        var inner = Pack(Samples.SmallEnvelope);
        var batch = new MessageBatch([new(new("smr-replica-a", 0), new("smr-proxy-a", 0), "Z1", _serializer.ToBinary(inner))]);

        Assert.Throws<CorruptBytesException>(() => Read(Pack(inner)));
        Assert.Throws<CorruptBytesException>(() => Read(Pack(batch)));
    }

    [Fact]
    public void Damaged_bytes_throw_only_SerializationException() => ParserCheck.ToleratesDamage<SerializationException>(
        Gen.OneOf([.. Samples.All]).Select(message => _serializer.ToBinary(Pack(message))), bytes => _serializer.FromBinary(bytes, "Z1"));

    [Theory]
    [InlineData("compression = lz4", "akka.smr.compression = \"lz4\" is not one of the allowed values, as in: auto, on, off")]
    [InlineData("compression-min-bytes = 63", "akka.smr.compression-min-bytes")]
    public void Invalid_setting_is_refused_with_its_key(string setting, string expected)
    {
        var failure = Assert.Throws<ConfigurationException>(
            () => SmrSettingsValidator.Check(SmrSettings.Create(ConfigurationFactory.ParseString($"akka.smr.{setting}"))));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    private CompressedMessage Pack(object message)
    {
        var plain = _serializer.ToBinary(message);
        var buffer = new byte[BrotliEncoder.GetMaxCompressedLength(plain.Length)];
        Assert.True(BrotliEncoder.TryCompress(plain, buffer, out var length, quality: 1, window: 18));
        return new CompressedMessage(_serializer.Manifest(message), plain.Length, buffer.AsMemory(0, length));
    }

    private object Read(CompressedMessage message) => _serializer.FromBinary(_serializer.ToBinary(message), "Z1");
}
