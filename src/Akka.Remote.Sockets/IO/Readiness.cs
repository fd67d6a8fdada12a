using System.Net.Sockets;

namespace Akka.Remote.Sockets.IO;

/// <summary>Waits until sockets are ready.</summary>
internal static class Readiness
{
    /// <summary>
    /// As <c>Socket.Select</c>, but a wait that a signal has interrupted ends with no socket ready. On macOS, .NET reports it as a failure.
    /// </summary>
    public static void Select(List<Socket>? readable, List<Socket>? writable, List<Socket>? failed, TimeSpan timeout)
    {
        try
        {
            Socket.Select(readable, writable, failed, timeout);
        }
        catch (SocketException signal) when (signal.SocketErrorCode == SocketError.Interrupted)
        {
            readable?.Clear();
            writable?.Clear();
            failed?.Clear();
        }
    }
}
