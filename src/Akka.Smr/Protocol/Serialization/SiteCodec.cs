using System.Text.Json;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Serializes the control messages of sites and a node's stored state, as JSON in which a reader skips unknown members. A cut repeats names
/// and addresses for each shard, so large messages are compressed, and a thousand shards fit in a frame.
/// </summary>
internal static class SiteCodec
{
    private const int MinCompressedBytes = 4096;
    private const int MaxBytes = 16 << 20;

    // Bounds what a false length makes a reader allocate.
    private const int MaxRatio = 200;

    private static readonly JsonSerializerOptions Options = new(ReflectedJson.Options)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static byte[] Write<T>(T message)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(message, Options);
        var body = json.Length >= MinCompressedBytes && Compression.TryCompress(json, out var compressed)
            && json.Length <= (long)MaxRatio * compressed.Length ? compressed : json;
        var writer = new ProtoWriter(body.Length + 16);
        writer.Bytes(1, body);
        writer.Int64(2, body == json ? 0 : json.Length);
        return writer.ToArray();
    }

    public static T Read<T>(ReadOnlyMemory<byte> bytes)
    {
        var (body, length) = (default(ReadOnlyMemory<byte>), 0);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                body = reader.Bytes();
            else if (reader.Field == 2)
                length = reader.Small(int.MaxValue);
        }

        var json = length == 0 ? body : Compression.Decompress(body.Span, length, (int)Math.Min(MaxBytes, (long)MaxRatio * body.Length));
        try
        {
            return JsonSerializer.Deserialize<T>(json.Span, Options) ?? throw ProtoReader.Malformed("a site's message is null");
        }
        catch (JsonException malformed)
        {
            throw ProtoReader.Malformed(malformed.Message.TrimEnd('.'));
        }
    }
}
