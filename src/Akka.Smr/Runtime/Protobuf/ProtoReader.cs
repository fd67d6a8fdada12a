using System.Buffers.Binary;
using System.Runtime.Serialization;
using System.Text;

namespace Akka.Smr.Runtime.Protobuf;

/// <summary>
/// Reads untrusted protocol buffers. Any malformed input causes a <see cref="SerializationException"/>, and allocations are bounded by the
/// size of the input. Byte fields refer to the source. Fields that the caller does not read are skipped, because a newer version may have
/// written them.
/// </summary>
internal ref struct ProtoReader(ReadOnlyMemory<byte> source)
{
    public const int Varint = 0;
    public const int Fixed = 1;
    public const int Delimited = 2;
    private const int Fixed32 = 5;

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly ReadOnlyMemory<byte> _source = source;
    private readonly ReadOnlySpan<byte> _bytes = source.Span;
    private int _position;
    private int _fieldStart;
    private int _wireType;
    private bool _isRead = true;

    /// <summary>The number of the current field.</summary>
    public int Field { get; private set; }

    /// <summary>Moves to the next field, skipping the current one if it was not read. Returns false at the end.</summary>
    public bool Next()
    {
        if (!_isRead)
            Skip();
        if (_position == _bytes.Length)
            return false;

        _fieldStart = _position;
        var tag = ReadVarint();
        if (tag is < 8 or > uint.MaxValue)
            throw Malformed("a field has no number");
        Field = (int)(tag >> 3);
        _wireType = (int)(tag & 7);
        _isRead = false;
        return true;
    }

    public ulong UInt64()
    {
        Expect(Varint);
        return ReadVarint();
    }

    public long Int64() => (long)UInt64();

    /// <summary>Reads a number that must not be negative.</summary>
    public long Count()
    {
        var value = Int64();
        return value >= 0 ? value : throw Malformed($"field {Field} is negative");
    }

    /// <summary>Reads a number between zero and <paramref name="max"/>, for the value of an enum or a small type.</summary>
    public int Small(int max)
    {
        var value = UInt64();
        return value <= (ulong)max ? (int)value : throw Malformed($"field {Field} is {value}, and the maximum is {max}");
    }

    public bool Bool() => UInt64() != 0;

    public ulong Fixed64()
    {
        Expect(Fixed);
        return BinaryPrimitives.ReadUInt64LittleEndian(ReadRaw(sizeof(ulong)).Span);
    }

    public ReadOnlyMemory<byte> Bytes()
    {
        Expect(Delimited);
        return ReadDelimited();
    }

    public string String()
    {
        try
        {
            return StrictUtf8.GetString(Bytes().Span);
        }
        catch (DecoderFallbackException)
        {
            throw Malformed($"field {Field} is not valid UTF-8");
        }
    }

    /// <summary>Returns the current field as it is encoded, with its number.</summary>
    public ReadOnlySpan<byte> WholeField()
    {
        Skip();
        return _bytes[_fieldStart.._position];
    }

    /// <summary>Returns a reader of the nested message.</summary>
    public ProtoReader Message() => new(Bytes());

    public static SerializationException Malformed(string what) => new($"The bytes are malformed: {what}.");

    private void Expect(int wireType)
    {
        if (_wireType != wireType)
            throw Malformed($"field {Field} has wire type {_wireType}");
        _isRead = true;
    }

    private void Skip()
    {
        _isRead = true;
        switch (_wireType)
        {
            case Varint:
                ReadVarint();
                break;
            case Fixed:
                ReadRaw(sizeof(ulong));
                break;
            case Delimited:
                ReadDelimited();
                break;
            case Fixed32:
                ReadRaw(sizeof(uint));
                break;
            default:
                throw Malformed($"field {Field} has wire type {_wireType}");
        }
    }

    private ReadOnlyMemory<byte> ReadDelimited() => ReadRaw(ReadVarint());

    private ReadOnlyMemory<byte> ReadRaw(ulong count)
    {
        if (count > (ulong)(_bytes.Length - _position))
            throw Malformed("the input ends too early");
        var taken = _source.Slice(_position, (int)count);
        _position += (int)count;
        return taken;
    }

    private ulong ReadVarint()
    {
        var value = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            if (_position == _bytes.Length)
                throw Malformed("the input ends too early");
            var next = _bytes[_position++];
            if (shift == 63 && next > 1)
                break;
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }

        throw Malformed("a number is too long");
    }
}
