using System.Buffers;

namespace Akka.Smr.Topics.Batches;

/// <summary>A pooled buffer for decompressed records, which refuses to grow beyond a limit.</summary>
internal sealed class BoundedBuffer(int limit) : IDisposable
{
    private byte[] _array = [];
    private int _length;

    public ReadOnlySpan<byte> Written => _array.AsSpan(0, _length);

    public int Remaining => limit - _length;

    /// <summary>Returns at least <paramref name="bytes"/> of free space.</summary>
    public Span<byte> Reserve(int bytes)
    {
        if ((uint)bytes > (uint)Remaining)
            throw TooLarge();
        if (_length + bytes > _array.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_length + bytes);
            Written.CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_array);
            _array = larger;
        }

        return _array.AsSpan(_length..Math.Min(limit, _array.Length));
    }

    public void Advance(int bytes) => _length += bytes;

    public InvalidBatchException TooLarge() =>
        new(BatchFault.TooLarge, $"The record batch decompresses to more than {limit} bytes. Lower the producer's batch size.");

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_array);
        (_array, _length) = ([], 0);
    }
}
