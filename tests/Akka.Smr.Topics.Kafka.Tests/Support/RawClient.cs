using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Akka.Smr.Topics.Kafka.Wire;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Support;

/// <summary>Sends requests that a real client would not send, to a listener of the tests.</summary>
internal sealed class RawClient : IDisposable
{
    private readonly TcpClient _socket = new() { NoDelay = true, ReceiveTimeout = (int)Polling.DefaultTimeout.TotalMilliseconds };

    public RawClient(string server) => _socket.Connect(IPEndPoint.Parse(server));

    /// <summary>Returns a request with its size prefix.</summary>
    public static byte[] Request(ApiKey key, short version, Action<WireWriter>? body = null)
    {
        using var to = new WireWriter();
        to.Int32(0).Int16((short)key).Int16(version).Int32(7).String("raw");
        body?.Invoke(to);
        to.End();
        return to.Written.ToArray();
    }

    public static byte[] Produce(string topic, byte[] batch, short acks = -1) =>
        Request(ApiKey.Produce, 3, to => to.String(null).Int16(acks).Int32(0).Partitions([(topic, 0)], _ => to.Bytes(batch)));

    public RawClient Send(byte[] bytes)
    {
        _socket.GetStream().Write(bytes);
        return this;
    }

    public byte[] ReadFrame() => Read(BinaryPrimitives.ReadInt32BigEndian(Read(sizeof(int))));

    /// <summary>Returns the body of the next response. The reader expects a request's header, so it gets an empty one.</summary>
    public WireReader Response() => new((byte[])[.. new byte[10], .. ReadFrame()[sizeof(int)..]]);

    public (int Error, long Offset) Produced()
    {
        var response = Response();
        return Assert.Single(response.Partitions((_, _) => (response.Int16(), response.Int64())));
    }

    public void AssertServed() => Assert.Equal(0, Send(Request(ApiKey.ApiVersions, 0)).Response().Int16());

    public void AssertClosed() => Assert.False(
        Assert.ThrowsAny<IOException>(() => Read(1)).InnerException is SocketException { SocketErrorCode: SocketError.TimedOut });

    public void Dispose() => _socket.Dispose();

    private byte[] Read(int count)
    {
        var bytes = new byte[count];
        _socket.GetStream().ReadExactly(bytes);
        return bytes;
    }
}
