using System.Buffers.Binary;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The file <c>events.db</c> of a segment journal: an empty SQLite database of format 3. Version 1.0.0 looks only at that file. It would
/// start an empty journal without it, and would call any other content corrupt. With the marker it asks for the newer version.
/// </summary>
internal static class FormatMarker
{
    /// <summary>The marker's <c>user_version</c>.</summary>
    public const int Format = 3;

    // One flipped bit turns format 3 into 7, but into none of the formats before that.
    private const int LastFutureFormat = 6;
    private const int PageBytes = 512;
    private const int SectorBytes = 4096;
    private const int UserVersionAt = 60;

    private static ReadOnlySpan<byte> Magic => "SQLite format 3\0"u8;

    /// <summary>
    /// Returns the format in the header of a database; null if the file is missing, empty or not a database. A write-ahead log can hold a
    /// newer value, but never <see cref="Format"/>. This process must not have the database open: closing a file releases its locks.
    /// </summary>
    public static uint? FormatOf(string path, IDisk disk)
    {
        if (disk.IsEmpty(path))
            return null;
        using var file = disk.Open(path, FileAccess.Read);
        Span<byte> header = stackalloc byte[UserVersionAt + sizeof(uint)];
        return file.Read(header, 0) == header.Length && header.StartsWith(Magic)
            ? BinaryPrimitives.ReadUInt32BigEndian(header[UserVersionAt..])
            : null;
    }

    /// <summary>True if a file is missing or too short to have a table, and is not the marker of a newer version.</summary>
    public static bool IsReplaceable(string path, IDisk disk)
    {
        if (disk.IsEmpty(path))
            return true;
        using var file = disk.Open(path, FileAccess.Read);
        return FormatOf(path, disk) is not (> Format and <= LastFutureFormat)
            && (file.Length <= PageBytes || (file.Length <= SectorBytes && FormatOf(path, disk) is null));
    }

    /// <summary>Returns the content of the marker. See https://sqlite.org/fileformat2.html#the_database_header.</summary>
    public static byte[] ToBytes()
    {
        var page = new byte[PageBytes];
        Magic.CopyTo(page);
        BinaryPrimitives.WriteUInt16BigEndian(page.AsSpan(16), PageBytes);

        // The database is in WAL mode already, so version 1.0.0 has no reason to write to it. The payload fractions are fixed.
        ReadOnlySpan<byte> versionsAndFractions = [2, 2, 0, 64, 32, 32];
        versionsAndFractions.CopyTo(page.AsSpan(18));

        // The change counter, page count, schema format, text encoding, user version, and the change counter of the page count.
        foreach (var (offset, value) in new[] { (24, 1), (28, 1), (44, 4), (56, 1), (UserVersionAt, Format), (92, 1) })
            BinaryPrimitives.WriteInt32BigEndian(page.AsSpan(offset), value);

        // The schema table is a leaf page without cells.
        page[100] = 13;
        BinaryPrimitives.WriteUInt16BigEndian(page.AsSpan(105), PageBytes);
        return page;
    }
}
