namespace Akka.Persistence.Log.Segments;

/// <summary>A segment file that the manifest lists.</summary>
internal sealed class Segment(string path, SegmentHeader header)
{
    private readonly Dictionary<RecordLocation, StreamIndex> _lost = [];

    public string Path => path;

    public SegmentHeader Header => header;

    /// <summary>The offset after the last batch.</summary>
    public int Length { get; set; } = SegmentHeader.Bytes;

    /// <summary>The size of the writes that filled the file with zeros; 0 if an earlier run created it.</summary>
    public int FillBytes { get; set; }

    /// <summary>The total length of the records that the index refers to. All other bytes are garbage.</summary>
    public int LiveBytes { get; set; }

    /// <summary>True if a record has ever been deleted, replaced or moved.</summary>
    public bool HasGarbage { get; set; }

    /// <summary>True if the file is known to have only zeros after <see cref="Length"/>. A reused file has old records there.</summary>
    public bool HasCleanTail { get; set; }

    /// <summary>True if a scrub needs the file to be deleted. It is compacted first, and never reused.</summary>
    public bool MustBeDeleted { get; set; }

    /// <summary>The length that the stored summary covers. The background sets it after it has written the file.</summary>
    public int SummarizedLength { get; set; }

    /// <summary>True if the file is known to be corrupt or missing. It gets no further batch, and is never reused.</summary>
    public bool IsCorrupt { get; set; }

    /// <summary>If it has lost unknown records, the number of that loss in <see cref="JournalIndex.Losses"/>; otherwise 0.</summary>
    public int Loss { get; set; }

    /// <summary>True if it has events whose stream record was lost. No request can read or delete them.</summary>
    public bool HasUnnamedEvents { get; set; }

    /// <summary>The live events that are known to be corrupt or placeholders.</summary>
    public IReadOnlyDictionary<RecordLocation, StreamIndex> Lost => _lost;

    /// <summary>The part of <see cref="LiveBytes"/> that is <see cref="Lost"/>.</summary>
    public int LostBytes { get; private set; }

    public void AddLost(RecordLocation location, StreamIndex stream) => LostBytes += _lost.TryAdd(location, stream) ? location.Length : 0;

    public void RemoveLost(RecordLocation location) => LostBytes -= LostBytes > 0 && _lost.Remove(location) ? location.Length : 0;
}
