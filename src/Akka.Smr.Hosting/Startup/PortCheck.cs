using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote;
using Akka.Serialization;
using Akka.Shared;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Checks that Akka.Remote's port is free. Akka's own error says that an address is in use, but not which one.</summary>
internal static class PortCheck
{
    private const string Section = "akka.remote.dot-netty.tcp";

    /// <summary>
    /// Runs the check when the configuration is final, and before Akka.Remote binds. The only hook at that moment is the callback of a
    /// <see cref="SerializationSetup"/>. An actor system has only one, so an application with its own gets Akka's error instead.
    /// </summary>
    public static void AddTo(AkkaConfigurationBuilder builder)
    {
        if (builder.Setups.OfType<SerializationSetup>().Any())
            return;
        builder.AddSetup(SerializationSetup.Create(static system =>
        {
            // An application may create a further Serialization later, when the port is its own.
            if (system.Serialization is null && system.Provider is IRemoteActorRefProvider && !TestNodeSetup.IsIn(system))
                Check(system.Settings.Config);
            return [];
        }));
    }

    /// <summary>Throws an exception that states the remedy if the port is in use. A DNS host name is not checked.</summary>
    private static void Check(Config config)
    {
        var port = config.GetStringList("akka.remote.enabled-transports").Contains(Section) ? config.GetInt($"{Section}.port") : 0;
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
