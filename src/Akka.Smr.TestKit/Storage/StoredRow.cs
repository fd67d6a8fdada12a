using System.Buffers.Binary;
using System.Text;

namespace Akka.Smr.TestKit.Storage;

/// <summary>A serializer's output, with the id and manifest needed to deserialize it.</summary>
internal readonly record struct StoredPayload(int SerializerId, string Manifest, byte[] Bytes);

/// <summary>
/// An event or snapshot as stored on a disk: a header with the metadata, then the serializer's bytes. The first four bytes are the header's
/// length. A torn write leaves the header intact, so that a reader sees what real stores show after one: an existing row with a corrupt
/// payload.
/// </summary>
internal readonly record struct StoredRow(bool IsDeleted, long Timestamp, string Writer, StoredPayload Payload)
{
    public static int HeaderLength(byte[] row) => BinaryPrimitives.ReadInt32LittleEndian(row);

    public static StoredRow Read(byte[] row)
    {
        using var reader = new BinaryReader(new MemoryStream(row), Encoding.UTF8);
        var header = reader.ReadInt32();
        return new StoredRow(
            reader.ReadBoolean(),
            reader.ReadInt64(),
            reader.ReadString(),
            new StoredPayload(reader.ReadInt32(), reader.ReadString(), row[header..]));
    }

    public byte[] Write()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream, Encoding.UTF8);
        writer.Write(0);
        writer.Write(IsDeleted);
        writer.Write(Timestamp);
        writer.Write(Writer);
        writer.Write(Payload.SerializerId);
        writer.Write(Payload.Manifest);
        var header = (int)stream.Length;
        writer.Write(Payload.Bytes);
        var row = stream.ToArray();
        BinaryPrimitives.WriteInt32LittleEndian(row, header);
        return row;
    }
}
