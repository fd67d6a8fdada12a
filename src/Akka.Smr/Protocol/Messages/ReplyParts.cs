using Akka.Event;

namespace Akka.Smr.Protocol.Messages;

/// <summary>Describes the payload of a reply that exceeds a frame. The replica holds it, and the requester fetches it.</summary>
/// <param name="Id">Identifies the payload at that replica.</param>
/// <param name="Length">The size of the payload.</param>
/// <param name="PartBytes">The size of each part but the last.</param>
internal sealed record ReplyParts(long Id, int Length, int PartBytes)
{
    /// <summary>The most parts that a requester awaits at once.</summary>
    public const int Window = 16;

    public int Count => ((Length - 1) / PartBytes) + 1;

    /// <summary>Returns the position of a part in the payload.</summary>
    public Range RangeOf(int number) => (number * PartBytes)..(int)Math.Min(Length, (number + 1L) * PartBytes);
}

/// <summary>Asks a replica for consecutive parts of a payload that it holds. Each is answered with a <see cref="ReplyPart"/>.</summary>
/// <param name="Id">The <see cref="ReplyParts.Id"/>.</param>
/// <param name="First">The number of the first part, from zero.</param>
/// <param name="Count">The number of parts. Zero releases the payload.</param>
internal sealed record ReadReplyParts(long Id, int First, int Count) : ISmrMessage, IDeadLetterSuppression;

/// <summary>A part of a payload. It has no bytes if the replica no longer holds the payload.</summary>
internal sealed record ReplyPart(long Id, int Number, ReadOnlyMemory<byte> Bytes) : ISmrMessage, IDeadLetterSuppression;
