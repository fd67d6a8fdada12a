using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Model;

/// <summary>
/// The subscriptions and assignments that Kafka's consumers exchange through their group. It writes version 0, and reads the fields with
/// which all versions begin. Another member's malformed bytes yield what precedes the fault.
/// </summary>
internal static class ConsumerProtocol
{
    public const string Type = "consumer";
    public const string Assignor = "range";

    public static ByteString WriteSubscription(string topic) => Write([Text(topic)]);

    public static ByteString WriteAssignment(IEnumerable<(string Topic, int[] Partitions)> topics) => Write(
        [.. topics.Select(static byte[] (one) =>
            [.. Text(one.Topic), .. Number(one.Partitions.Length), .. one.Partitions.SelectMany(Number)])]);

    public static List<string> ReadSubscription(ByteString bytes)
    {
        var topics = new List<string>();
        var rest = bytes.Span[Math.Min(sizeof(short), bytes.Length)..];
        for (var left = ReadNumber(ref rest); left > 0 && ReadText(ref rest) is { } topic; left--)
            topics.Add(topic);
        return topics;
    }

    public static HashSet<string> TopicsOf(IEnumerable<NamedBytes> protocols) =>
        [.. protocols.SelectMany(static protocol => ReadSubscription(protocol.Data))];

    public static List<(string Topic, int Partition)> ReadAssignment(ByteString bytes)
    {
        var partitions = new List<(string, int)>();
        var rest = bytes.Span[Math.Min(sizeof(short), bytes.Length)..];
        for (var topics = ReadNumber(ref rest); topics > 0 && ReadText(ref rest) is { } topic; topics--)
        {
            for (var left = ReadNumber(ref rest); left > 0 && ReadNumber(ref rest) is >= 0 and var partition; left--)
                partitions.Add((topic, partition));
        }

        return partitions;
    }

    /// <summary>Writes the version, a list, and empty user data.</summary>
    private static ByteString Write(byte[][] items) =>
        UnsafeByteOperations.UnsafeWrap((byte[])[0, 0, .. Number(items.Length), .. items.SelectMany(static item => item), .. Number(0)]);

    private static byte[] Number(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private static byte[] Text(string text) =>
        [.. Number(Encoding.UTF8.GetByteCount(text))[sizeof(short)..], .. Encoding.UTF8.GetBytes(text)];

    private static int ReadNumber(ref ReadOnlySpan<byte> rest)
    {
        if (!BinaryPrimitives.TryReadInt32BigEndian(rest, out var value))
            return -1;
        rest = rest[sizeof(int)..];
        return value;
    }

    private static string? ReadText(ref ReadOnlySpan<byte> rest)
    {
        if (!BinaryPrimitives.TryReadUInt16BigEndian(rest, out var length) || length > rest.Length - sizeof(short))
            return null;
        var text = Encoding.UTF8.GetString(rest.Slice(sizeof(short), length));
        rest = rest[(sizeof(short) + length)..];
        return text;
    }
}
