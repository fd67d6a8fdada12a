using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Extensibility;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>These formats are stored in logs, snapshots and feeds, so they must stay readable in all later versions.</summary>
[Collection(nameof(OneSystem))]
public sealed class SerializerTests
{
    private const string Message =
        "027B222474797065223A22416B6B612E536D722E416767726567617465732E54657374732E4578616D706C65732E436F756E742C20416B6B612E536D722E416767726567617465732E5465737473222C224279223A377D";

    private readonly AggregateSerializer _serializer;
    private readonly Akka.Serialization.Serialization _serialization;

    public SerializerTests(OneSystem one)
    {
        AggregateSerializer.Bind(one.System);
        _serializer = new AggregateSerializer((ExtendedActorSystem)one.System);
        _serialization = one.System.Serialization;
    }

    public static TheoryData<string, string, object> Formats => new()
    {
        { "c1", $"0A0161{Field(0x12)}", new AggregateCommand("a", new Count(7)) },
        { "q1", $"0A0161{Field(0x12)}", new AggregateQuery("a", new Count(7)) },
        { "t1", $"0A0161{Field(0x12)}1A016B2001", new AggregateTimer("a", new Count(7), "k", IsPeriodic: true) },
        { "o1", $"0A0161{Field(0x12)}2809", new AggregateEffect("a", new Count(7), 9) },
        { "a1", $"0A0161{Field(0x12)}2809", new AggregateEffectResult("a", new Count(7), 9) },
        { "e1", $"0A01611005{Field(0x1A)}2103000000000000002A01782A01793001", new AggregateEvent("a", 5, new Count(7)) { At = new DateTimeOffset(3, TimeSpan.Zero), Tags = ["x", "y"], IsLast = true } },
        { "h1", $"080412{(Message.Length / 2) + 11:X2}{Field(0x0A)}110300000000000000{Field(0x1A)}2001", new ImportEvents(4, [new ImportedEvent(new Count(7), 3)]) { Snapshot = new Count(7), IsComplete = true, StartsScheduledWork = true } },
        { "h1", "080420012801", new ImportEvents(4, []) { IsComplete = true } },
        { "p1", "0A070A016112020102", new ShardPart([("a", new byte[] { 1, 2 })]) },
    };

    [Fact]
    public void Event_with_a_serialized_body_is_published_as_its_serializer_would_write_it()
    {
        var published = new AggregateEvent("a", 5, new Count(7)) { At = DateTimeOffset.UnixEpoch, Tags = ["x", "y"], IsLast = true };

        Assert.Equal(
            EntityMessages.Encode(_serialization, published),
            EventCodec.WritePayload(EntityMessages.Encode(_serialization, published.Event), published));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Serialized_formats_never_change(string manifest, string bytes, object message)
    {
        Assert.Equal(manifest, _serializer.Manifest(message));
        Assert.Equal(bytes, InLoggedOutput(message));
        var read = _serializer.FromBinary(Convert.FromHexString(bytes), manifest);
        Assert.Equal(bytes, InLoggedOutput(read));
        if (read is AggregateEnvelope envelope)
            Assert.Equal(Message, Convert.ToHexString(envelope.Payload.Span));

        string InLoggedOutput(object value)
        {
            var payload = UserPayload.Encode(_serialization, value, PayloadUse.Request, PayloadFormatVersion.Second);
            return Convert.ToHexString(payload.AsSpan(UserPayload.HeadOf(payload).Length));
        }
    }

    [Theory]
    [InlineData("c1", "")]
    [InlineData("c1", "0A0161")]
    [InlineData("c1", "0A0161120100")]
    [InlineData("e1", "0A0161")]
    [InlineData("p1", "0A021200")]
    [InlineData("p1", "0AFF")]
    [InlineData("z9", "")]
    public void Invalid_bytes_throw_SerializationException_which_keeps_the_connection_open(string manifest, string bytes) =>
        Assert.Throws<SerializationException>(() => _serializer.FromBinary(Convert.FromHexString(bytes), manifest));

    private static string Field(byte tag) => $"{tag:X2}{Message.Length / 2:X2}{Message}";
}
