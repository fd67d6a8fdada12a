using System.Net;
using System.Net.Sockets;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>A theory that is skipped on a machine without an IPv6 loopback address.</summary>
internal sealed class IPv6TheoryAttribute : TheoryAttribute
{
    public IPv6TheoryAttribute()
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.IPv6Loopback, 0));
        }
        catch (SocketException)
        {
            Skip = "This machine has no IPv6 loopback address.";
        }
    }
}
