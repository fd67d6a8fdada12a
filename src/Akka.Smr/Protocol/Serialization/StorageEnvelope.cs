using System.Buffers.Binary;
using System.Runtime.Serialization;
using System.Text;
using Akka.Persistence.Journal;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Serialization;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// The envelope of everything written to a journal or snapshot store. It is a byte array, which Akka.NET stores unchanged. A store keeps
/// the serializers that existed when it started. Without the plugin's serializer it would write empty JSON instead of a record, and report
/// success.
/// <para>This is storage format 2. Layout: "smr", the format number, the length of the manifest, the manifest in ASCII (see
/// <see cref="Manifests"/>), the <see cref="SnapshotDigest"/> of the body (little-endian), and the body as <see cref="SmrSerializer"/>
/// writes it. In format 1 the body was stored alone, under that serializer's id, with the manifest in the store's own columns. The format
/// is detected per record, so one storage may hold both. Format 1 disappears as records are trimmed and snapshots are replaced.</para>
/// </summary>
internal static class StorageEnvelope
{
    /// <summary>The manifest of a journal record with a vote floor. A version that would ignore the floor refuses it.</summary>
    public const string RepairRecord = "JF1";

    private const byte Format = 2;

    private static ReadOnlySpan<byte> Magic => "smr"u8;

    /// <summary>Serializes a record into an envelope.</summary>
    public static byte[] Write(ISmrMessage message)
    {
        if (message is SnapshotPiece piece)
            return Write(Manifests.SnapshotPiece, StoredSnapshotCodec.WriterOf(piece));
        (string Name, ReadOnlyMemory<byte> Body) encoded = message switch
        {
            JournalRecord m => (Manifests.JournalRecord, m.Bytes),
            StorageIdentity m => (Manifests.StorageIdentity, m.Bytes),
            HighWaterMark m => (Manifests.HighWaterMark, m.Bytes),
            MarkList m => (Manifests.MarkList, HighWaterMarkCodec.Write(m)),
            SnapshotManifest m => (Manifests.SnapshotManifest, StoredSnapshotCodec.Write(m)),
            SnapshotList m => (Manifests.SnapshotList, StoredSnapshotCodec.Write(m)),
            SiteState m => (Manifests.SiteState, SiteCodec.Write(m)),
            _ => throw new ArgumentException($"{message.GetType().Name} is not a type of stored record.", nameof(message)),
        };
        return Write(encoded.Name, encoded.Body.Span);
    }

    /// <summary>Wraps a large body without an intermediate copy, and releases the writer's buffer.</summary>
    /// <param name="name">The manifest.</param>
    /// <param name="body">The body.</param>
    /// <param name="spare">An array that is overwritten and returned if it has the envelope's length.</param>
    public static byte[] Write(string name, ProtoWriter body, byte[]? spare = null)
    {
        var bytes = Write(name, body.Written, spare);
        body.ReleaseBuffer();
        return bytes;
    }

    private static byte[] Write(string name, ReadOnlySpan<byte> body, byte[]? spare = null)
    {
        var length = HeaderBytes(name.Length) + body.Length;
        var bytes = spare?.Length == length ? spare : new byte[length];
        Magic.CopyTo(bytes);
        bytes[Magic.Length] = Format;
        bytes[Magic.Length + 1] = (byte)name.Length;
        Encoding.ASCII.GetBytes(name, bytes.AsSpan(Magic.Length + 2));
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(HeaderBytes(name.Length) - sizeof(ulong)), SnapshotDigest.Of(body));
        body.CopyTo(bytes.AsSpan(HeaderBytes(name.Length)));
        return bytes;
    }

    /// <summary>
    /// Reads a stored object in either format. Throws <see cref="CorruptBytesException"/> if it is corrupt, and any other
    /// <see cref="SerializationException"/> if another version or configuration may be able to read it.
    /// </summary>
    public static ISmrMessage Read(object stored) => stored switch
    {
        byte[] bytes => Read(bytes),
        ISmrMessage formatOne => formatOne,
        Tagged tagged => Read(tagged.Payload),
        _ => throw new SerializationException(
            $"The store returned a {stored.GetType()} instead of the stored bytes: its serializers or event adapters have "
            + $"transformed them."),
    };

    /// <summary>Returns where the bytes of a <see cref="SnapshotPiece"/> would begin, or -1. It checks nothing.</summary>
    /// <param name="head">The first bytes of its envelope.</param>
    public static int StartOfPiece(ReadOnlySpan<byte> head)
    {
        // The field's tag precedes its length, which is a varint.
        var length = HeaderBytes(Manifests.SnapshotPiece.Length) + 1;
        return head.Length > length && head[length..].IndexOfAnyInRange<byte>(0, 0x7F) is >= 0 and var last ? length + last + 1 : -1;
    }

    /// <summary>Returns the error message for data that another version or configuration may be able to read.</summary>
    public static string Unreadable(string what, Exception reason) =>
        $"{what} can't be read on this node, but shows no sign of corruption: {reason.Message} Keep it, and start this node with the "
        + $"version, the serializers and the event adapters that wrote it.";

    private static ISmrMessage Read(byte[] bytes)
    {
        if (bytes.Length < Magic.Length + 2 || !bytes.AsSpan().StartsWith(Magic))
            throw new CorruptBytesException("The bytes do not start with an Akka.Smr header.");
        if (bytes[Magic.Length] > Format)
            throw new SerializationException(
                $"The record has format {bytes[Magic.Length]}, written by a newer version. This version reads formats up to {Format}.");

        var nameLength = bytes[Magic.Length + 1];
        var header = HeaderBytes(nameLength);
        if (bytes[Magic.Length] != Format || bytes.Length < header)
            throw new CorruptBytesException("The record's header is truncated or invalid.");
        var body = bytes.AsMemory(header);
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(header - sizeof(ulong))) != SnapshotDigest.Of(body.Span))
            throw new CorruptBytesException("The checksum does not match.");

        var name = Encoding.ASCII.GetString(bytes, Magic.Length + 2, nameLength);
        return name switch
        {
            Manifests.JournalRecord or RepairRecord => new JournalRecord(body),
            Manifests.StorageIdentity => new StorageIdentity(body),
            Manifests.HighWaterMark => new HighWaterMark(body),
            Manifests.MarkList => HighWaterMarkCodec.Read(body),
            Manifests.SnapshotPiece => StoredSnapshotCodec.ReadPiece(body),
            Manifests.SnapshotManifest => StoredSnapshotCodec.ReadManifest(body),
            Manifests.SnapshotList => StoredSnapshotCodec.ReadList(body),
            Manifests.SiteState => SiteCodec.Read<SiteState>(body),
            _ => throw new SerializationException($"The record has the unknown manifest '{name}': a newer version has written it."),
        };
    }

    private static int HeaderBytes(int nameLength) => Magic.Length + 2 + nameLength + sizeof(ulong);
}
