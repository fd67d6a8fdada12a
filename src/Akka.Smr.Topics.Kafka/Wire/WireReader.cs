using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>Reads one request. Throws <see cref="InvalidDataException"/> before it allocates for a length that the request lacks.</summary>
internal sealed class WireReader(Memory<byte> message)
{
    /// <summary>The limit for all arrays of a request together. An element takes more memory, and more work, than its bytes.</summary>
    public const int MaxElements = 50_000;

    private Memory<byte> _rest = message;
    private int _elements;

    public short Version { get; set; }

    /// <summary>True for the versions that have lengths of variable size, and tagged fields.</summary>
    public bool IsFlexible { get; set; }

    public T Read<T>() => (T)Layout.Of<T>().Read(this)!;

    public bool Boolean() => Int8() != 0;

    public byte Int8() => Take(1).Span[0];

    public short Int16() => BinaryPrimitives.ReadInt16BigEndian(Take(sizeof(short)).Span);

    public int Int32() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)).Span);

    public long Int64() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)).Span);

    public string? NullableString()
    {
        var length = IsFlexible ? Varint() - 1 : Int16();
        if (length == -1)
            return null;
        if (length > short.MaxValue)
            throw new InvalidDataException($"A string has {length} bytes, but the limit is {short.MaxValue}.");

        // Replacing invalid bytes would give different groups the same name.
        var bytes = Take(length).Span;
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw new InvalidDataException("A string is not valid UTF-8.");
    }

    /// <summary>Returns a part of the request without copying it, with null as empty.</summary>
    public Memory<byte> Bytes() => Length() is not -1 and var length ? Take(length) : default;

    /// <summary>Reads the number of an array's elements; -1 for null.</summary>
    public int Count()
    {
        var (count, limit) = (Length(), Math.Min(_rest.Length, MaxElements - _elements));
        if (count < -1 || count > limit)
        {
            throw new InvalidDataException(
                $"An array declares {count} elements, but {_rest.Length} bytes remain, and a request may have {MaxElements} in total.");
        }

        _elements += Math.Max(count, 0);
        return count;
    }

    /// <summary>Skips the tagged fields at the end of a structure. All of them are optional.</summary>
    public void SkipTags()
    {
        for (var left = IsFlexible ? Varint() : 0; left > 0; left--)
        {
            Varint();
            Take(Varint());
        }
    }

    private int Length() => IsFlexible ? Varint() - 1 : Int32();

    private int Varint()
    {
        for (var (value, shift) = (0L, 0); shift < 32; shift += 7)
        {
            var next = Int8();
            value |= (long)(next & 0x7f) << shift;
            if (next < 0x80 && value <= int.MaxValue)
                return (int)value;
        }

        throw new InvalidDataException($"A length or tag of the request exceeds {int.MaxValue}.");
    }

    private Memory<byte> Take(int length)
    {
        if ((uint)length > (uint)_rest.Length)
            throw new InvalidDataException($"A field of the request has {length} bytes, but {_rest.Length} remain.");
        var taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
