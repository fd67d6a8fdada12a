using System.Buffers.Binary;
using System.Net.Sockets;
using System.Numerics;
using static Released.Support;

namespace Released;

/// <summary>A transactional producer whose id outlives its process, as that of a client which runs through the servers' upgrade.</summary>
internal sealed record Producer(string Name, long Id, short Epoch);

/// <summary>The few requests of Kafka that transactions need, each in its oldest version. They all use partition 0.</summary>
internal sealed class Kafka(Node node)
{
    private static readonly byte[] One = Number(1, 4), Partition = Number(0, 4);

    /// <summary>InitProducerId. A transaction may stay open for a day in which the group has a leader.</summary>
    public async Task<Producer> Register(string name)
    {
        var reply = await Call(22, 0, [.. String(name), .. Number(86_400_000, 4)], errorAt: 4);
        return new Producer(
            name, BinaryPrimitives.ReadInt64BigEndian(reply.AsSpan(6)), BinaryPrimitives.ReadInt16BigEndian(reply.AsSpan(14)));
    }

    /// <summary>AddPartitionsToTxn, and Produce with one record.</summary>
    public async Task Send(Producer producer, string topic, int sequence, string text)
    {
        await Call(24, 0, [.. Of(producer), .. One, .. String(topic), .. One, .. Partition], errorAt: 18 + topic.Length);
        byte[] value = Bytes(text), time = Number(1_700_000_000_000, 8);
        byte[] record = [0, 0, 0, 1, (byte)(2 * value.Length), .. value, 0];
        byte[] body =
        [
            0, 0x10, .. new byte[4], .. time, .. time, .. Number(producer.Id, 8), .. Number(producer.Epoch, 2),
            .. Number(sequence, 4), .. One,
            (byte)(2 * record.Length), .. record,
        ];
        var crc = ~body.Aggregate(uint.MaxValue, BitOperations.Crc32C);
        byte[] batch = [.. Number(0, 8), .. Number(body.Length + 9, 4), .. Number(-1, 4), 2, .. Number(crc, 4), .. body];
        await Call(
            0, 3,
            [
                .. String(producer.Name), .. Number(-1, 2), .. Number(60_000, 4), .. One, .. String(topic), .. One, .. Partition,
                .. Number(batch.Length, 4), .. batch,
            ],
            errorAt: 14 + topic.Length);
    }

    /// <summary>EndTxn.</summary>
    public Task End(Producer producer, bool commits) => Call(26, 0, [.. Of(producer), (byte)(commits ? 1 : 0)], errorAt: 4);

    /// <summary>DescribeConfigs. The value is the reply's last text, before three flags.</summary>
    public async Task<string> Get(string topic, string key)
    {
        var reply = await Call(32, 0, [.. One, 2, .. String(topic), .. One, .. String(key)], errorAt: 8);
        return Text(reply[(reply.AsSpan().IndexOf(String(key)) + key.Length + 4)..^3]);
    }

    private static byte[] Of(Producer producer) => [.. String(producer.Name), .. Number(producer.Id, 8), .. Number(producer.Epoch, 2)];

    private static byte[] String(string text) => [.. Number(text.Length, 2), .. Bytes(text)];

    private static byte[] Number(long value, int bytes) => [.. Enumerable.Range(1, bytes).Select(i => (byte)(value >> 8 * (bytes - i)))];

    /// <summary>Sends a request to the topics' leader. It repeats one that a client would repeat, and throws for any other error.</summary>
    private async Task<byte[]> Call(int api, int version, byte[] body, int errorAt)
    {
        var reply = Array.Empty<byte>();
        var error = 0;
        await Until($"Kafka's request {api} is answered", async () =>
        {
            using var socket = new TcpClient("127.0.0.1", await node.KafkaPort());

            // Like any client, it begins with ApiVersions.
            await Exchange(socket.GetStream(), 18, 0, []);
            reply = await Exchange(socket.GetStream(), api, version, body);
            return (error = BinaryPrimitives.ReadInt16BigEndian(reply.AsSpan(errorAt))) is not (6 or 7 or 14 or 15 or 16 or 51);
        });
        return error == 0 ? reply : throw new InvalidOperationException($"Kafka's request {api} has error {error}");
    }

    private static async Task<byte[]> Exchange(Stream stream, int api, int version, byte[] body)
    {
        byte[] request = [.. Number(body.Length + 10, 4), .. Number(api, 2), .. Number(version, 2), .. One, .. String(""), .. body];
        await stream.WriteAsync(request);
        var header = new byte[8];
        await stream.ReadExactlyAsync(header);
        var reply = new byte[BinaryPrimitives.ReadInt32BigEndian(header) - 4];
        await stream.ReadExactlyAsync(reply);
        return reply;
    }
}
