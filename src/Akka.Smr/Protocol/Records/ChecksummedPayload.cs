using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// What is stored: bytes that were made once, under a checksum of their own. The plugin's serializer passes them on unread, so that it is
/// the journal that finds damage, and can say where, and not the storage plugin that reports a failure of some kind.
/// </summary>
internal abstract class ChecksummedPayload(ReadOnlyMemory<byte> bytes) : ISmrMessage
{
    /// <summary>The bytes themselves; nobody changes them.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>Begins a body, whose fields follow. See <see cref="Seal"/>.</summary>
    protected static int BeginBody(ref ProtoWriter writer, int expectedBytes) => writer.Begin(1, expectedBytes);

    /// <summary>Ends the body and puts its checksum behind it.</summary>
    protected static byte[] Seal(ref ProtoWriter writer, int start)
    {
        EndBody(ref writer, start);
        return writer.ToArray();
    }

    /// <summary>The same, and leaves the bytes in the writer.</summary>
    protected static void EndBody(ref ProtoWriter writer, int start)
    {
        var length = writer.Written.Length - start;
        writer.End(start);
        writer.Fixed64(2, SnapshotDigest.Of(writer.Written[^length..]));
    }

    /// <summary>A reader of the body. Throws <see cref="CorruptBytesException"/> if it is not what was sealed.</summary>
    protected ProtoReader Open()
    {
        try
        {
            return OpenSound();
        }
        catch (SerializationException damage) when (damage is not CorruptBytesException)
        {
            throw new CorruptBytesException(damage.Message, damage);
        }
    }

    private ProtoReader OpenSound()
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

        // A store that lacked the plugin's serializer has kept the type's name alone.
        if (body.IsEmpty)
            throw new CorruptBytesException("It was stored without its content.");
        return SnapshotDigest.Of(body.Span) == checksum ? new ProtoReader(body) : throw new CorruptBytesException("The checksum is wrong.");
    }
}
