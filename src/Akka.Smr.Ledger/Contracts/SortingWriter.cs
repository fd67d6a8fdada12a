using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.Ledger.Contracts;

/// <summary>
/// Serializes one value, and sorts the items of its hash-ordered collections by their JSON, because the hash of a string differs between
/// processes. Each collection is sorted in the output, right after it is written. A converter could do that too, but it would turn off
/// the library's attributes for numbers in collections.
/// </summary>
internal sealed class SortingWriter(Utf8JsonWriter writer, ArrayBufferWriter<byte> output)
{
    // System.Text.Json passes no context to a contract's callbacks.
    [ThreadStatic]
    private static SortingWriter? _current;

    private readonly Stack<int> _starts = [];

    /// <summary>Adds the callbacks to the contract of a collection. The declared type may be an interface.</summary>
    public static void Apply(JsonTypeInfo contract)
    {
        if (contract.Kind is not (JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary))
            return;
        contract.OnSerializing += static collection => WriterOf(collection)?.OnStart();
        contract.OnSerialized += static collection => WriterOf(collection)?.OnEnd();
    }

    public static byte[] Serialize(object? value, Type type, JsonSerializerOptions options)
    {
        var (output, outer) = (new ArrayBufferWriter<byte>(), _current);
        using var writer = new Utf8JsonWriter(output);
        _current = new SortingWriter(writer, output);
        try
        {
            JsonSerializer.Serialize(writer, value, type, options);
            return output.WrittenSpan.ToArray();
        }
        finally
        {
            _current = outer;
        }
    }

    private static SortingWriter? WriterOf(object collection) => CanonicalOrder.IsHashOrdered(collection.GetType()) ? _current : null;

    /// <summary>Sorts the items of an array or the entries of an object. That keeps the length.</summary>
    private static void Sort(Span<byte> json)
    {
        List<byte[]> items = [];
        var reader = new Utf8JsonReader(json);
        reader.Read();
        while (reader.Read() && reader.CurrentDepth > 0)
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            items.Add(json[start..(int)reader.BytesConsumed].ToArray());
        }

        items.Sort(static (one, other) => one.AsSpan().SequenceCompareTo(other));
        var rest = json[1..^1];
        foreach (var item in items)
        {
            item.CopyTo(rest);
            if (rest.Length > item.Length)
                rest[item.Length] = (byte)',';
            rest = rest[Math.Min(rest.Length, item.Length + 1)..];
        }
    }

    private void OnStart()
    {
        writer.Flush();
        _starts.Push(output.WrittenCount);
    }

    private void OnEnd()
    {
        writer.Flush();

        // A separator may precede the collection. Nothing was written if a converter has used another writer.
        var written = MemoryMarshal.AsMemory(output.WrittenMemory).Span[_starts.Pop()..].TrimStart((byte)',');
        if (!written.IsEmpty)
            Sort(written);
    }
}
