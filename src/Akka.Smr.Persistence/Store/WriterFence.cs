using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Store;

/// <summary>Refuses the writers that do not know the stored history of their persistence id.</summary>
internal sealed class WriterFence(OffsetMarks marks)
{
    public static bool IsLastWriter(StreamRow stream, Fence fence) =>
        fence.Writer == stream.Writer && (fence.Writer.Length > 0 || (fence.Continues && stream.Highest == fence.Seen));

    /// <summary>Returns the reply that refuses a stale writer, and null for one that may write this number.</summary>
    public Fenced? Check(HeadRow head, StreamRow stream, Fence fence, long sequenceNr)
    {
        if (marks.AreStored && fence.Mark is { } mark)
        {
            if (!marks.Holds(head, mark))
                return new Fenced { Highest = stream.Highest, Reason = FenceReason.Lost };

            // The mark proves that the stored events up to the number are the ones that the writer knows.
            fence = new Fence { Writer = fence.Writer, Seen = fence.Seen };
        }

        return MayWrite(stream, fence, sequenceNr) ? null : new Fenced { Highest = stream.Highest };
    }

    /// <summary>Returns true if a writer knows the stored history, so that its next event continues that history.</summary>
    private static bool MayWrite(StreamRow stream, Fence fence, long sequenceNr)
    {
        if (sequenceNr <= stream.Highest)
            return false;

        // The last writer can know more than is stored only if the journal was restored.
        if (IsLastWriter(stream, fence))
            return stream.Highest >= fence.Seen;
        return fence.HasSeen ? stream.Highest == fence.Seen && !fence.Continues : stream.Highest == 0 || stream.Highest == sequenceNr - 1;
    }
}
