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
        if (file[Magic.Length] > Format)
            throw new IOException(
                $"{path} has format {file[Magic.Length]}, which a newer version has written; this version reads format {Format}. "
                + $"Reinstall the newer version.");

        try
        {
            using var reader = new BinaryReader(new MemoryStream(file, BodyOffset, file.Length - BodyOffset), Encoding.UTF8);
            var (number, time, serializer, id,
                manifest) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadString(), reader.ReadString());
            var bytes = file[(BodyOffset + (int)reader.BaseStream.Position)..];
            if (BitConverter.ToUInt32(file, ChecksumOffset) == SumOf(
                file.AsSpan(BodyOffset, file.Length - BodyOffset - bytes.Length), bytes) && file[Magic.Length] == Format)
                return new StoredSnapshot(id, number, time, new StoredPayload(serializer, manifest, bytes));
        }
        catch (Exception invalid) when (invalid is IOException or FormatException or ArgumentException)
        {
            // An invalid length. The checksum would be wrong too.
        }

        throw CorruptionError(path, "its checksum is wrong");
    }

    private static InvalidDataException CorruptionError(string path, string what) =>
        new($"The snapshot {path} is corrupt: {what}. If the node is a member of an Akka.Smr group, move the whole data folder away and "
            + "add the member again. Otherwise restore a copy of the file, or delete it to fall back to an older snapshot if the "
            + "events since that snapshot still exist.");

    private static uint SumOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> bytes)
    {
        var sum = new Checksum();
        sum.Add(head);
        sum.Add(bytes);
        return sum.Value;
    }
}
