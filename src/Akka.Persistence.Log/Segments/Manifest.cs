using System.Buffers.Binary;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>The list of a journal's segments. It reveals a segment that is missing or has lost its end.</summary>
/// <param name="Journal">A random id that the journal got at its creation. Each segment repeats it.</param>
/// <param name="Segments">
/// The segments in ascending order, each with the length that is known to be durable. Only the last segment can have more batches.
/// </param>
internal sealed record Manifest(Guid Journal, IReadOnlyList<(long Number, int Length)> Segments)
{
    private const int EntryBytes = 12;

    /// <summary>True if the journal was closed with this manifest, so that the last segment has no further batches.</summary>
    public bool IsFinal { get; init; }

    /// <summary>True if this was read from the manifest's copy, which may lack the newest segments.</summary>
    public bool IsCopy { get; init; }

    private static ReadOnlySpan<byte> Magic => "AKKALOGM"u8;

    /// <summary>Reads a file. Returns null if it is missing or has a wrong checksum.</summary>
    public static Manifest? Find(string path, IDisk disk, bool dropsCache = false) =>
        disk.TryRead(path, dropsCache) is { } file && FileHeader.Read(path, file, Magic) is not null ? Read(path, file) : null;

    /// <summary>Parses a file. Throws <see cref="InvalidDataException"/> if it is corrupt.</summary>
    public static Manifest Read(string path, ReadOnlySpan<byte> file)
    {
        var journal = FileHeader.Read(path, file, Magic) ?? throw Database.CorruptionError(path, "its header or checksum is wrong");
        var segments = new List<(long Number, int Length)>();
        for (var rest = file[FileHeader.Bytes..]; !rest.IsEmpty; rest = rest[EntryBytes..])
        {
            var (number, length) = rest.Length < EntryBytes
                ? (0, 0)
                : (BinaryPrimitives.ReadInt64LittleEndian(rest), BinaryPrimitives.ReadInt32LittleEndian(rest[8..]));
            if (number <= (segments.Count == 0 ? 0 : segments[^1].Number) || length < SegmentHeader.Bytes)
                throw Database.CorruptionError(path, $"its entry {segments.Count + 1} is invalid");
            segments.Add((number, length));
        }

        return new Manifest(journal, segments);
    }

    public byte[] ToBytes()
    {
        var file = new byte[FileHeader.Bytes + (Segments.Count * EntryBytes)];
        foreach (var (index, (number, length)) in Segments.Index())
        {
            var entry = file.AsSpan(FileHeader.Bytes + (index * EntryBytes));
            BinaryPrimitives.WriteInt64LittleEndian(entry, number);
            BinaryPrimitives.WriteInt32LittleEndian(entry[8..], length);
        }

        FileHeader.Write(file, Magic, Journal);
        return file;
    }
}
