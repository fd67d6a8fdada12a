using System.Security.Cryptography;
using System.Text.Json;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>
/// The data that one batch moves between shards. It is stored in the target's log as protocol buffers. See <c>TransferPayload</c> in
/// <c>aggregates.proto</c>.
/// </summary>
internal sealed record TransferPayload(int Version, TransferBatch Batch, ShardPart Aggregates, ReadOnlyMemory<byte> Sessions)
{
    public bool IsChecked { get; init; }

    /// <summary>The source's position before this page; null if the payload is a whole batch from memory.</summary>
    public string? After { get; init; }

    /// <summary>The source's position after this page; null if the batch is complete with it.</summary>
    public string? Next { get; init; }

    /// <summary>The rows of a page of keys; otherwise null.</summary>
    public KeyPart? Keys { get; init; }

    public static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexString(SHA256.HashData(bytes), 0, 16);

    /// <summary>Throws <see cref="System.Runtime.Serialization.SerializationException"/> for malformed bytes.</summary>
    public static TransferPayload Read(byte[] bytes)
    {
        var (version, batch, aggregates, sessions) = (0, (TransferBatch?)null, new ShardPart([]), ReadOnlyMemory<byte>.Empty);
        var (isChecked, after, next, keys) = (false, (string?)null, (string?)null, (KeyPart?)null);
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            if (reader.Field == 1)
                version = reader.Small(int.MaxValue);
            else if (reader.Field == 2)
                batch = ReadBatch(reader.Bytes().Span);
            else if (reader.Field == 3)
                aggregates = PartCodec.Read(reader.Bytes());
            else if (reader.Field == 4)
                sessions = reader.Bytes();
            else if (reader.Field == 5)
                isChecked = reader.Bool();
            else if (reader.Field == 6)
                after = reader.String();
            else if (reader.Field == 7)
                next = reader.String();
            else if (reader.Field == 330)
                keys = KeyPart.Read(reader.Bytes());
        }

        return new TransferPayload(
            version, batch ?? throw ProtoReader.Malformed("a transfer payload has no transfer id"), aggregates, sessions)
        {
            IsChecked = isChecked,
            After = after,
            Next = next,
            Keys = keys,
        };
    }

    public byte[] Write()
    {
        var (batch, aggregates) = (JsonSerializer.SerializeToUtf8Bytes(Batch, ReflectedJson.Options), PartCodec.Write(Aggregates));
        var writer = new ProtoWriter(32 + batch.Length + aggregates.Length + Sessions.Length);
        writer.Int64(1, Version);
        writer.Bytes(2, batch);
        writer.Bytes(3, aggregates);
        writer.Bytes(4, Sessions.Span);
        writer.Bool(5, IsChecked);
        if (After is not null)
            writer.String(6, After, keepEmpty: true);
        writer.String(7, Next);
        writer.Bytes(330, Keys?.Write());
        return writer.ToArray();
    }

    private static TransferBatch? ReadBatch(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<TransferBatch>(json, ReflectedJson.Options);
        }
        catch (JsonException malformed)
        {
            throw ProtoReader.Malformed(malformed.Message.TrimEnd('.'));
        }
    }
}
