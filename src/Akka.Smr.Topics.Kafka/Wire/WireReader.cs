using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>Reads one request. Throws <see cref="InvalidDataException"/> before it allocates for a length that the request lacks.</summary>
internal sealed class WireReader
{
    /// <summary>The limit for all arrays of a request together. An element takes more memory, and more work, than its bytes.</summary>
    public const int MaxElements = 50_000;

    private Memory<byte> _rest;
    private int _elements;

    /// <summary>Reads the header of a request that has no size prefix.</summary>
    public WireReader(Memory<byte> request)
    {
        _rest = request;
        (Key, Version, CorrelationId, ClientId) = ((ApiKey)Int16(), Int16(), Int32(), String());
    }

    public ApiKey Key { get; }

    public short Version { get; }

    public int CorrelationId { get; }

    public string ClientId { get; }

    public bool Boolean() => Int8() != 0;

    public byte Int8() => Take(1).Span[0];

    public short Int16() => BinaryPrimitives.ReadInt16BigEndian(Take(sizeof(short)).Span);

    public int Int32() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)).Span);

    public long Int64() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)).Span);

    /// <summary>Skips a field that has no meaning here, in the versions that have it.</summary>
    public void Skip(int bytes, int since = 0, int until = int.MaxValue) => Take(Version >= since && Version <= until ? bytes : 0);

    /// <summary>Reads a string, with null as empty.</summary>
    public string String() => NullableString() ?? "";

    public string? NullableString()
    {
        var length = Int16();
        if (length == -1)
            return null;

        // Replacing invalid bytes would give different groups the same name.
        var bytes = Take(length).Span;
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw new InvalidDataException("A string is not valid UTF-8.");
    }

    /// <summary>Returns a part of the request without copying it, with null as empty.</summary>
    public Memory<byte> Bytes() => Int32() is not -1 and var length ? Take(length) : default;

    /// <summary>Reads an array, with null as empty.</summary>
    public List<T> Array<T>(Func<T> read) => NullableArray(read) ?? [];

    public List<T>? NullableArray<T>(Func<T> read)
    {
        var count = Int32();
        if (count == -1)
            return null;
        if (count < 0 || count > MaxElements - _elements)
            throw new InvalidDataException($"An array declares {count} elements, but a request may have only {MaxElements} in total.");
        _elements += count;
        var items = new List<T>();
        while (items.Count < count)
            items.Add(read());
        return items;
    }

    /// <summary>
    /// Reads an array of topics, each with an array of partitions. The callback gets the topic and the partition's index.
    /// </summary>
    public List<T> Partitions<T>(Func<string, int, T> read) => NullablePartitions(read) ?? [];

    public List<T>? NullablePartitions<T>(Func<string, int, T> read) => NullableArray(() =>
    {
        // A command repeats the name for each partition, so a longer one would multiply the request's size.
        const int MaxTopicLength = 512;
        var topic = String();
        return topic.Length <= MaxTopicLength
            ? Array(() => read(topic, Int32()))
            : throw new InvalidDataException($"A topic's name has {topic.Length} characters, but the limit is {MaxTopicLength}.");
    })?.SelectMany(static partitions => partitions).ToList();

    private Memory<byte> Take(int length)
    {
        if ((uint)length > (uint)_rest.Length)
            throw new InvalidDataException($"A field of the request has {length} bytes, but {_rest.Length} remain.");
        var taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
