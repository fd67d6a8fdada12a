using System.Globalization;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>The names of a segment journal's files, and the operations on whole files.</summary>
/// <param name="Path">The path of the folder.</param>
/// <param name="Disk">The file system.</param>
internal sealed record SegmentFolder(string Path, IDisk Disk)
{
    public const string MarkerName = "events.db";

    private const string Prefix = "events-";
    private const string Extension = ".segment";
    private const string SummaryExtension = ".summary";

    /// <summary>Runs an action off the writing thread. By default it runs at once, on the caller's thread.</summary>
    public Action<Action> Schedule { get; init; } = static run => run();

    public DiskFaults Faults { get; init; } = new();

    /// <summary>The path of the <see cref="FormatMarker"/>.</summary>
    public string Marker => System.IO.Path.Combine(Path, MarkerName);

    /// <summary>The path of the <see cref="SpaceReserve"/>.</summary>
    public string Reserve => System.IO.Path.Combine(Path, "events.reserve");

    /// <summary>The path of the copy that replaces a corrupt manifest.</summary>
    public string ManifestCopy => System.IO.Path.Combine(Path, "events.manifest-copy");

    /// <summary>The path of the manifest.</summary>
    public string Manifest => System.IO.Path.Combine(Path, "events.manifest");

    /// <summary>
    /// The path of the manifest while the journal is being created or filled by a migration, and of a copy while it is closed. Every
    /// version durably deletes this file before its first write.
    /// </summary>
    public string PendingManifest => System.IO.Path.Combine(Path, "events.pending");

    private string Unfinished => System.IO.Path.Combine(Path, "events.unfinished");

    public string SegmentPath(long number) => System.IO.Path.Combine(Path, NameOf(number, Extension));

    public string SummaryPath(long number) => System.IO.Path.Combine(Path, NameOf(number, SummaryExtension));

    /// <summary>Returns the numbers of all segment files, whether or not the manifest lists them.</summary>
    public HashSet<long> SegmentNumbers() => NumbersOf(Extension);

    public HashSet<long> SummaryNumbers() => NumbersOf(SummaryExtension);

    public void MarkCorrupt(Segment segment, string what)
    {
        segment.IsCorrupt = true;
        Faults.OnCorrupt(segment.Path, what);
    }

    /// <summary>Atomically and durably creates or replaces a file.</summary>
    public void Replace(string path, ReadOnlySpan<byte> content)
    {
        Disk.Write(Unfinished, content, []);
        Disk.Move(Unfinished, path);
        Disk.FlushFolder(Path);
    }

    /// <summary>Durably deletes some segments and the pending manifest, if any of them exists.</summary>
    public void DeleteLeftovers(IReadOnlyCollection<long> segments)
    {
        if (segments.Count == 0 && Disk.IsEmpty(PendingManifest))
            return;
        Disk.Delete(PendingManifest);
        foreach (var number in segments)
            Disk.Delete(SegmentPath(number));
        Disk.FlushFolder(Path);
    }

    private static string NameOf(long number, string extension) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number:D10}{extension}");

    private HashSet<long> NumbersOf(string extension)
    {
        var numbers = new HashSet<long>();
        foreach (var name in Disk.Files(Path))
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && name.EndsWith(extension, StringComparison.Ordinal)
                && long.TryParse(name[Prefix.Length..^extension.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && name == NameOf(number, extension))
                numbers.Add(number);
        }

        return numbers;
    }
}
