using System.Net;
using System.Net.Sockets;
using Akka.Actor;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>Plain sockets as peers that misbehave.</summary>
internal static class RawSockets
{
    /// <summary>Binds a loopback port. It refuses connections until the test calls <c>Listen</c>.</summary>
    public static Socket Bind()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    public static Address AddressOf(Socket socket) => new("tcp", "test", "127.0.0.1", ((IPEndPoint)socket.LocalEndPoint!).Port);

    /// <summary>Reads until the other side closes or resets the connection, and returns the number of bytes.</summary>
    public static async Task<long> ReadToEnd(this Socket socket)
    {
        var (buffer, total) = (new byte[64 * 1024], 0L);
        try
        {
            while (await socket.ReceiveAsync(buffer).WaitAsync(Waiting.Limit) is var count and > 0)
                total += count;
        }
        catch (SocketException reset) when (reset.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted)
        {
        }

        return total;
    }
}
