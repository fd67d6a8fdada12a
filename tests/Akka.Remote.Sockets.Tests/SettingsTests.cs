using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Remote.Sockets.Connections;
using Akka.Remote.Sockets.IO;
using Akka.Remote.Sockets.Settings;

namespace Akka.Remote.Sockets.Tests;

public sealed class SettingsTests
{
    [Theory]
    [InlineData("port = 70000", "port = \"70000\" is invalid. Use a whole number from 0 to 65535.")]
    [InlineData("port = http", "port = \"http\" is invalid. Use a whole number from 0 to 65535.")]
    [InlineData("public-port = -1", "public-port = \"-1\" is invalid.")]
    [InlineData("maximum-frame-size = 31999b", "maximum-frame-size = \"31999b\" is invalid. Use a size from 32000b")]
    [InlineData("maximum-frame-size = large", "maximum-frame-size = \"large\" is invalid.")]
    [InlineData("byte-order = network", "byte-order = \"network\" is invalid. Use little-endian or big-endian.")]
    [InlineData("transport-protocol = udp", "transport-protocol = \"udp\" is invalid. Use tcp.")]
    [InlineData("connection-timeout = 0 s", "connection-timeout = \"0 s\" is invalid. Use a duration from 1 ms")]
    [InlineData("enable-ssl = maybe", "enable-ssl = \"maybe\" is invalid. Use on or off.")]
    [InlineData("sockets.io-threads = 0", "sockets.io-threads = \"0\" is invalid. Use auto or")]
    [InlineData("sockets.io-thread = 4", "sockets.io-thread = \"4\" is not a known setting. The valid keys are: io-threads,")]
    [InlineData("sockets.watchdog-interval = 2 m", "sockets.watchdog-interval = \"2 m\" is invalid. Use a duration from 1 ms to 60 s.")]
    [InlineData("sockets.send-queue-size = 0b", "sockets.send-queue-size = \"0b\" is invalid.")]
    [InlineData("sockets.max-inbound-connections = 0", "sockets.max-inbound-connections = \"0\" is invalid.")]
    public async Task Invalid_setting_is_refused_with_its_key_and_value(string setting, string expected)
    {
        var failure = await Assert.ThrowsAsync<ConfigurationException>(() => BareTransport.Start(setting));

        Assert.StartsWith($"akka.remote.dot-netty.tcp.{expected}", failure.Message);
    }

    [Theory]
    [InlineData("path = \"\"", "ssl.certificate.path = \"\" is neither a file nor a folder")]
    [InlineData("password = guessed", "node.pfx\" cannot be loaded")]
    [InlineData("flags = [shared]", "has the unknown flag \"shared\"")]
    [InlineData("use-thumbprint-over-file = on, thumbprint = AB12", "ssl.certificate.thumbprint = \"AB12\"")]
    [InlineData("common-name = node, store-location = here", "store-location = \"here\" is invalid. Use current-user or local-machine.")]
    public async Task Unusable_certificate_is_refused_without_showing_the_password(string setting, string expected)
    {
        using var certificate = new Certificate();

        var failure = await Assert.ThrowsAsync<ConfigurationException>(
            () => BareTransport.Start($"{certificate.Settings}ssl.certificate {{ {setting} }}"));

        Assert.Contains(expected, failure.Message);
        Assert.DoesNotContain("guessed", failure.ToString());
    }

    [Fact]
    public async Task Folder_without_a_certificate_is_refused()
    {
        using var certificate = new Certificate();
        File.Delete(certificate.File);

        var failure = await Assert.ThrowsAsync<ConfigurationException>(
            () => BareTransport.Start($"{certificate.Settings}ssl.certificate.path = \"{certificate.Folder}\""));

        Assert.Contains(Path.GetFileName(certificate.Folder), failure.Message);
        Assert.DoesNotContain("has not finished", failure.Message);
    }

    [Fact]
    public async Task Certificate_without_a_private_key_is_refused()
    {
        using var certificate = new Certificate();
        using var withoutKey = X509CertificateLoader.LoadCertificate(certificate.Value.RawData);

        var failure = await Assert.ThrowsAsync<ConfigurationException>(
            () => BareTransport.Start("enable-ssl = true", new(withoutKey, suppressValidation: true)));

        Assert.Contains("has no RSA or ECDSA private key", failure.Message);
    }

