using System.Reflection;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Serialization;
using CsCheck;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Serialization;

/// <summary>Tests the serialization of the store's messages.</summary>
public sealed class StoreSerializerTests : IDisposable
{
    // Akka.Remote binds its own serializer to all protobuf messages.
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)ActorSystem.Create("bytes", ConfigurationFactory.ParseString("""
        akka.actor {
          serializers.proto = "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote"
          serialization-bindings."Google.Protobuf.IMessage, Google.Protobuf" = proto
          serialization-identifiers."Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote" = 2
        }
        """).WithFallback(CoordinationSettings.Reference));

    private readonly StoreSerializer _serializer;

    public StoreSerializerTests() => _serializer = new StoreSerializer(_system);

    public void Dispose() => _system.Terminate().Wait(TimeSpan.FromSeconds(60));

    [Fact]
    public void Every_message_is_bound_to_this_serializer_and_round_trips()
    {
        var types = typeof(IStoreMessage).Assembly.GetTypes().Where(type => type.IsClass && type.IsAssignableTo(typeof(IStoreMessage)));
        Assert.All(types, type =>
        {
            var message = Activator.CreateInstance(type)!;
            var found = Assert.IsType<StoreSerializer>(_system.Serialization.FindSerializerFor(message));
            Assert.Equal(4120, found.Identifier);
            Assert.Equal(message, found.FromBinary(found.ToBinary(message), found.Manifest(message)));
        });
    }

    /// <summary>
    /// Logs and snapshots contain these bytes. Changing an expected value here means that existing data becomes unreadable.
    /// </summary>
    [Fact]
    public void Stored_bytes_stay_readable()
    {
        var put = new PutRequest { Key = Utf8Bytes("k"), Value = Utf8Bytes("v"), Lease = 7 };
        Assert.Equal(("p", "0A016B1201761807"), (_serializer.Manifest(put), Convert.ToHexString(_serializer.ToBinary(put))));
        var part =
            new StorePart { Head = new StoreHead { Revision = 3 }, Keys = { new KeyValue { Key = Utf8Bytes("k"), ModRevision = 3 } } };
        Assert.Equal(("z", "0A0208032A050A016B1803"), (_serializer.Manifest(part), Convert.ToHexString(_serializer.ToBinary(part))));
    }

    [Fact]
    public void Unknown_fields_are_preserved()
    {
        // Unknown field 100 with the value 5.
        byte[] newer = [.. new PutRequest { Key = Utf8Bytes("k") }.ToByteArray(), 0xA0, 0x06, 0x05];
        var read = Assert.IsType<PutRequest>(_serializer.FromBinary(newer, "p"));
        Assert.Equal(newer, _serializer.ToBinary(read));
    }

    [Fact]
    public void Invalid_input_throws_only_SerializationException()
    {
        var parsers = typeof(StoreSerializer).GetField("Parsers", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null);
        var valid = new StorePart { Head = new StoreHead { Revision = 3 }, Keys = { new KeyValue { Key = Utf8Bytes("k") } } }.ToByteArray();
        var inputs = Gen.Select(
            Gen.OneOf([.. ((IReadOnlyDictionary<string, MessageParser>)parsers!).Keys.Order(StringComparer.Ordinal)]),
            Gen.OneOf<byte[]>(ParserCheck.Bytes, ByteDamage.Of(valid)));
        ParserCheck.ForAll(
            inputs,
            input =>
                ParserCheck.Read(input.Item2, bytes => _serializer.FromBinary(bytes, input.Item1), static e => e is SerializationException),
            weight: 3);

        Assert.Throws<SerializationException>(() => _serializer.FromBinary([], "none"));
        Assert.Throws<SerializationException>(() => _serializer.ToBinary("a text"));
        Assert.Throws<SerializationException>(() => _serializer.Manifest("a text"));
    }

    private static ByteString Utf8Bytes(string text) => ByteString.CopyFromUtf8(text);
}
