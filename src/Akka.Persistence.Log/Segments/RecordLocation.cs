namespace Akka.Persistence.Log.Segments;

/// <summary>An entry of the index: the position of a record, with its <see cref="SegmentRecord.SequenceNr"/>.</summary>
internal readonly record struct RecordLocation(long SequenceNr, Segment Segment, int Offset, int Length)
{
    /// <summary>Counts the record as live in its segment.</summary>
    public void Retain() => Segment.LiveBytes += Length;

    /// <summary>Counts the record as garbage in its segment.</summary>
    public void Release()
    {
        (Segment.LiveBytes, Segment.HasGarbage) = (Segment.LiveBytes - Length, true);
        Segment.RemoveLost(this);
    }
}
