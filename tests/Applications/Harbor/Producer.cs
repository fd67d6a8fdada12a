using System.Buffers.Binary;
using System.Net.Sockets;
using System.Numerics;
using System.Text;

namespace Released;

/// <summary>An idempotent Kafka producer whose id outlives its process, like that of a client during an upgrade.</summary>
internal sealed record Producer(long Id, short Epoch)
{
    private const string Topic = "clicks";

    /// <summary>InitProducerId, version 0.</summary>
    public static async Task<Producer> Register(int port)
    {
        var reply = await Call(port, 22, 0, [.. Number(-1, 2), .. Number(60_000, 4)]);
        return BinaryPrimitives.ReadInt16BigEndian(reply.AsSpan(4)) is not 0 and var error
            ? throw new InvalidOperationException($"Kafka error {error}")
            : new Producer(BinaryPrimitives.ReadInt64BigEndian(reply.AsSpan(6)), BinaryPrimitives.ReadInt16BigEndian(reply.AsSpan(14)));
    }

    /// <summary>Produce, version 3, with one record. Returns its offset, or the error.</summary>
    public async Task<string> Send(int port, int sequence)
    {
        byte[] value = Encoding.UTF8.GetBytes($"click {sequence}"), time = Number(1_700_000_000_000, 8);
        byte[] record = [0, 0, 0, 1, (byte)(2 * value.Length), .. value, 0];
        byte[] body =
        [
            .. new byte[6], .. time, .. time, .. Number(Id, 8), .. Number(Epoch, 2), .. Number(sequence, 4), .. Number(1, 4),
            (byte)(2 * record.Length), .. record,
        ];
        var crc = ~body.Aggregate(uint.MaxValue, BitOperations.Crc32C);
        byte[] batch = [.. Number(0, 8), .. Number(body.Length + 9, 4), .. Number(-1, 4), 2, .. Number(crc, 4), .. body];
        var reply = await Call(port, 0, 3,
        [
            .. Number(-1, 2), .. Number(-1, 2), .. Number(60_000, 4), .. Number(1, 4),
            .. Number(Topic.Length, 2), .. Encoding.UTF8.GetBytes(Topic),
            .. Number(1, 4), .. Number(0, 4), .. Number(batch.Length, 4), .. batch,
        ]);
        return BinaryPrimitives.ReadInt16BigEndian(reply.AsSpan(14 + Topic.Length)) is not 0 and var error
            ? $"error {error}"
            : $"offset {BinaryPrimitives.ReadInt64BigEndian(reply.AsSpan(16 + Topic.Length))}";
    }

    private static byte[] Number(long value, int bytes) => [.. Enumerable.Range(1, bytes).Select(i => (byte)(value >> 8 * (bytes - i)))];

    private static async Task<byte[]> Call(int port, int api, int version, byte[] body)
    {
        using var socket = new TcpClient("127.0.0.1", port);
        byte[] request =
            [.. Number(body.Length + 10, 4), .. Number(api, 2), .. Number(version, 2), .. Number(1, 4), .. Number(0, 2), .. body];
        await socket.GetStream().WriteAsync(request);
        var header = new byte[8];
        await socket.GetStream().ReadExactlyAsync(header);
        var reply = new byte[BinaryPrimitives.ReadInt32BigEndian(header) - 4];
        await socket.GetStream().ReadExactlyAsync(reply);
        return reply;
    }
}
