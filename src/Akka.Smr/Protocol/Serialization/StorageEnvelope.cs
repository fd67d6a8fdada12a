using System.Buffers.Binary;
using System.Runtime.Serialization;
using System.Text;
using Akka.Persistence.Journal;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Serialization;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// What goes to a journal or a snapshot store: bytes, which Akka writes and reads as they are. A store keeps the serializers of the
/// moment at which it started, and one that lacks the plugin's own would write empty JSON instead of a record, and say that all is well.
/// <para>
/// This is the stored format 2. Layout: "smr", the format's number, the length of the form's name, the name in ASCII (see
/// <see cref="Manifests"/>), the <see cref="SnapshotDigest"/> of the body (little-endian), the body as <see cref="SmrSerializer"/>
/// makes it. In format 1 the body stood by itself, under that serializer's number, and the store's columns held the name. It is read
/// wherever it is met, one by one, so a disk may hold both; it goes as records are trimmed and snapshots are replaced.
/// </para>
/// </summary>
internal static class StorageEnvelope
{
    private const byte Format = 2;

    private static ReadOnlySpan<byte> Mark => "smr"u8;

    /// <summary>Makes the bytes.</summary>
    public static byte[] Write(ISmrMessage message)
    {
        if (message is SnapshotPiece piece)
            return Write(Manifests.SnapshotPiece, StoredSnapshotCodec.WriterOf(piece));
        (string Name, ReadOnlyMemory<byte> Body) form = message switch
        {
            JournalRecord m => (Manifests.JournalRecord, m.Bytes),
            StorageIdentity m => (Manifests.StorageIdentity, m.Bytes),
            HighWaterMark m => (Manifests.HighWaterMark, m.Bytes),
            MarkList m => (Manifests.MarkList, HighWaterMarkCodec.Write(m)),
            SnapshotManifest m => (Manifests.SnapshotManifest, StoredSnapshotCodec.Write(m)),
            SnapshotList m => (Manifests.SnapshotList, StoredSnapshotCodec.Write(m)),
            _ => throw new ArgumentException($"A {message.GetType().Name} is not stored.", nameof(message)),
        };
        return Write(form.Name, form.Body.Span);
    }

    /// <summary>The same of a large body, without a copy on the way. It ends the writer.</summary>
    public static byte[] Write(string name, ProtoWriter body)
    {
        var bytes = Write(name, body.Written);
        body.GiveBack();
        return bytes;
    }

    private static byte[] Write(string name, ReadOnlySpan<byte> body)
    {
        var bytes = new byte[HeaderBytes(name.Length) + body.Length];
        Mark.CopyTo(bytes);
        bytes[Mark.Length] = Format;
        bytes[Mark.Length + 1] = (byte)name.Length;
        Encoding.ASCII.GetBytes(name, bytes.AsSpan(Mark.Length + 2));
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(HeaderBytes(name.Length) - sizeof(ulong)), SnapshotDigest.Of(body));
        body.CopyTo(bytes.AsSpan(HeaderBytes(name.Length)));
        return bytes;
    }

    /// <summary>
    /// Reads what a store has given back, of either format. Throws <see cref="CorruptBytesException"/> for what nobody can read any
    /// more, and any other <see cref="SerializationException"/> for what another version or another configuration can.
    /// </summary>
    public static ISmrMessage Read(object stored) => stored switch
    {
        byte[] bytes => Read(bytes),
        ISmrMessage formatOne => formatOne,
        Tagged tagged => Read(tagged.Payload),
        _ => throw new SerializationException($"The store gives back a {stored.GetType()}: its serializers or its event adapters make something else of what was stored."),
    };

    /// <summary>The sentence about what another version or another configuration can read.</summary>
    public static string Unreadable(string what, Exception reason) =>
        $"{what} can't be read here, and nothing says that it is damaged: {reason.Message} Keep it, and start this node with the version, the serializers and the event adapters that wrote it.";

    private static ISmrMessage Read(byte[] bytes)
    {
        if (bytes.Length < Mark.Length + 2 || !bytes.AsSpan().StartsWith(Mark))
            throw new CorruptBytesException("The bytes are not the plugin's.");
        if (bytes[Mark.Length] > Format)
            throw new SerializationException($"It has the format {bytes[Mark.Length]}, which a newer version has written; this one reads formats up to {Format}.");

        var nameLength = bytes[Mark.Length + 1];
        var header = HeaderBytes(nameLength);
        if (bytes[Mark.Length] != Format || bytes.Length < header)
            throw new CorruptBytesException("The bytes end too early.");
        var body = bytes.AsMemory(header);
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(header - sizeof(ulong))) != SnapshotDigest.Of(body.Span))
            throw new CorruptBytesException("The checksum is wrong.");

        var name = Encoding.ASCII.GetString(bytes, Mark.Length + 2, nameLength);
        return name switch
        {
            Manifests.JournalRecord => new JournalRecord(body),
            Manifests.StorageIdentity => new StorageIdentity(body),
            Manifests.HighWaterMark => new HighWaterMark(body),
            Manifests.MarkList => HighWaterMarkCodec.Read(body),
            Manifests.SnapshotPiece => StoredSnapshotCodec.ReadPiece(body),
            Manifests.SnapshotManifest => StoredSnapshotCodec.ReadManifest(body),
            Manifests.SnapshotList => StoredSnapshotCodec.ReadList(body),
            _ => throw new SerializationException($"Its form, '{name}', is unknown here: a newer version has written it."),
        };
    }

    private static int HeaderBytes(int nameLength) => Mark.Length + 2 + nameLength + sizeof(ulong);
}
