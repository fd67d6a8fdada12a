using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Shared;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Checks that Akka.Remote's port is free. Akka's own error says that an address is in use, but not which one.</summary>
internal static class PortCheck
{
    private const string Section = "akka.remote.dot-netty.tcp";

    /// <summary>
    /// Throws a <see cref="ConfigurationException"/> that states the remedy if the port is in use. A DNS host name is not checked.
    /// </summary>
    /// <param name="builder">The builder, with the application's configuration so far.</param>
    public static void Check(AkkaConfigurationBuilder builder)
    {
        if (TestNodeSetup.IsIn(builder))
            return;
        var config = builder.Configuration.GetOrElse(Config.Empty);
        var port = config.GetInt($"{Section}.port");
        if (port == 0 || AddressOf(config.GetString($"{Section}.hostname", "")) is not { } address)
            return;
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            var endpoint = new IPEndPoint(address, port);
            SharedPorts.ThrowIfInUse(endpoint);
            socket.Bind(endpoint);
            socket.Listen();
        }
        catch (SocketException refused) when (refused.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new ConfigurationException(
                $"Another process listens on {address}:{port}: stop it, or give this node another port, as in WithRemoting(\"{address}\", "
                + $"{port + 1}), and in the list of members.", refused);
        }
    }

    private static IPAddress? AddressOf(string? host) => host switch
    {
        null or "" => IPAddress.Any,
        "localhost" => IPAddress.Loopback,
        _ => IPAddress.TryParse(host, out var address) ? address : null,
    };
}
