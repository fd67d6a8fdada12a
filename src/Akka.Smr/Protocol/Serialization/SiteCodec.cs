using System.Buffers.Binary;
using System.Text.Json;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Serializes the control messages of sites and a node's stored state. They are JSON, in which a reader skips unknown members. A cut
/// repeats names and addresses for each shard, so large messages are compressed, and a thousand shards fit in a frame.
/// <para>Layout: the length of the JSON as four little-endian bytes, or zero if it is not compressed; then the JSON or its Brotli.</para>
/// </summary>
internal static class SiteCodec
{
    private const int MinCompressedBytes = 1024;
    private const int MaxBytes = 16 << 20;

    private static readonly JsonSerializerOptions Options = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static byte[] Write<T>(T message)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(message, Options);
        var body = json.Length >= MinCompressedBytes && Compression.TryCompress(json, out var compressed) ? compressed : json;
        var bytes = new byte[sizeof(int) + body.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, body == json ? 0 : json.Length);
        body.CopyTo(bytes, sizeof(int));
        return bytes;
    }

    public static T Read<T>(ReadOnlyMemory<byte> bytes)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(bytes.Span, out var length))
            throw ProtoReader.Malformed("a site's message is truncated");
        var body = bytes.Span[sizeof(int)..];
        try
        {
            return JsonSerializer.Deserialize<T>(length == 0 ? body : Compression.Decompress(body, length, MaxBytes), Options)
                ?? throw ProtoReader.Malformed("a site's message is null");
        }
        catch (JsonException malformed)
        {
            throw ProtoReader.Malformed(malformed.Message.TrimEnd('.'));
        }
    }
}
