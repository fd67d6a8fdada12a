using System.Buffers.Binary;
using System.Text;

namespace KeyValue.Store;

/// <summary>Writes the fields of a message into an array of exactly the right size, which the caller computes in advance.</summary>
internal ref struct StoreWriter(int bytes)
{
    private const int Absent = -1;
    private readonly byte[] _buffer = new byte[bytes];
    private int _at;

    /// <summary>The written bytes, which fill the whole array.</summary>
    public readonly byte[] Bytes => _buffer;

    /// <summary>Returns the encoded size of a string: a length prefix and its UTF-8 bytes.</summary>
    public static int SizeOf(string? text) => sizeof(int) + (text is null ? 0 : Encoding.UTF8.GetByteCount(text));

    /// <summary>Encodes a message that consists only of strings.</summary>
    public static byte[] Texts(params ReadOnlySpan<string?> texts)
    {
        var size = 0;
        foreach (var text in texts)
            size += SizeOf(text);
        var writer = new StoreWriter(size);
        foreach (var text in texts)
            writer.Write(text);
        return writer.Bytes;
    }

    public void Write(string? text)
    {
        var length = Absent;
        if (text is not null)
            length = Encoding.UTF8.GetBytes(text, _buffer.AsSpan(_at + sizeof(int)));
        BinaryPrimitives.WriteInt32LittleEndian(_buffer.AsSpan(_at), length);
        _at += sizeof(int) + Math.Max(length, 0);
    }

    public void Write(long number)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(_at), number);
        _at += sizeof(long);
    }
}
