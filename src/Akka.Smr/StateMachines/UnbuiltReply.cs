using System.Buffers;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines;

/// <summary>The payload of an <see cref="IStreamedReply"/>, before it is known whether its bytes are needed.</summary>
/// <param name="head">The serializer's identifier and the manifest.</param>
/// <param name="reply">The body.</param>
internal sealed class UnbuiltReply(byte[] head, IStreamedReply reply)
{
    /// <summary>A reply up to this size is always built, because a caller may be able to receive it.</summary>
    private const int AlwaysBuiltBytes = 64 << 20;

    /// <summary>Writers may ask for a little more space than they use.</summary>
    private const int SpareBytes = 16;

    public int Length { get; } = checked((int)(head.Length + reply.Length));

    public bool IsSmall => Length <= AlwaysBuiltBytes;

    /// <summary>The outcome with the complete payload.</summary>
    public Outcome Build(EntryId at)
    {
        var bytes = new ArrayBufferWriter<byte>(Length + SpareBytes);
        WriteTo(bytes);
        return new Outcome(ReplyKind.Done, at, bytes.WrittenMemory);
    }

    /// <summary>Appends the entry to the digest as if the payload had been built, and returns the outcome for the caller.</summary>
    public Outcome Discard(Entry entry, DigestChain chain)
    {
        using var hash = new HashingWriter();
        WriteTo(hash);
        chain.AppendHashed(entry, ReplyKind.Done, Length, hash.Digest());
        var detail = $"It was done, but its reply has {Length} bytes, and the limit is {AlwaysBuiltBytes}. Read less at once.";
        return CommandRunner.TextOutcome(ReplyKind.ReplyTooLarge, entry.Id, detail);
    }

    private void WriteTo(IBufferWriter<byte> destination)
    {
        destination.Write(head);
        reply.WriteTo(destination);
    }
}
