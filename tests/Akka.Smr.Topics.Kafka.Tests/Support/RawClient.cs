using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Messages;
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
        var request = to.Written.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(request, request.Length - sizeof(int));
        return request;
    }

    public static byte[] Encode(object request, short version) => Request(ApiOf(request).Key, version, to =>
    {
        (to.Version, to.IsFlexible) = (version, version >= ApiOf(request).FlexibleFrom);
        Layout.Create(request.GetType()).Write(to.NoTags(), request);
    });

    public static byte[] Produce(string topic, byte[] batch, short acks = -1) =>
        Encode(new ProduceRequest("", acks, 0, [new(topic, [new(0, batch)])]), 3);

    /// <summary>Sends a request, by default in its latest version, and returns the response.</summary>
    public T Ask<T>(object request, short? version = null)
    {
        var api = ApiOf(request);
        version ??= api.MaxVersion;
        var from = Send(Encode(request, version.Value)).Response();
        (from.Version, from.IsFlexible) = (version.Value, version >= api.FlexibleFrom);
        if (api.Key != ApiKey.ApiVersions)
            from.SkipTags();
        var response = (T)Layout.Create(api.Response).Read(from)!;
        Assert.Throws<InvalidDataException>(() => from.Int8());
        return response;
    }

    public RawClient Send(byte[] bytes)
    {
        _socket.GetStream().Write(bytes);
        return this;
    }

    public byte[] ReadFrame() => Read(BinaryPrimitives.ReadInt32BigEndian(Read(sizeof(int))));

    /// <summary>Returns the body of the next response.</summary>
    public WireReader Response() => new(ReadFrame().AsMemory(sizeof(int)));

    public (int Error, long Offset) Produced()
    {
        var result = Response().Read<ProduceResponse>().Topics[0].Partitions[0];
        return ((int)result.Error, result.Offset);
    }

    public void AssertServed() => Assert.Equal(0, Send(Request(ApiKey.ApiVersions, 0)).Response().Int16());

    public void AssertClosed() => Assert.False(
        Assert.ThrowsAny<IOException>(() => Read(1)).InnerException is SocketException { SocketErrorCode: SocketError.TimedOut });

    public void Dispose() => _socket.Dispose();

    private static Api ApiOf(object request) => Api.All.Single(api => api.Request == request.GetType());

    private byte[] Read(int count)
    {
        var bytes = new byte[count];
        _socket.GetStream().ReadExactly(bytes);
        return bytes;
    }
}
