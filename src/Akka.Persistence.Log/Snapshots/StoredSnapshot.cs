using System.Text;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Snapshots;

/// <summary>
/// A snapshot as it is stored in its file. Stored format 1 consists of "snap", the format number in one byte and a CRC32C of everything
/// that follows. Then come, in little-endian, the sequence number, the time in UTC ticks, the serializer id, the length-prefixed
/// persistence id and manifest, and the payload up to the end of the file.
/// </summary>
/// <param name="Id">The persistence id.</param>
/// <param name="SequenceNr">The sequence number.</param>
/// <param name="Time">The timestamp, in UTC ticks.</param>
/// <param name="Payload">The serialized snapshot.</param>
internal sealed record StoredSnapshot(string Id, long SequenceNr, long Time, StoredPayload Payload)
{
    private const byte Format = 1;
    private const int ChecksumOffset = 5;
    private const int BodyOffset = ChecksumOffset + sizeof(uint);

    private static ReadOnlySpan<byte> Magic => "snap"u8;

    /// <summary>Returns the part of the file that precedes the payload.</summary>
    public byte[] Head()
    {
        using var head = new MemoryStream();
        using var writer = new BinaryWriter(head, Encoding.UTF8);
        writer.Write(Magic);
        writer.Write(Format);
        writer.Write(0u);
        writer.Write(SequenceNr);
        writer.Write(Time);
        writer.Write(Payload.Serializer);
        writer.Write(Id);
        writer.Write(Payload.Manifest);
        writer.Flush();
        var bytes = head.ToArray();
        BitConverter.TryWriteBytes(bytes.AsSpan(ChecksumOffset), SumOf(bytes.AsSpan(BodyOffset), Payload.Bytes));
        return bytes;
    }

    /// <summary>
    /// Parses a whole file. Throws <see cref="InvalidDataException"/> if it is corrupt, and <see cref="IOException"/> if a newer version
    /// wrote it.
    /// </summary>
    public static StoredSnapshot Read(string path, byte[] file)
    {
        if (file.Length < BodyOffset || !file.AsSpan().StartsWith(Magic))
            throw CorruptionError(path, "it does not start with a snapshot header");
        var (format, read) = (file[Magic.Length], ReadBody(file));

        // The checksum does not cover the format number. One flipped bit cannot give the next format, and later ones must cover it.
        if (format == Format + 1 || (format > Format && read is null))
            throw new IOException(
                $"{path} has format {format}, which a newer version has written; this version reads format {Format}. "
                + $"Reinstall the newer version.");
        return format == Format && read is not null ? read : throw CorruptionError(path, "its checksum is wrong");
    }

    private static StoredSnapshot? ReadBody(byte[] file)
    {
        try
        {
            using var reader = new BinaryReader(new MemoryStream(file, BodyOffset, file.Length - BodyOffset), Encoding.UTF8);
            var (number, time, serializer, id,
                manifest) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadString(), reader.ReadString());
            var bytes = file[(BodyOffset + (int)reader.BaseStream.Position)..];
            if (BitConverter.ToUInt32(file, ChecksumOffset) == SumOf(
                file.AsSpan(BodyOffset, file.Length - BodyOffset - bytes.Length), bytes))
                return new StoredSnapshot(id, number, time, new StoredPayload(serializer, manifest, bytes));
        }
        catch (Exception invalid) when (invalid is IOException or FormatException or ArgumentException)
        {
            // An invalid length. The checksum would be wrong too.
        }

        return null;
    }

    private static InvalidDataException CorruptionError(string path, string what) =>
        new($"The snapshot {path} is corrupt: {what}. A replica of Akka.Smr is repaired from its group. For another "
            + "persistent actor, restore a copy of the file, or delete it to fall back to an older snapshot if the "
            + "events since that snapshot still exist.");

    private static uint SumOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> bytes)
    {
        var sum = new Checksum();
        sum.Add(head);
        sum.Add(bytes);
        return sum.Value;
    }
}
