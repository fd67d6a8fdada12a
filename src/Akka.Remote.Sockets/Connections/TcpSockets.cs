using System.Net;
using System.Net.Sockets;
using Akka.Remote.Sockets.IO;
using Akka.Remote.Sockets.Settings;
using Akka.Shared;

namespace Akka.Remote.Sockets.Connections;

/// <summary>Resolves names, and opens non-blocking sockets according to the settings.</summary>
internal sealed class TcpSockets(TransportSettings settings)
{
    /// <summary>The interval at which a connection attempt checks for cancellation.</summary>
    private static readonly TimeSpan CancellationInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Orders a name's addresses: the preferred family first, and link-local addresses last within each family.</summary>
    public IPAddress[] Order(IEnumerable<IPAddress> addresses) =>
    [
        .. addresses.Where(address => !settings.EnforcesFamily || address.AddressFamily == settings.PreferredFamily)
            .OrderBy(address => address.AddressFamily != settings.PreferredFamily)
            .ThenBy(address => address.IsIPv6LinkLocal || address.GetAddressBytes() is [169, 254, _, _]),
    ];

    /// <summary>Returns at least one address, or throws a <see cref="SocketException"/>. It blocks during a DNS query.</summary>
    public IPAddress[] Resolve(string host) =>
        IPAddress.TryParse(host, out var literal) ? [literal]
        : Order(Dns.GetHostAddresses(host)) is { Length: > 0 } addresses ? addresses
        : throw new SocketException((int)SocketError.NoData, $"{host} has no address of the family {settings.PreferredFamily}");

    public Socket Listen()
    {
        var address = Resolve(settings.Host)[0];
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (address.IsIPv4MappedToIPv6 || (address.Equals(IPAddress.IPv6Any) && !settings.EnforcesFamily))
                socket.DualMode = true;

            // On Unix, .NET always allows binding a port that has connections in TIME_WAIT. There the option would also let a second
            // process listen on the same port.
            if (OperatingSystem.IsWindows() && settings.ReusesAddressOnWindows)
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);

            // The receive buffer's size determines the window scale, which is negotiated before a connection is accepted.
            Configure(socket);
            var endpoint = new IPEndPoint(address, settings.Port);
            SharedPorts.ThrowIfInUse(endpoint);
            socket.Bind(endpoint);
            socket.Listen(settings.Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Connects to the first address that accepts. Each gets an equal share of the remaining time, so that a silent address does not hide
    /// the others. It blocks, and throws the failure of the first address.
    /// </summary>
    public Socket Connect(IPAddress[] addresses, int port, DueTime deadline, CancellationToken cancellation)
    {
        SocketException? first = null;
        for (var i = 0; i < addresses.Length; i++)
        {
            try
            {
                var share = DueTime.After(deadline.Remaining / (addresses.Length - i));
                return Connect(new IPEndPoint(Reachable(addresses[i]), port), share, cancellation);
            }
            catch (SocketException failure)
            {
                first ??= failure;
            }
        }

        throw first!;
    }

    public void Configure(Socket socket)
    {
        (socket.Blocking, socket.NoDelay) = (false, settings.NoDelay);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, settings.KeepAlive);
        SetBufferSize(socket, SocketOptionName.SendBuffer, settings.SendBufferBytes);
        SetBufferSize(socket, SocketOptionName.ReceiveBuffer, settings.ReceiveBufferBytes);
    }

    /// <summary>A node without a host name advertises the wildcard address, which DotNetty reads as the local machine.</summary>
    private static IPAddress Reachable(IPAddress address) =>
        address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
        : address.IsIPv4MappedToIPv6 ? address.MapToIPv4()
        : address;

    /// <summary>Linux limits the size to its maximum. macOS refuses a larger size, so it is halved until it fits.</summary>
    private static void SetBufferSize(Socket socket, SocketOptionName buffer, int bytes)
    {
        for (; bytes > 0; bytes /= 2)
        {
            try
            {
                socket.SetSocketOption(SocketOptionLevel.Socket, buffer, bytes);
                return;
            }
            catch (SocketException refused) when (refused.SocketErrorCode == SocketError.NoBufferSpaceAvailable)
            {
            }
        }
    }

    private static void AwaitConnection(Socket socket, DueTime deadline, CancellationToken cancellation)
    {
        while (true)
        {
            // Windows reports a failed attempt only in the list of errors.
            List<Socket> writable = [socket], failed = [socket];
            Readiness.Select(null, writable, failed, DueTime.Earlier(deadline, DueTime.After(CancellationInterval)).Remaining);
            if (writable.Count + failed.Count > 0)
                break;
            cancellation.ThrowIfCancellationRequested();
            if (deadline.HasPassed)
                throw new SocketException((int)SocketError.TimedOut);
        }

        if ((int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)! is var error and not 0)
            throw new SocketException(error);

        // An attempt on a free local port in the ephemeral range can connect to itself, and would keep the port from its node.
        if (socket.LocalEndPoint!.Equals(socket.RemoteEndPoint))
        {
            socket.LingerState = new LingerOption(true, 0);
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
    }

    private Socket Connect(IPEndPoint endpoint, DueTime deadline, CancellationToken cancellation)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            Configure(socket);
            try
            {
                socket.Connect(endpoint);
            }
            catch (SocketException pending) when (pending.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
            {
                AwaitConnection(socket, deadline, cancellation);
            }

            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
