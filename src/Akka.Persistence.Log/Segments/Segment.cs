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
}
