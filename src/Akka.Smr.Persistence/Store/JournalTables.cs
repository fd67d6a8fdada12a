using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Persistence.Store;

/// <summary>The tables of a journal, and the rows that all parts of its state machine use.</summary>
internal sealed class JournalTables
{
    private const string HeadKey = "head";

    /// <summary>Single rows by name, such as the <see cref="HeadRow"/>.</summary>
    public required Table<string, byte[]> Meta { get; init; }

    /// <summary>The <see cref="EventRow"/> at each offset.</summary>
    public required Table<long, byte[]> Events { get; init; }

    /// <summary>The rows of the <see cref="StreamIndex"/>.</summary>
    public required Table<(string Id, long Number), byte[]> Offsets { get; init; }

    /// <summary>An empty row for each tag of each event.</summary>
    public required Table<(string Tag, long Offset), byte[]> Tags { get; init; }

    /// <summary>The <see cref="StreamRow"/> of each persistence id.</summary>
    public required Table<string, byte[]> Streams { get; init; }

    /// <summary>The persistence ids that have events, in UTF-8, by <see cref="StreamRow.ListedAt"/>.</summary>
    public required Table<long, byte[]> Ids { get; init; }

    /// <summary>The <see cref="SnapshotRow"/> of each persistence id and sequence number.</summary>
    public required Table<(string Id, long Number), byte[]> Snapshots { get; init; }

    /// <summary>The bytes of each blob's parts.</summary>
    public required Table<(Guid Blob, int Number), byte[]> Parts { get; init; }

    /// <summary>The <see cref="UploadRow"/> of each blob that has not been claimed.</summary>
    public required Table<Guid, byte[]> Uploads { get; init; }

    /// <summary>The number of parts that remain of each deleted blob.</summary>
    public required Table<Guid, byte[]> DeletedBlobs { get; init; }

    /// <summary>The deletion mark of each persistence id that still has rows up to it.</summary>
    public required Table<string, byte[]> Deletions { get; init; }

    public HeadRow Head
    {
        get => Meta.Parse(HeadKey, HeadRow.Parser);
        set => Meta.Put(HeadKey, value);
    }

    /// <summary>True while deleted events or blobs still have rows, or a long write lacks some.</summary>
    public bool IsSweeping => Deletions.Range(1).Count > 0 || DeletedBlobs.Range(1).Count > 0 || Head.Unfinished.Count > 0;

    /// <summary>Returns the state of a persistence id. All its fields are zero if the id is unknown.</summary>
    public StreamRow StreamOf(string persistenceId) => Streams.Parse(persistenceId, StreamRow.Parser);

    public void SetStream(string persistenceId, StreamRow stream) => Streams.Put(persistenceId, stream);

    /// <summary>Returns the reply to an ordinary request if the journal is closed, and null otherwise.</summary>
    public Closed? Refusal(bool whileClosed = false) =>
        !whileClosed && Head.ClosedReason is { Length: > 0 } reason ? new Closed { Reason = reason } : null;
}
