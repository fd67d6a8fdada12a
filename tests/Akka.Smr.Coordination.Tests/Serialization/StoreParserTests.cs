using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Services;
using CsCheck;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Coordination.Tests.Serialization;

/// <summary>Property tests of the coordination service's text formats.</summary>
public sealed class StoreParserTests
{
    private static readonly Gen<StoreError> Errors =
        Gen.Select(Gen.String[Gen.Char["abz-"], 1, 9], Text, static (code, sentence) => new StoreError(code, sentence));

    private static readonly Gen<ServiceInstance> Instances = Gen.Select(
        Text.Array[5], Text.Array[0, 2], Gen.Enum<ServiceHealth>(), static (texts, tags, health) => new ServiceInstance
        {
            Service = "s",
            Id = "i",
            Address = texts[0],
            Zone = texts[1],
            Note = texts[2],
            Metadata = new Dictionary<string, string> { [texts[3]] = texts[4] },
            Tags = tags,
            Health = health,
        });

    // The key of a holder or waiter ends in its session id: in decimal, in hexadecimal, or in hexadecimal with a sign.
    private static readonly Gen<KeyValue> Participants = Gen.Select(
        Text, Gen.OneOf("", Participant.Reader, Participant.Writer), Gen.Long.Where(static id => id != 0), Gen.Int[0, 2],
        static (name, role, id, form) => new KeyValue
        {
            Key = ByteString.CopyFromUtf8(form switch
            {
                0 => FormattableString.Invariant($"{name}/{role}{id}"),
                1 when id < 0 => $"{name}/{role}-{-id:x}",
                _ => $"{name}/{role}{id:x}",
            }),
            Lease = id,
            Version = 1,
        });

    [Fact]
    public void Key_is_a_participant_only_if_it_ends_in_its_session_id() => ForAll(Participants, static entry =>
    {
        Assert.True(Participant.Is(entry));
        Assert.False(Participant.Is(new KeyValue(entry) { Lease = 0 }));
        Assert.False(Participant.Is(new KeyValue(entry) { Lease = entry.Lease ^ 1 }));
        Assert.False(Participant.Is(new KeyValue(entry) { Key = ByteString.CopyFromUtf8($"{entry.Key.ToStringUtf8()}/note") }));
    });

    [Fact]
    public void Parsing_a_corrupt_participant_key_never_throws() => NeverThrows(
        Participants.Select(static entry => entry.Key.ToByteArray()),
        static bytes => _ = Participant.Is(new KeyValue { Key = ByteString.CopyFrom(bytes), Lease = 1 }));

    [Fact]
    public void Store_error_round_trips() => ForAll(Errors, static error =>
    {
        Assert.True(StoreError.TryParse(error.ToString(), out var read));
        Assert.Equal(error, read);
    });

    [Fact]
    public void Parsing_a_corrupt_store_error_never_throws() => NeverThrows(
        Errors.Select(static error => Encoding.UTF8.GetBytes(error.ToString())),
        static bytes => _ = StoreError.TryParse(Encoding.UTF8.GetString(bytes), out _));

    [Fact]
    public void Service_record_round_trips() => ForAll(Instances, static instance =>
    {
        var read = ReadInstance(ServiceRecord.Write(instance).ToArray())!;
        Assert.Equal(instance.Tags, read.Tags);
        Assert.Equal(instance.Metadata, read.Metadata);
        Assert.Equal(instance, read with { Tags = instance.Tags, Metadata = instance.Metadata });
    });

    [Fact]
    public void Parsing_a_corrupt_service_record_never_throws() =>
        NeverThrows(Instances.Select(static instance => ServiceRecord.Write(instance).ToArray()), static bytes => ReadInstance(bytes));

    private static ServiceInstance? ReadInstance(byte[] value) =>
        ServiceRecord.Read("s", new KeyEntry { Key = "services/s/i", Value = value });
}
