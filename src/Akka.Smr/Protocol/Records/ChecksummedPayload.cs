using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// Stored bytes that are serialized once and carry their own checksum. The plugin's serializer passes them through unparsed. So the
/// replica's journal code detects corruption and can report its location, instead of the storage plugin reporting an unspecific failure.
/// </summary>
internal abstract class ChecksummedPayload(ReadOnlyMemory<byte> bytes) : ISmrMessage
{
    /// <summary>The bytes, which must not be modified.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>Begins a body, whose fields follow. See <see cref="Seal"/>.</summary>
    protected static int BeginBody(ref ProtoWriter writer, int expectedBytes) => writer.Begin(1, expectedBytes);

    /// <summary>Ends the body, appends its checksum and returns the bytes.</summary>
    protected static byte[] Seal(ref ProtoWriter writer, int start)
    {
        EndBody(ref writer, start);
        return writer.ToArray();
    }

    /// <summary>Ends the body and appends its checksum, leaving the bytes in the writer.</summary>
    protected static void EndBody(ref ProtoWriter writer, int start)
    {
        var length = writer.Written.Length - start;
        writer.End(start);
        writer.Fixed64(2, SnapshotDigest.Of(writer.Written[^length..]));
    }

    /// <summary>
    /// Returns a reader of the body. Throws <see cref="CorruptBytesException"/> if the body is malformed or fails its checksum.
    /// </summary>
    protected ProtoReader Open()
    {
        try
        {
            return OpenAndVerify();
        }
        catch (SerializationException damage) when (damage is not CorruptBytesException)
        {
            throw new CorruptBytesException(damage.Message, damage);
        }
    }

    private ProtoReader OpenAndVerify()
    {
        ReadOnlyMemory<byte> body = default;
        var checksum = 0UL;
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            switch (reader.Field)
            {
                case 1:
                    body = reader.Bytes();
                    break;
                case 2:
                    checksum = reader.Fixed64();
                    break;
            }
        }

        // A store without the plugin's serializer has saved only the type name.
        if (body.IsEmpty)
            throw new CorruptBytesException("The record was stored without its content.");
        return SnapshotDigest.Of(body.Span) == checksum
            ? new ProtoReader(body)
            : throw new CorruptBytesException("The checksum does not match.");
    }
}
