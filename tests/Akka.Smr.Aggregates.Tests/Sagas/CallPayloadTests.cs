using Akka.Smr.Calls;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary>The stored form of a call and of its answer.</summary>
[Collection(nameof(OneSystem))]
public sealed class CallPayloadTests(OneSystem one)
{
    private Akka.Serialization.Serialization Serialization => one.System.Serialization;

    [Fact]
    public void Command_and_reply_keep_their_own_serializers()
    {
        // Akka.NET binds a serializer to arrays of bytes.
        var (call, answer) = (new AggregateCall("r", "a", "c"u8.ToArray()), new CommandAnswered("r", "a", "c"u8.ToArray()));

        Assert.Equal("07060000000A0172120161" + "0304000000000063", Convert.ToHexString(Encode(call)));
        Assert.Equal(
            "08100000000A01721201611A080304000000000063" + "0304000000000076",
            Convert.ToHexString(Encode(answer with { Value = "v"u8.ToArray() })));
    }

    [Fact]
    public void Truncated_or_deeply_nested_call_is_unreadable()
    {
        var payload = Encode(new AggregateCall("r", "a", new DropOff()));
        var nested = Enumerable.Range(0, 20).Aggregate((object)new DropOff(), static (inner, _) => new AggregateCall("r", "a", inner));

        for (var length = 1; length <= AggregateCallCodec.StartOfContent(payload); length++)
            Assert.Throws<InvalidDataException>(() => UserPayload.Decode(Serialization, payload.AsMemory(0, length)));
        Assert.Throws<InvalidDataException>(() => UserPayload.Decode(Serialization, Encode(nested)));
    }

    [Fact]
    public void Call_has_the_mark_and_the_comparison_form_of_its_command()
    {
        var command = new Deliver(null!, ReplyLength: 2);
        var call = new AggregateCall("r", "a", command);
        using var rules = PayloadSession.Enter(RulesFor.ComparingReplies());
        var (inner, outer) = (Compared(command), Compared(call));

        var mark = MessageMarks.Of(Serialization, call, outer);
        var form = ComparisonForm.Of(outer.AsSpan()).ToArray();

        Assert.False(mark.IsNone);
        Assert.Equal(MessageMarks.Of(Serialization, command, inner).Bytes.ToArray(), mark.Bytes.ToArray());
        Assert.NotEqual(outer, form);
        Assert.Equal([.. outer[..^inner.Length], .. ComparisonForm.Of(inner.AsSpan())], form);

        byte[] Compared(object message) => UserPayload.Encode(Serialization, message, PayloadUse.Request, PayloadFormatVersion.Fourth);
    }

    private byte[] Encode(object message) => UserPayload.Encode(Serialization, message, RulesFor.Sent());
}
