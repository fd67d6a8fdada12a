using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>Writes responses into a pooled buffer.</summary>
internal sealed class WireWriter : IDisposable
{
    private const int MinBufferBytes = 1024;

    private byte[] _buffer = [];
    private int _length;

    /// <summary>The version of the current message.</summary>
    public short Version { get; set; }

    /// <summary>True for the versions that have lengths of variable size, and tagged fields.</summary>
    public bool IsFlexible { get; set; }

    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, _length);

    /// <summary>Writes a response with its size and header.</summary>
    public void Respond<T>(RequestHeader request, T response)
    {
        (Version, IsFlexible, var start) = (request.Version, request.IsFlexible, _length);
        Int32(0).Int32(request.CorrelationId);

        // A client must be able to read this header before it knows any version.
        if (request.Key != ApiKey.ApiVersions)
            NoTags();
        Layout.Of<T>().Write(this, response);
        BinaryPrimitives.WriteInt32BigEndian(_buffer.AsSpan(start), _length - start - sizeof(int));
    }

    public WireWriter NoTags() => IsFlexible ? Int8(0) : this;

    /// <summary>Writes the length of an array or of bytes; -1 for null.</summary>
    public WireWriter Length(int length)
    {
        if (!IsFlexible)
            return Int32(length);
        var rest = length + 1;
        for (; rest >= 0x80; rest >>= 7)
            Int8((byte)((rest & 0x7f) | 0x80));
        return Int8((byte)rest);
    }

    public WireWriter Boolean(bool value) => Int8(value ? (byte)1 : (byte)0);

    public WireWriter Int8(byte value) => Raw([value]);

    public WireWriter Int16(short value)
    {
        BinaryPrimitives.WriteInt16BigEndian(Append(sizeof(short)), value);
        return this;
    }

    public WireWriter Int32(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(Append(sizeof(int)), value);
        return this;
    }

    public WireWriter Int64(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(Append(sizeof(long)), value);
        return this;
    }

    public WireWriter String(string? value)
    {
        var length = checked((short)(value is null ? -1 : Encoding.UTF8.GetByteCount(value)));
        _ = IsFlexible ? Length(length) : Int16(length);
        if (length > 0)
            Encoding.UTF8.GetBytes(value, Append(length));
        return this;
    }

    public WireWriter Bytes(ReadOnlySpan<byte> value) => Length(value.Length).Raw(value);

    public WireWriter Raw(ReadOnlySpan<byte> value)
    {
        value.CopyTo(Append(value.Length));
        return this;
    }

    public void Records(RecordSet records)
    {
        Length(records.Parts.Sum(static part => part.Length));
        foreach (var part in records.Parts)
            Raw(part.Span);
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        (_buffer, _length) = ([], 0);
    }

    private Span<byte> Append(int bytes)
    {
        if (_length + bytes > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(_length + bytes, MinBufferBytes));
            Written.CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
        }

        _length += bytes;
        return _buffer.AsSpan(_length - bytes, bytes);
    }
}
