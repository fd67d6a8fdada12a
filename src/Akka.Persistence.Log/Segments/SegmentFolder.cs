using System.Globalization;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>The names of a segment journal's files, and the operations on whole files.</summary>
/// <param name="Path">The path of the folder.</param>
/// <param name="Disk">The file system.</param>
internal sealed record SegmentFolder(string Path, IDisk Disk)
{
    private const string Prefix = "events-";
    private const string Extension = ".segment";

    /// <summary>The path of the manifest.</summary>
    public string Manifest => System.IO.Path.Combine(Path, "events.manifest");

    /// <summary>The path of the manifest while the journal is being created or filled by a migration.</summary>
    public string PendingManifest => System.IO.Path.Combine(Path, "events.pending");

    private string Unfinished => System.IO.Path.Combine(Path, "events.unfinished");

    public string SegmentPath(long number) => System.IO.Path.Combine(Path, SegmentName(number));

    /// <summary>Returns the numbers of all segment files, whether or not the manifest lists them.</summary>
    public HashSet<long> SegmentNumbers()
    {
        var numbers = new HashSet<long>();
        foreach (var name in Disk.Files(Path))
        {
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && name.EndsWith(Extension, StringComparison.Ordinal)
                && long.TryParse(name[Prefix.Length..^Extension.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && name == SegmentName(number))
                numbers.Add(number);
        }

        return numbers;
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

    private static string SegmentName(long number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number:D10}{Extension}");
}
