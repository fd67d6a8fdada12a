using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Serialization;
using CsCheck;
using Google.Protobuf;
using Xunit;
using Message = Akka.Smr.Raft.Messages.Message;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the guarantees of the plugin's serializer.</summary>
[Trait("Category", "Slow")]
public sealed class SmrSerializerTests : ActorSystemTest
{
    private readonly SmrSerializer _serializer;

    public SmrSerializerTests() => _serializer = new SmrSerializer((ExtendedActorSystem)Sys);

    [Fact]
    public void Every_message_round_trips()
    {
        foreach (var message in Samples.All)
        {
            var bytes = _serializer.ToBinary(message);
            var read = _serializer.FromBinary(bytes, _serializer.Manifest(message));
            Assert.Equal(message.GetType(), read.GetType());
            Assert.Equal(Structure.Of(message), Structure.Of(read));
            Assert.Equal(bytes, _serializer.ToBinary(read));
        }
    }

    [Fact]
    [Hazard("57b")]
    public void Every_message_type_has_a_sample()
    {
        var types = typeof(ISmrMessage).Assembly.GetTypes().Where(
            t => t.IsAssignableTo(typeof(ISmrMessage)) && t is { IsAbstract: false, IsInterface: false });

        // A compressed message is read as the message that it carries. CompressedMessageTests covers it.
        Assert.Equal([typeof(CompressedMessage)], types.Except(Samples.All.Select(message => message.GetType())));

        var bodies = typeof(Message).Assembly.GetTypes().Where(t => t.IsAssignableTo(typeof(Message)) && !t.IsAbstract);
        Assert.Empty(bodies.Except(Samples.Bodies.Select(body => body.GetType())));
    }

    [Fact]
    public void Serialized_bytes_match_the_protobuf_schema()
    {
        foreach (var message in Samples.All)
        {
            var bytes = _serializer.ToBinary(message);
            var generated = Schema.Parse(message, bytes);
            Assert.Equal(Convert.ToHexString(bytes), Convert.ToHexString(generated.ToByteArray()));
        }
    }

