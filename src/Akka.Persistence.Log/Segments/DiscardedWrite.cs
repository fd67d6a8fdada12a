using System.Globalization;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The invalid batch that ends a journal. Usually a crash has interrupted it, but an acknowledged batch that was damaged later looks the
/// same. So it is reported, and a copy is kept for as long as its segment exists.
/// </summary>
/// <param name="Segment">The last segment.</param>
/// <param name="Offset">The batch's offset in the segment.</param>
/// <param name="Bytes">The bytes from that offset on that may belong to the batch.</param>
internal sealed record DiscardedWrite(Segment Segment, int Offset, ReadOnlyMemory<byte> Bytes)
{
    private const string Extension = ".discarded";

    /// <summary>Returns the remains of a write after the valid batches of a segment, or null if there is no sign of one.</summary>
    public static DiscardedWrite? Find(Segment segment, ReadOnlyMemory<byte> file)
    {
        var (salt, offset) = (segment.Header.Salt, segment.Length);
        if (FlushMark.Read(file.Span) != offset && !Batch.StartsWithSalt(file.Span[offset..], salt))
            return null;
        var rest = file[offset..];
        var length = Batch.DeclaredLengthOf(file.Span, salt, offset) ?? (rest.Span.LastIndexOfAnyExcept((byte)0) + 1);
        return new DiscardedWrite(segment, offset, rest[..Math.Clamp(length, 0, rest.Length)]);
    }

    /// <summary>Durably deletes the copies from all segments but these.</summary>
    public static void DeleteCopiesExcept(SegmentFolder folder, IReadOnlyCollection<Segment> segments)
    {
        foreach (var name in folder.Disk.Files(folder.Path).Where(static name => name.EndsWith(Extension, StringComparison.Ordinal)))
        {
            if (segments.Any(segment => name.StartsWith(PrefixOf(segment), StringComparison.Ordinal)))
                continue;
            folder.Disk.Delete(Path.Combine(folder.Path, name));
            folder.Disk.FlushFolder(folder.Path);
        }
    }

    /// <summary>Returns true if one of a folder's files is a copy that was made of this segment.</summary>
    public static bool HasCopy(IEnumerable<string> files, Segment segment) => files.Any(
        name => name.EndsWith(Extension, StringComparison.Ordinal) && name.StartsWith(PrefixOf(segment), StringComparison.Ordinal));

    /// <summary>Durably copies the bytes to a file of their own, and returns the warning for the log.</summary>
    public string Keep(SegmentFolder folder) =>
        $"The last write to {Segment.Path}, at offset {Offset}, is incomplete or corrupt, and is discarded. {Copy(folder)} After a crash "
        + "or a failed write this is expected, and the write was never acknowledged. Otherwise the disk has damaged an acknowledged write: "
        + "check the disk.";

    private static string PrefixOf(Segment segment) => $"{Path.GetFileNameWithoutExtension(segment.Path)}-";

    private string Copy(SegmentFolder folder)
    {
        if (Bytes.IsEmpty)
            return "None of its bytes are left.";

        // The checksum keeps a later write at the same offset from replacing the copy.
        var name = string.Create(CultureInfo.InvariantCulture, $"{PrefixOf(Segment)}{Offset}-{Checksum.Of(Bytes.Span):x8}{Extension}");
        var path = Path.Combine(folder.Path, name);
        try
        {
            folder.Replace(path, Bytes.Span);
            return $"Its {Bytes.Length} bytes are kept in {path}.";
        }
        catch (IOException failure)
        {
            // A full disk is the usual cause of both failures, and only an open journal can free space.
            return $"Its {Bytes.Length} bytes cannot be kept: {failure.Message.TrimEnd('.')}.";
        }
    }
}
