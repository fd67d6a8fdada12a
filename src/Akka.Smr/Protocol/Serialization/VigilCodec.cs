using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>What nodes ask each other for the sake of groups that sleep.</summary>
internal static class VigilCodec
{
    public static byte[] Write(Beats beats) => new Proto.Beats
    {
        All = { beats.All.Select(beat => new Proto.Beat { Group = beat.Group, Message = UnsafeByteOperations.UnsafeWrap(EnvelopeCodec.Write(beat.Message)) }) },
    }.ToByteArray();

    public static Beats ReadBeats(ReadOnlyMemory<byte> bytes) =>
        new([.. Proto.Beats.Parser.Read(bytes).All.Select(beat => new Beat(beat.Group, EnvelopeCodec.Read(beat.Message.Memory)))]);

    public static byte[] Write(Pulse pulse) => new Proto.Pulse
    {
        List = pulse.List,
        Groups = { pulse.Groups.Select(led => new Proto.Led { Group = led.Group, Term = led.Term }) },
    }.ToByteArray();

    public static Pulse ReadPulse(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.Pulse.Parser.Read(bytes);
        return new Pulse(message.List, [.. message.Groups.Select(led => new Led(led.Group, led.Term))]);
    }

    public static byte[] Write(PulseAnswer answer) => new Proto.PulseAnswer { List = answer.List, Gone = { answer.Gone } }.ToByteArray();

    public static PulseAnswer ReadAnswer(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.PulseAnswer.Parser.Read(bytes);
        return new PulseAnswer(message.List, [.. message.Gone]);
    }
}