    [Fact]
    [Hazard(58)]
    public void Unknown_manifest_is_named_in_the_error()
    {
        var failure = Assert.Throws<SerializationException>(() => _serializer.FromBinary([], "X9"));
        Assert.Contains("'X9'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard("57b")]
    public void Unsupported_object_throws_SerializationException()
    {
        Assert.Throws<SerializationException>(() => _serializer.ToBinary("a text"));
        Assert.Throws<SerializationException>(() => _serializer.Manifest("a text"));
        Assert.Throws<SerializationException>(() => _serializer.ToBinary(new CommandBatch(null!)));
    }

    [Fact]
    [Hazard(60)]
    public void Unknown_fields_of_a_newer_version_are_skipped()
    {
        // One field of every wire type, with unused field numbers.
        byte[] newer = [0xF8, 0x3F, 0x96, 0x01, 0xF9, 0x3F, 1, 2, 3, 4, 5, 6, 7, 8, 0xFA, 0x3F, 3, 9, 9, 9, 0xFD, 0x3F, 1, 2, 3, 4];
        foreach (var message in Samples.All.Where(message => message is not ChecksummedPayload))
        {
            byte[] bytes = [.. _serializer.ToBinary(message), .. newer];
            Assert.Equal(Structure.Of(message), Structure.Of(_serializer.FromBinary(bytes, _serializer.Manifest(message))));
        }
    }

    [Fact]
    [Hazard(58)]
    public void Corrupt_bytes_throw_only_SerializationException_and_allocate_in_proportion_to_their_size()
    {
        var damaged =
            from message in Gen.OneOf([.. Samples.All])
            from bytes in ByteDamage.Of(_serializer.ToBinary(message))
            select (Bytes: bytes, Manifest: _serializer.Manifest(message));
        ParserCheck.ForAll(damaged, input => ReadCorrupt(input.Bytes, input.Manifest), weight: 20);
        foreach (var message in Samples.All)
        {
            var bytes = _serializer.ToBinary(message);
            for (var length = 0; length < bytes.Length; length++)
                ReadCorrupt(bytes[..length], _serializer.Manifest(message));
        }
    }

    [Fact]
    [Hazard(58)]
    public void Declared_length_beyond_the_input_causes_no_large_allocation()
    {
        // Field 1 (a request of a batch) with a declared length of two gigabytes.
        byte[] bytes = [0x0A, 0xFF, 0xFF, 0xFF, 0xFF, 0x07];
        Assert.Throws<SerializationException>(() => _serializer.FromBinary(bytes, "C1"));
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<SerializationException>(() => _serializer.FromBinary(bytes, "C1"));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    [Fact]
    [Hazard(58)]
    public void Numbers_out_of_range_are_refused()
    {
        // A term of -1, an undefined reply kind, and an entry kind that exceeds a byte.
        Refuses("E1", [0x20, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01, 0xA2, 0x01, 0x00]);
        Refuses("R1", [0x0A, 0x02, 0x10, 0x10]);
        Refuses("C1", [0x0A, 0x03, 0x10, 0x80, 0x02]);
        Refuses("E1", []);
    }

    [Theory]
    [InlineData("FW1", "0801")] // A number in place of a name.
    [InlineData("FT1", "12020801")] // The same, inside a group.
    [InlineData("FW1", "0A01FF")] // A name that is not valid UTF-8.
    [InlineData("AC1", "088180808010")] // A step that is valid only if truncated to 32 bits.
    [Hazard(58)]
    public void Input_that_a_lenient_parser_would_misread_is_refused(string manifest, string bytes) =>
        Refuses(manifest, Convert.FromHexString(bytes));

    [Theory]
    [InlineData("C1", "0A07080110051A0101A0380B")]
    [InlineData("R1", "0A0B080118AC0220053202010212017820904E")]
    [InlineData(
        "E1",
        "0A140A1000112233445566778899AABBCCDDEEFF100312120907000000000000001100112233445566771A120907000000000000001100" +
        "11223344556677200542420801120508AC02100518AC0222340100052D0100000000000005000000000000000A00000000000000140000" +
        "0000000000145DC842815FB81B050000006669727374")]
    [InlineData(
        "J1",
        "0A7F0A140A1000112233445566778899AABBCCDDEEFF100312120907000000000000001100112233445566771804200C28053212090700" +
        "00000000000011001122334455667740AD024A340100052D0100000000000005000000000000000A000000000000001400000000000000" +
        "145DC842815FB81B0500000066697273745002117B58B63C66DEE952")]
    [Hazard(60)]
    public void Golden_bytes_are_unchanged(string manifest, string golden) => Assert.Equal(golden, Golden(manifest));

    private string Golden(string manifest)
    {
        object message = manifest switch
        {
            "C1" => Samples.SmallCommands,
            "R1" => Samples.SmallReplies,
            "J1" => Samples.SmallRecord,
            _ => Samples.SmallEnvelope,
        };
        return Convert.ToHexString(_serializer.ToBinary(message));
    }

    private void Refuses(string manifest, byte[] bytes) =>
        Assert.Throws<SerializationException>(() => _serializer.FromBinary(bytes, manifest));

    /// <summary>Corrupt bytes that are accepted yield a message with new values, which must round-trip like any other.</summary>
    private void ReadCorrupt(byte[] bytes, string manifest)
    {
        if (!ParserCheck.Read(bytes, input => ReadWhole(input, manifest), static failure => failure is SerializationException))
            return;

        // The first write normalizes it: for example, it drops trace context that belongs to no request.
        var message = _serializer.FromBinary(_serializer.ToBinary(_serializer.FromBinary(bytes, manifest)), manifest);
        Assert.Equal(Structure.Of(message), Structure.Of(_serializer.FromBinary(_serializer.ToBinary(message), manifest)));
    }

    private void ReadWhole(byte[] bytes, string manifest)
    {
        // Checksummed payloads are decoded later, by the journal.
        switch (_serializer.FromBinary(bytes, manifest))
        {
            case JournalRecord record:
                record.Read();
                break;
            case StorageIdentity identity:
                identity.Read();
                break;
            case HighWaterMark mark:
                mark.Read();
                break;
        }
    }
}
