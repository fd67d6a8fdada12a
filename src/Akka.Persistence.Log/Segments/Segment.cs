namespace Akka.Persistence.Log.Segments;

/// <summary>A segment file that the manifest lists.</summary>
internal sealed class Segment(string path, SegmentHeader header)
{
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
}
