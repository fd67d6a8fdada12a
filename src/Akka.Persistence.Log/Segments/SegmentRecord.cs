using System.Buffers.Binary;
using System.Text;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// A record in a batch: the checksum of the rest (4 bytes), the whole length (4), the kind (1), a stream number (4), a sequence number (8)
/// and the fields of its kind. A record does not depend on its position or on the order of records, so it can be copied unchanged.
/// </summary>
internal readonly ref struct SegmentRecord(ReadOnlySpan<byte> bytes)
{
    /// <summary>The length of an event record without fields, which stands for a corrupt event whose bytes were erased.</summary>
    public const int PlaceholderBytes = FieldsAt;

    private const int LengthAt = 4;
    private const int KindAt = 8;
    private const int StreamAt = 9;
    private const int SequenceNrAt = 13;
    private const int FieldsAt = 21;
    private const int SerializerAt = FieldsAt + sizeof(long);
    private const int TextsAt = SerializerAt + sizeof(int);

    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public RecordKind Kind => (RecordKind)Bytes[KindAt];

    /// <summary>The number that represents the persistence id.</summary>
    public int Stream => BinaryPrimitives.ReadInt32LittleEndian(Bytes[StreamAt..]);

    /// <summary>The event's sequence number, or in a stream record the one up to which events are deleted.</summary>
    public long SequenceNr => BinaryPrimitives.ReadInt64LittleEndian(Bytes[SequenceNrAt..]);

    /// <summary>The persistence id of a stream record.</summary>
    public string Id => Encoding.UTF8.GetString(Bytes[IdAt..]);

    /// <summary>False if a stream record is too short for its kind.</summary>
    public bool HasId => Bytes.Length >= IdAt;

    /// <summary>The <see cref="StreamIndex.AcceptedLosses"/> of a stream record.</summary>
    public int AcceptedLosses => Kind == RecordKind.StreamAfterLoss ? BinaryPrimitives.ReadInt32LittleEndian(Bytes[FieldsAt..]) : 0;

    /// <summary>The length of the whole record, even if this is only its outline.</summary>
    public int Length => BinaryPrimitives.ReadInt32LittleEndian(Bytes[LengthAt..]);

    /// <summary>The bytes that the index needs: an event without its fields, or a whole stream record.</summary>
    public ReadOnlySpan<byte> Outline => Bytes[..(Kind == RecordKind.Event ? FieldsAt : Length)];

    private int IdAt => FieldsAt + (Kind == RecordKind.StreamAfterLoss ? sizeof(int) : 0);

    /// <summary>Returns the length of the first of some records, or 0 if that length is impossible.</summary>
    public static int LengthOfFirst(ReadOnlySpan<byte> records) =>
        records.Length >= FieldsAt && BinaryPrimitives.ReadInt32LittleEndian(records[LengthAt..]) is >= FieldsAt and var length
        && length <= records.Length
            ? length
            : 0;

    public static int LengthOf(string id, int losses = 0) => FieldsAt + (losses > 0 ? sizeof(int) : 0) + Encoding.UTF8.GetByteCount(id);

    public static long LengthOf(StoredEvent stored) =>
        TextsAt + TextLength(stored.Writer) + TextLength(stored.Adapter) + TextLength(stored.Payload.Manifest)
        + stored.Payload.Bytes.Length;

    /// <summary>Writes a stream record to a span of exactly its length.</summary>
    public static void WriteStream(Span<byte> record, int stream, long deleted, string id, int losses = 0)
    {
        if (losses > 0)
            BinaryPrimitives.WriteInt32LittleEndian(record[FieldsAt..], losses);
        Encoding.UTF8.GetBytes(id, record[LengthOf("", losses)..]);
        WriteHeader(record, losses > 0 ? RecordKind.StreamAfterLoss : RecordKind.Stream, stream, deleted);
    }

    /// <summary>Writes a placeholder to a span of <see cref="PlaceholderBytes"/>.</summary>
    public static void WritePlaceholder(Span<byte> record, int stream, long sequenceNr) =>
        WriteHeader(record, RecordKind.Event, stream, sequenceNr);

    /// <summary>Writes an event record to a span of exactly its length.</summary>
    public static void WriteEvent(Span<byte> record, int stream, StoredEvent stored)
    {
        BinaryPrimitives.WriteInt64LittleEndian(record[FieldsAt..], stored.Time);
        BinaryPrimitives.WriteInt32LittleEndian(record[SerializerAt..], stored.Payload.Serializer);
        var rest = WriteText(WriteText(WriteText(record[TextsAt..], stored.Writer), stored.Adapter), stored.Payload.Manifest);
        stored.Payload.Bytes.CopyTo(rest);
        WriteHeader(record, RecordKind.Event, stream, stored.SequenceNr);
    }

    /// <summary>True if the checksum is right, and this is the expected event or its placeholder.</summary>
    public bool IsIntactEvent(int stream, long sequenceNr) => Kind == RecordKind.Event && Stream == stream && SequenceNr == sequenceNr
        && BinaryPrimitives.ReadUInt32LittleEndian(Bytes) == Checksum.Of(Bytes[LengthAt..]);

    /// <summary>Returns the event of a record that has been checked, or null if its fields are missing.</summary>
    public StoredEvent? ReadEvent()
    {
        if (Bytes.Length < TextsAt)
            return null;
        var rest = Bytes[TextsAt..];
        return ReadText(ref rest) is { } writer && ReadText(ref rest) is { } adapter && ReadText(ref rest) is { } manifest
            ? new StoredEvent(
                SequenceNr, BinaryPrimitives.ReadInt64LittleEndian(Bytes[FieldsAt..]), writer, adapter,
                new StoredPayload(BinaryPrimitives.ReadInt32LittleEndian(Bytes[SerializerAt..]), manifest, rest.ToArray()))
            : null;
    }

    private static void WriteHeader(Span<byte> record, RecordKind kind, int stream, long sequenceNr)
    {
        BinaryPrimitives.WriteInt32LittleEndian(record[LengthAt..], record.Length);
        record[KindAt] = (byte)kind;
        BinaryPrimitives.WriteInt32LittleEndian(record[StreamAt..], stream);
        BinaryPrimitives.WriteInt64LittleEndian(record[SequenceNrAt..], sequenceNr);
        BinaryPrimitives.WriteUInt32LittleEndian(record, Checksum.Of(record[LengthAt..]));
    }

    // A text is UTF-8 and ends with a NUL byte. StoredPayload.Storable rejects a text that contains one.
    private static long TextLength(string text) => Encoding.UTF8.GetByteCount(text) + 1L;

    private static Span<byte> WriteText(Span<byte> target, string text)
    {
        var length = Encoding.UTF8.GetBytes(text, target);
        target[length] = 0;
        return target[(length + 1)..];
    }

    private static string? ReadText(ref ReadOnlySpan<byte> source)
    {
        var length = source.IndexOf((byte)0);
        if (length < 0)
            return null;
        var text = Encoding.UTF8.GetString(source[..length]);
        source = source[(length + 1)..];
        return text;
    }
}
