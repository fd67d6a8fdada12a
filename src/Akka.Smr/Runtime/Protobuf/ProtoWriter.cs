using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace Akka.Smr.Runtime.Protobuf;

/// <summary>
/// Writes protocol buffers directly, without intermediate objects, for the frequent messages that carry commands and snapshot chunks. As in
/// proto3, fields with their default value are omitted. <c>.proto</c> files define the fields, and tests check that the code matches them.
/// The buffer is rented from a pool. <see cref="ToArray"/> returns it, after which the writer must not be used.
/// </summary>
internal ref struct ProtoWriter(int expectedBytes)
{
    private const int MaxVarintBytes = 10;

    // The test host sets this switch, so that a read of a released buffer fails a test.
    private static readonly bool OverwritesReleased = AppContext.TryGetSwitch("Akka.Smr.OverwriteReleasedBuffers", out var isOn) && isOn;

    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(expectedBytes);
    private int _length;

    /// <summary>Returns a copy of the written bytes and releases the buffer.</summary>
    public byte[] ToArray()
    {
        var written = Written.ToArray();
        ReleaseBuffer();
        return written;
    }

    /// <summary>Releases the buffer. Call this after consuming <see cref="Written"/>.</summary>
    public void ReleaseBuffer()
    {
        if (OverwritesReleased)
            _bytes.AsSpan(0, _length).Fill(byte.MaxValue);
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = [];
        _length = 0;
    }

    /// <summary>The bytes written so far, without a copy. Valid until the next write, or the release of the buffer.</summary>
    public readonly ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    /// <inheritdoc cref="Written" />
    public readonly ReadOnlyMemory<byte> WrittenMemory => _bytes.AsMemory(0, _length);

    public static int VarintBytes(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    public void Bool(int field, bool value) => UInt64(field, value ? 1UL : 0UL);

    /// <summary>Writes a varint, for numbers that are rarely negative.</summary>
    public void Int64(int field, long value) => UInt64(field, (ulong)value);

    public void UInt64(int field, ulong value)
    {
        if (value != 0)
            Present(field, value);
    }

    /// <summary>Writes a varint even if it is zero, for fields with explicit presence.</summary>
    public void Present(int field, ulong value)
    {
        Tag(field, ProtoReader.Varint);
        Varint(value);
    }

    /// <summary>Writes a fixed-size number, for values that use all their bits.</summary>
    public void Fixed64(int field, ulong value)
    {
        if (value == 0)
            return;
        Tag(field, ProtoReader.Fixed);
        BinaryPrimitives.WriteUInt64LittleEndian(Reserve(sizeof(ulong)), value);
        _length += sizeof(ulong);
    }

    public void Fixed64(int field, long value) => Fixed64(field, (ulong)value);

    /// <summary>Writes a string. Null is omitted, and so is an empty string unless <paramref name="keepEmpty"/> is set.</summary>
    public void String(int field, string? value, bool keepEmpty = false)
    {
        if (value is null || (value.Length == 0 && !keepEmpty))
            return;
        Encoding.UTF8.GetBytes(value, Bytes(field, Encoding.UTF8.GetByteCount(value)));
    }

    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
            value.CopyTo(Bytes(field, value.Length));
    }

    /// <summary>Reserves a byte field of this length, which the caller must fill.</summary>
    public Span<byte> Bytes(int field, int count)
    {
        Tag(field, ProtoReader.Delimited);
        Varint((ulong)count);
        var room = Reserve(count)[..count];
        _length += count;
        return room;
    }

    /// <summary>
    /// Begins a nested message. Pass the result to <see cref="End"/>. A good size estimate avoids moving the content later.
    /// </summary>
    public int Begin(int field, int expectedBytes = 0)
    {
        Tag(field, ProtoReader.Delimited);
        var prefix = VarintBytes((ulong)expectedBytes);
        Reserve(prefix);
        _length += prefix;
        _bytes[_length - 1] = (byte)prefix;
        return _length;
    }

    /// <summary>Ends the message that began at <paramref name="start"/>.</summary>
    public void End(int start)
    {
        var guessed = _bytes[start - 1];
        var count = _length - start;
        var prefix = VarintBytes((ulong)count);
        if (prefix != guessed)
        {
            Reserve(MaxVarintBytes);
            _bytes.AsSpan(start, count).CopyTo(_bytes.AsSpan(start - guessed + prefix));
        }

        _length = start - guessed;
        Varint((ulong)count);
        _length += count;
    }

    private void Tag(int field, int wireType) => Varint(((ulong)field << 3) | (uint)wireType);

    private void Varint(ulong value)
    {
        var room = Reserve(MaxVarintBytes);
        var at = 0;
        for (; value >= 0x80; value >>= 7)
            room[at++] = (byte)(value | 0x80);
        room[at] = (byte)value;
        _length += at + 1;
    }

    private Span<byte> Reserve(int count)
    {
        if (_bytes.Length - _length < count)
            Grow(checked(_length + count));
        return _bytes.AsSpan(_length);
    }

    private void Grow(int needed)
    {
        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, (int)Math.Min(2L * _bytes.Length, Array.MaxLength)));
        Written.CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = larger;
    }
}
