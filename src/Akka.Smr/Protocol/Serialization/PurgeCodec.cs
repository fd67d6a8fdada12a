using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the request for a snapshot or a purge, and the reply to the latter.</summary>
internal static class PurgeCodec
{
    public static byte[] Write(DemandSnapshot request) =>
        request.PurgeUpTo is { } index ? new Proto.DemandSnapshot { PurgeUpTo = (ulong)index.Value }.ToByteArray() : [];

    public static DemandSnapshot ReadDemand(ReadOnlyMemory<byte> bytes) =>
        Proto.DemandSnapshot.Parser.Read(bytes) is { HasPurgeUpTo: true } message
            ? new DemandSnapshot { PurgeUpTo = new LogIndex(Count(message.PurgeUpTo)) }
            : DemandSnapshot.Instance;

    public static byte[] Write(FilesPurged reply) =>
        new Proto.FilesPurged { Obstacle = reply.Obstacle, IsTransient = reply.IsTransient, OtherPlugins = reply.OtherPlugins }
            .ToByteArray();

    public static FilesPurged ReadPurged(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.FilesPurged.Parser.Read(bytes);
        return new FilesPurged(message.Obstacle, message.IsTransient, message.OtherPlugins);
    }
}
