using System.Text;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Snapshots;

/// <summary>
/// A snapshot as its file holds it. This is the stored format 1: "snap", the number of the format in a byte, a CRC32C of all that follows,
/// then little-endian the sequence number, the time in ticks of UTC, the serializer's number, the persistence id and the manifest with
/// their lengths before them, and the bytes to the end of the file.
/// </summary>
/// <param name="Id">The persistence id.</param>
/// <param name="SequenceNr">Its number.</param>
/// <param name="Time">Its time, in ticks of UTC.</param>
/// <param name="Payload">The snapshot itself.</param>
internal sealed record StoredSnapshot(string Id, long SequenceNr, long Time, StoredPayload Payload)
{
    private const byte Format = 1;
    private const int SumAt = 5;
    private const int BodyAt = SumAt + sizeof(uint);

    private static ReadOnlySpan<byte> Mark => "snap"u8;

    /// <summary>All of the file that comes before the snapshot's own bytes.</summary>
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
    /// Reads a whole file. Throws <see cref="InvalidDataException"/> if it is not what was written, and <see cref="IOException"/> if a newer
    /// version has written it.
    /// </summary>
    public static StoredSnapshot Read(string path, byte[] file)
    {
        if (file.Length < BodyAt || !file.AsSpan().StartsWith(Mark))
            throw Damage(path, "it does not begin as a snapshot does");
        if (file[Mark.Length] > Format)
            throw new IOException($"{path} has the format {file[Mark.Length]}, which a newer version has written; this one reads format {Format}. Install that version again.");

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
            // A length that can't be one: the checksum would be wrong, too.
        }

        throw Damage(path, "its checksum is wrong");
    }

    private static InvalidDataException Damage(string path, string what) =>
        new($"The snapshot {path} is damaged: {what}. Put back a copy of the file; or delete it, and an older snapshot counts, if the events since that one are still there.");

    private static uint SumOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> bytes)
    {
        var sum = new Checksum();
        sum.Add(head);
        sum.Add(bytes);
        return sum.Value;
    }
}