    [Fact]
    public void Creating_an_actor_system_fails_with_the_invalid_setting_in_its_message()
    {
        var failure = Assert.ThrowsAny<Exception>(() => new Node(Node.Sockets, "byte-order = network"));

        Assert.Contains("akka.remote.dot-netty.tcp.byte-order = \"network\" is invalid", failure.Message);
    }

    [Fact]
    public async Task Creating_an_actor_system_on_the_port_of_another_fails_with_the_port_in_its_message()
    {
        await using var first = new Node(Node.Sockets);

        var failure = Assert.ThrowsAny<Exception>(() => new Node(Node.Sockets, $"port = {first.Address.Port}"));

        Assert.Contains($"Cannot listen on 127.0.0.1, port {first.Address.Port}", failure.Message);
    }

    [Fact]
    public async Task Public_host_and_port_are_advertised()
    {
        await using var node = await BareTransport.Start("public-hostname = node.example, public-port = 4051");

        Assert.Equal("tcp://test@node.example:4051", node.Address.ToString());
    }

    [Theory]
    [InlineData("on", 1)]
    [InlineData("off", 0)]
    public async Task Socket_options_apply_to_outbound_and_inbound_connections(string value, int expected)
    {
        await using var node = await BareTransport.Start(
            $"tcp-nodelay = {value}, tcp-keepalive = {value}, send-buffer-size = 10000b, receive-buffer-size = 30000b");

        foreach (var link in new[] { await node.Connect(node.Address), await node.Accept() })
        {
            var socket = ((Connection)link.Handle).Channel.Socket;
            Assert.Equal(expected == 1, socket.NoDelay);
            Assert.Equal(expected, Math.Sign((int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive)!));

            // Linux doubles the sizes, and macOS rounds them up to whole segments.
            Assert.InRange(socket.SendBufferSize, 10_000, 70_000);
            Assert.InRange(socket.ReceiveBufferSize, 30_000, 70_000);
        }
    }

    [Theory]
    [InlineData("backlog = 1", "10.0.0.1 169.254.0.1 fd00::1 fe80::1")]
    [InlineData("dns-use-ipv6 = on", "fd00::1 fe80::1 10.0.0.1 169.254.0.1")]
    [InlineData("enforce-ip-family = on", "10.0.0.1 169.254.0.1")]
    public void Resolved_addresses_are_ordered_by_family_with_link_local_ones_last(string setting, string expected)
    {
        var sockets = new TcpSockets(TransportSettings.Read(setting, Config.Empty));

        var ordered = sockets.Order("fe80::1 169.254.0.1 fd00::1 10.0.0.1".Split(' ').Select(IPAddress.Parse));

        Assert.Equal(expected, string.Join(' ', ordered.AsEnumerable()));
    }

    [IPv6Theory]
    [InlineData("::1", "127.0.0.1")]
    [InlineData("127.0.0.1", "::1")]
    public void Connecting_tries_the_next_address_of_a_name(string refusing, string listening)
    {
        var server = IPAddress.Parse(listening);
        using var listener = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(server, 0));
        listener.Listen();
        var port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        using var reserved = new Socket(IPAddress.Parse(refusing).AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        reserved.Bind(new IPEndPoint(IPAddress.Parse(refusing), port));
        var sockets = new TcpSockets(TransportSettings.Read("backlog = 1", Config.Empty));

        using var connected = sockets.Connect([IPAddress.Parse(refusing), server], port, DueTime.After(Waiting.Limit), default);

        Assert.Equal(listener.LocalEndPoint, connected.RemoteEndPoint);
    }

    [Fact]
    public void Default_buffer_sizes_are_left_to_the_operating_system()
    {
        var settings = TransportSettings.Read("backlog = 1", Config.Empty);

        Assert.Equal((0, 0), (settings.SendBufferBytes, settings.ReceiveBufferBytes));
    }

    [Fact]
    public void Former_Helios_section_has_priority_as_in_DotNetty() =>
        Assert.Equal(4052, TransportSettings.Read("port = 4051", "akka.remote.helios.tcp.port = 4052").Port);
}
