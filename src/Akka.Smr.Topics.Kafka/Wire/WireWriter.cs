using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>Writes responses into a pooled buffer.</summary>
internal sealed class WireWriter : IDisposable
{
    private const int MinBufferBytes = 1024;
    private const int MaxMessageLength = 1000;

    private byte[] _buffer = [];
    private int _length, _start;

    /// <summary>The version of the current response.</summary>
    public short Version { get; private set; }

    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, _length);

    /// <summary>Starts a response. <see cref="End"/> fills in its size.</summary>
    public void Begin(WireReader request)
    {
        (Version, _start) = (request.Version, _length);
        Int32(0).Int32(request.CorrelationId);
    }

    public void End() => BinaryPrimitives.WriteInt32BigEndian(_buffer.AsSpan(_start), _length - _start - sizeof(int));

    /// <summary>Returns null for an earlier version, so that <c>Since(2)?.Int32(x)</c> writes a field only where it exists.</summary>
    public WireWriter? Since(int version) => Version >= version ? this : null;

    /// <summary>Writes the throttle time, which is always zero.</summary>
    public WireWriter Throttle(int since = 0) => Version >= since ? Int32(0) : this;

    public WireWriter Error(KafkaError error) => Int16((short)error);

    /// <summary>Writes an error's text, or null for none. It may quote the request, so it is shortened to fit a string.</summary>
    public WireWriter Message(string? text) => String(string.IsNullOrEmpty(text) ? null : text[..Math.Min(text.Length, MaxMessageLength)]);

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
        if (value is null)
            return Int16(-1);
        var length = checked((short)Encoding.UTF8.GetByteCount(value));
        Encoding.UTF8.GetBytes(value, Int16(length).Append(length));
        return this;
    }

    public WireWriter Bytes(ReadOnlySpan<byte> value) => Int32(value.Length).Raw(value);

    public WireWriter Raw(ReadOnlySpan<byte> value)
    {
        value.CopyTo(Append(value.Length));
        return this;
    }

    public WireWriter EmptyArray() => Int32(0);

    public WireWriter Array<T>(IEnumerable<T> items, Action<T> write)
    {
        var (countAt, count) = (_length, 0);
        Int32(0);
        foreach (var item in items)
        {
            write(item);
            count++;
        }

        BinaryPrimitives.WriteInt32BigEndian(_buffer.AsSpan(countAt), count);
        return this;
    }

    /// <summary>Writes an array whose elements each need a command or a query. They run one at a time.</summary>
    public async Task ArrayInTurn<T>(IReadOnlyCollection<T> items, Func<T, Task> write)
    {
        Int32(items.Count);
        foreach (var item in items)
            await write(item).ConfigureAwait(false);
    }

    /// <summary>Writes an array of topics, each with an array of partitions. The callback gets a position in the given list.</summary>
    public WireWriter Partitions(IEnumerable<(string Topic, int Partition)> partitions, Action<int> write) => Array(
        partitions.Index().GroupBy(static each => each.Item.Topic, StringComparer.Ordinal),
        topic => String(topic.Key).Array(topic, each =>
        {
            Int32(each.Item.Partition);
            write(each.Index);
        }));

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
