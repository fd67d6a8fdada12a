using System.Buffers;
using System.Collections.Concurrent;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Json.Plain;

/// <summary>
/// Writes and reads <see cref="PayloadFormatVersion.Fourth"/> directly as UTF-8, for the types that have one of the
/// <see cref="PlainShapes"/>. It either gives the same result as Json.NET or declines, so all errors and warnings come from Json.NET.
/// </summary>
internal sealed class PlainJson(PlainShapes shapes)
{
    private const int MaxSpareBytes = 64 * 1024;

    // The types that Json.NET has read as the root of a payload, by their PlainRecord.Head.
    private readonly ConcurrentDictionary<byte[], PlainRecord>.AlternateLookup<ReadOnlySpan<byte>> _roots =
        new ConcurrentDictionary<byte[], PlainRecord>(BytesComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>Writes a request or a reply as <see cref="UserJson"/> does; returns null if the value is not plain.</summary>
    public byte[]? TryWrite(object value, PayloadUse use, byte formatByte, int reservedBytes)
    {
        if (shapes.OfRoot(value.GetType()) is not { } root)
            return null;
        var session = PayloadSession.Current;
        var json = session.SpareBytes ?? new ArrayBufferWriter<byte>(1024);
        session.SpareBytes = null;
        try
        {
            json.Write(root.Head);
            if (!root.TryWriteMembers(new PlainOutput(json, use, PayloadSession.Rules.IsCompared), value, isRoot: true))
                return null;
            var bytes = new byte[reservedBytes + 1 + json.WrittenCount];
            bytes[reservedBytes] = formatByte;
            json.WrittenSpan.CopyTo(bytes.AsSpan(reservedBytes + 1));
            return bytes;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return null;
        }
        finally
        {
            json.ResetWrittenCount();
            session.SpareBytes = json.Capacity <= MaxSpareBytes ? json : null;
        }
    }

    /// <summary>Reads JSON that has all members of its type, in their order; returns null for any other.</summary>
    public object? TryRead(ReadOnlySpan<byte> json)
    {
        var name = json = json is [.. var state, UnknownMembers.StateMark] ? state : json;
        if (json is not [UserJson.CompleteMark, .., (byte)'}'] || !PlainShape.Skip(ref name, " {\"$type\":\""u8)
            || !_roots.TryGetValue(json[..(json.Length - name.Length + name.IndexOf((byte)'"') + 1)], out var root))
        {
            return null;
        }

        try
        {
            AllowedTypes.Check(root.Type);
            json = json[root.Head.Length..];
            return root.ReadMembers(ref json, isRoot: true) is { } value && json.IsEmpty ? value : null;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Records the type that Json.NET has read from a payload, so that this class never resolves a name from the data.</summary>
    public void Learn(ReadOnlySpan<byte> json, Type type)
    {
        if (json is [UserJson.CompleteMark, ..] && shapes.OfRoot(type) is { } root && json.StartsWith(root.Head))
            _roots.Dictionary.GetOrAdd(root.Head, root);
    }
}
