namespace Akka.Persistence.Log.Segments;

/// <summary>The kinds of <see cref="SegmentRecord"/>. The values are stored.</summary>
internal enum RecordKind : byte
{
    /// <summary>A persistence id, its stream number, and the sequence number up to which its events are deleted.</summary>
    Stream = 1,

    /// <summary>An event.</summary>
    Event = 2,

    /// <summary>A stream record of a persistence id that has started afresh after the journal lost unknown records.</summary>
    StreamAfterLoss = 3,
}
