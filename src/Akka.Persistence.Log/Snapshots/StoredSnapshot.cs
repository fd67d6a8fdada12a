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
    private const int SumAt = 5;
    private const int BodyAt = SumAt + sizeof(uint);

    private static ReadOnlySpan<byte> Mark => "snap"u8;

    /// <summary>Returns the part of the file that precedes the payload.</summary>
    public byte[] Head()
    {
        using var head = new MemoryStream();
        using var writer = new BinaryWriter(head, Encoding.UTF8);
        writer.Write(Mark);
        writer.Write(Format);
        writer.Write(0u);
        writer.Write(SequenceNr);
        writer.Write(Time);
        writer.Write(Payload.Serializer);
        writer.Write(Id);
        writer.Write(Payload.Manifest);
        writer.Flush();
        var bytes = head.ToArray();
        BitConverter.TryWriteBytes(bytes.AsSpan(SumAt), SumOf(bytes.AsSpan(BodyAt), Payload.Bytes));
        return bytes;
    }

    /// <summary>
    /// Parses a whole file. Throws <see cref="InvalidDataException"/> if it is corrupt, and <see cref="IOException"/> if a newer version
    /// wrote it.
    /// </summary>
    public static StoredSnapshot Read(string path, byte[] file)
    {
        if (file.Length < BodyAt || !file.AsSpan().StartsWith(Mark))
            throw Damage(path, "it does not start with a snapshot header");
        if (file[Mark.Length] > Format)
            throw new IOException($"{path} has format {file[Mark.Length]}, which a newer version has written; this version reads format {Format}. Reinstall the newer version.");

        try
        {
            using var reader = new BinaryReader(new MemoryStream(file, BodyAt, file.Length - BodyAt), Encoding.UTF8);
            var (number, time, serializer, id, manifest) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadString(), reader.ReadString());
            var bytes = file[(BodyAt + (int)reader.BaseStream.Position)..];
            if (BitConverter.ToUInt32(file, SumAt) == SumOf(file.AsSpan(BodyAt, file.Length - BodyAt - bytes.Length), bytes) && file[Mark.Length] == Format)
                return new StoredSnapshot(id, number, time, new StoredPayload(serializer, manifest, bytes));
        }
        catch (Exception wrong) when (wrong is IOException or FormatException or ArgumentException)
        {
            // An invalid length. The checksum would be wrong too.
        }

        throw Damage(path, "its checksum is wrong");
    }

    private static InvalidDataException Damage(string path, string what) =>
        new($"The snapshot {path} is corrupt: {what}. Restore a copy of the file, or delete it to fall back to an older snapshot if the events since that snapshot still exist.");

    private static uint SumOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> bytes)
    {
        var sum = new Checksum();
        sum.Add(head);
        sum.Add(bytes);
        return sum.Value;
    }
}
