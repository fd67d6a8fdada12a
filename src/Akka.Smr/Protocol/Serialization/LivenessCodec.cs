using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the liveness probes for quiesced groups, and coalesced heartbeats.</summary>
internal static class LivenessCodec
{
    public static byte[] Write(HeartbeatBatch beats) => new Proto.HeartbeatBatch
    {
        All =
        {
            beats.All.Select(
                beat =>
                    new Proto.GroupHeartbeat
                    {
                        Group = beat.Group,
                        Message = UnsafeByteOperations.UnsafeWrap(EnvelopeCodec.Write(beat.Message))
                    })
        },
    }.ToByteArray();

    public static HeartbeatBatch ReadHeartbeats(ReadOnlyMemory<byte> bytes) =>
        new([.. Proto.HeartbeatBatch.Parser.Read(bytes).All.Select(
            beat => new GroupHeartbeat(beat.Group, EnvelopeCodec.Read(beat.Message.Memory)))]);

    public static byte[] Write(LivenessProbe probe) => new Proto.LivenessProbe
    {
        List = probe.ListId,
        Groups = { probe.Groups.Select(groupTerm => new Proto.GroupTerm { Group = groupTerm.Group, Term = groupTerm.Term }) },
    }.ToByteArray();

    public static LivenessProbe ReadProbe(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.LivenessProbe.Parser.Read(bytes);
        return new LivenessProbe(message.List, [.. message.Groups.Select(groupTerm => new GroupTerm(groupTerm.Group, groupTerm.Term))]);
    }

    public static byte[] Write(LivenessProbeResponse answer) =>
        new Proto.LivenessProbeResponse { List = answer.ListId, Gone = { answer.Gone } }.ToByteArray();

    public static LivenessProbeResponse ReadProbeResponse(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.LivenessProbeResponse.Parser.Read(bytes);
        return new LivenessProbeResponse(message.List, [.. message.Gone]);
    }
}
