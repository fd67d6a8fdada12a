using System.Buffers;

namespace Akka.Remote.Sockets.IO;

/// <summary>A first-in, first-out queue of bytes in one pooled array. An empty queue holds no memory. It is not thread-safe.</summary>
internal sealed class ByteQueue
{
    private const int MinCapacity = 4096;

    private byte[] _array = [];
    private int _start;

    public int Length { get; private set; }

    /// <summary>The queued bytes. The span is valid until the next change.</summary>
    public ReadOnlySpan<byte> Bytes => _array.AsSpan(_start, Length);

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > _array.Length - _start - Length)
            MakeRoom(checked(Length + bytes.Length));
        bytes.CopyTo(_array.AsSpan(_start + Length));
        Length += bytes.Length;
    }

    /// <summary>Removes bytes from the front.</summary>
    public void Remove(int count)
    {
        (_start, Length) = (_start + count, Length - count);
        if (Length == 0)
            Replace([]);
    }

    public void Clear() => Remove(Length);

    /// <summary>Moves the bytes to the front of an array with spare room, so that the cost of moving is amortized.</summary>
    private void MakeRoom(int length)
    {
        var array = ArrayPool<byte>.Shared.Rent((int)Math.Clamp(length + (Length / 2L), MinCapacity, Array.MaxLength));
        Bytes.CopyTo(array);
        Replace(array);
    }

    private void Replace(byte[] array)
    {
        if (_array.Length > 0)
            ArrayPool<byte>.Shared.Return(_array);
        (_array, _start) = (array, 0);
    }
}
