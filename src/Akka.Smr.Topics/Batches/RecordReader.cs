using System.Text;

namespace Akka.Smr.Topics.Batches;

/// <summary>Reads the decompressed records of a batch without allocating. Every length is checked against the bytes that remain.</summary>
internal ref struct RecordReader(ReadOnlySpan<byte> records)
{
    private ReadOnlySpan<byte> _following = records;

    // The unread part of the current record.
    private ReadOnlySpan<byte> _record;
    private Field _key, _value;
    private int _headersLeft;

    public long TimestampDelta { get; private set; }

    public int OffsetDelta { get; private set; }

    public readonly bool HasKey => _key.IsPresent;

    public bool MoveNext()
    {
        if (_following.IsEmpty)
            return false;
        _record = ReadField(ref _following).Bytes;
        if (_record.IsEmpty)
            throw RecordBatch.Invalid("has a record without content");

        // The first byte holds attributes, of which the format defines none.
        _record = _record[1..];
        TimestampDelta = ReadVarint(ref _record, maxBytes: 10);
        OffsetDelta = ReadInt32(ref _record);
        _key = ReadField(ref _record);
        _value = ReadField(ref _record);
        _headersLeft = ReadInt32(ref _record);
        if (_headersLeft < 0 || _headersLeft > _record.Length / 2)
            throw RecordBatch.Invalid($"has a record that declares {_headersLeft} headers in {_record.Length} bytes");
        return true;
    }

    public bool NextHeader(out ReadOnlySpan<byte> name, out Field value)
    {
        name = default;
        value = default;
        if (_headersLeft == 0)
            return _record.IsEmpty ? false : throw RecordBatch.Invalid($"has {_record.Length} bytes after the last header of a record");
        _headersLeft--;
        var field = ReadField(ref _record);
        name = field.IsPresent ? field.Bytes : throw RecordBatch.Invalid("has a header without a name");
        value = ReadField(ref _record);
        return true;
    }

    /// <summary>Copies the current record, and consumes its headers.</summary>
    public BatchRecord Copy(long baseOffset, long baseTimestamp)
    {
        var headers = _headersLeft == 0 ? [] : new BatchHeader[_headersLeft];
        for (var i = 0; NextHeader(out var name, out var value); i++)
            headers[i] = new BatchHeader(Encoding.UTF8.GetString(name), value.ToArray());
        return new BatchRecord(baseOffset + OffsetDelta, baseTimestamp + TimestampDelta, _key.ToArray(), _value.ToArray(), headers);
    }

    private static Field ReadField(scoped ref ReadOnlySpan<byte> bytes)
    {
        var length = ReadInt32(ref bytes);
        if (length == -1)
            return default;
        if ((uint)length > (uint)bytes.Length)
            throw RecordBatch.Invalid($"declares a length of {length} where {bytes.Length} bytes remain");
        var field = new Field(bytes[..length]);
        bytes = bytes[length..];
        return field;
    }

    private static int ReadInt32(scoped ref ReadOnlySpan<byte> bytes)
    {
        var value = ReadVarint(ref bytes, maxBytes: 5);
        return value == (int)value ? (int)value : throw RecordBatch.Invalid($"has the number {value} in a field of 32 bits");
    }

    private static long ReadVarint(scoped ref ReadOnlySpan<byte> bytes, int maxBytes)
    {
        var zigzag = 0UL;
        for (var i = 0; i < maxBytes && i < bytes.Length; i++)
        {
            zigzag |= (ulong)(bytes[i] & 0x7f) << (7 * i);
            if (bytes[i] < 0x80)
            {
                bytes = bytes[(i + 1)..];
                return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
            }
        }

        throw RecordBatch.Invalid("has a number that is truncated or too long");
    }

    /// <summary>A key or value. The default is null, which differs from empty.</summary>
    public readonly ref struct Field(ReadOnlySpan<byte> bytes)
    {
        public ReadOnlySpan<byte> Bytes { get; } = bytes;

        public bool IsPresent { get; } = true;

        public byte[]? ToArray() => IsPresent ? Bytes.ToArray() : null;
    }
}
