using System.Buffers.Binary;
using System.Runtime.Serialization;
using System.Text;

namespace KeyValue.Store;

/// <summary>Reads the output of <see cref="StoreWriter"/>. Throws <see cref="SerializationException"/> for malformed input.</summary>
internal ref struct StoreReader(ReadOnlySpan<byte> bytes)
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
    private ReadOnlySpan<byte> _rest = bytes;

    /// <summary>True if all bytes have been read.</summary>
    public readonly bool IsAtEnd => _rest.IsEmpty;

    public string? ReadOptional()
    {
        var length = BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)));
        if (length == -1)
            return null;
        try
        {
            return Strict.GetString(Take(length));
        }
        catch (DecoderFallbackException failure)
        {
            throw new SerializationException("A string is not valid UTF-8.", failure);
        }
    }

    public string Read() => ReadOptional() ?? throw new SerializationException("A required string is null.");

    public long ReadNumber() => BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)));

    /// <summary>Throws if unread bytes remain.</summary>
    public readonly void End()
    {
        if (!IsAtEnd)
            throw new SerializationException($"The message has {_rest.Length} unexpected trailing bytes.");
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > _rest.Length)
            throw new SerializationException("The message is truncated.");
        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }
}
