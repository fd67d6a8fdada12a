using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the liveness probes for quiesced groups, and coalesced heartbeats.</summary>
internal static class LivenessCodec
{
    public static byte[] Write(HeartbeatBatch beats) => new Proto.Beats
    {
        All = { beats.All.Select(beat => new Proto.Beat { Group = beat.Group, Message = UnsafeByteOperations.UnsafeWrap(EnvelopeCodec.Write(beat.Message)) }) },
    }.ToByteArray();

    public static HeartbeatBatch ReadBeats(ReadOnlyMemory<byte> bytes) =>
        new([.. Proto.Beats.Parser.Read(bytes).All.Select(beat => new Beat(beat.Group, EnvelopeCodec.Read(beat.Message.Memory)))]);

    public static byte[] Write(LivenessProbe pulse) => new Proto.Pulse
    {
        List = pulse.List,
        Groups = { pulse.Groups.Select(led => new Proto.Led { Group = led.Group, Term = led.Term }) },
    }.ToByteArray();

    public static LivenessProbe ReadPulse(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.Pulse.Parser.Read(bytes);
        return new LivenessProbe(message.List, [.. message.Groups.Select(led => new GroupTerm(led.Group, led.Term))]);
    }

    public static byte[] Write(PulseAnswer answer) => new Proto.PulseAnswer { List = answer.List, Gone = { answer.Gone } }.ToByteArray();

    public static PulseAnswer ReadAnswer(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.PulseAnswer.Parser.Read(bytes);
        return new PulseAnswer(message.List, [.. message.Gone]);
    }
}
