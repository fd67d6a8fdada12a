using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes a <see cref="ReplyDelegation"/>.</summary>
internal static class ReplyDelegationCodec
{
    /// <summary>The maximum size of one <see cref="DelegatedReply"/>.</summary>
    public const int ReplyBytes = 33;

    public static byte[] Write(ReplyDelegation delegation) =>
        new Proto.ReplyDelegation { Code = delegation.Code, Replies = { delegation.Replies.Select(ToProto) } }.ToByteArray();

    public static ReplyDelegation Read(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.ReplyDelegation.Parser.Read(bytes);
        return new(message.Code, [.. message.Replies.Select(static reply => new DelegatedReply(reply.Request, reply.Index, reply.Hash))]);
    }

    private static Proto.DelegatedReply ToProto(DelegatedReply reply) =>
        new() { Request = reply.Request, Index = reply.Index, Hash = reply.Hash };
}
