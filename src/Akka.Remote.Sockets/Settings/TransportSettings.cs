using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Remote.Sockets.Channels;
using Akka.Remote.Sockets.Framing;

namespace Akka.Remote.Sockets.Settings;

/// <summary>The validated settings of one transport, except for its certificate.</summary>
internal sealed class TransportSettings
{
    public const string DefaultSection = "akka.remote.dot-netty.tcp";

    // A full send queue and one more frame must fit in an array, with room to spare.
    private const int MaxFrameBytes = 1 << 30;

    // Akka's default for both socket buffers.
    private const int DefaultBufferBytes = 256_000;

    private static readonly Config Defaults = ConfigurationFactory
        .FromResource("Akka.Remote.Sockets.reference.conf", typeof(TransportSettings).Assembly)
        .WithFallback(ConfigurationFactory.FromResource("Akka.Remote.Configuration.Remote.conf", typeof(RemoteSettings).Assembly));

    private TransportSettings(SettingsReader tcp, SettingsReader remote)
    {
        Section = tcp;
        tcp.Choice("transport-protocol", "tcp");
        Host = tcp.Text("hostname") is var host && !string.IsNullOrWhiteSpace(host) ? host : IPAddress.Any.ToString();
        Port = tcp.Number("port", 0, IPEndPoint.MaxPort);
        PublicHost = tcp.Text("public-hostname") is { Length: > 0 } publicHost ? publicHost : Host;
        PublicPort = tcp.Number("public-port", 0, IPEndPoint.MaxPort);
        PreferredFamily = tcp.Switch("dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        EnforcesFamily = tcp.Switch("enforce-ip-family");
        UsesTls = tcp.Switch("enable-ssl");
        ConnectTimeout = tcp.Duration("connection-timeout", TimeSpan.FromMilliseconds(1));
        Backlog = tcp.Number("backlog", 0, int.MaxValue);
        ReusesAddressOnWindows = tcp.Text("tcp-reuse-addr").Equals("on", StringComparison.OrdinalIgnoreCase);
        NoDelay = tcp.Switch("tcp-nodelay");
        KeepAlive = tcp.Switch("tcp-keepalive");
        SendBufferBytes = BufferBytes(tcp, "send-buffer-size");
        ReceiveBufferBytes = BufferBytes(tcp, "receive-buffer-size");
        tcp.RefuseUnknownKeys("sockets", Defaults.GetConfig(DefaultSection));
        IoThreads = tcp.NumberOrAuto("sockets.io-threads", 1, 64) ?? LoopsFor(Environment.ProcessorCount);
        WatchdogInterval = tcp.Duration("sockets.watchdog-interval", TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1));
        MaxInboundConnections = tcp.Number("sockets.max-inbound-connections", 1, 50_000);
        Format = new FrameFormat(
            tcp.Bytes("maximum-frame-size", 32_000, MaxFrameBytes),
            IsBigEndian: tcp.Choice("byte-order", "little-endian", "big-endian") == "big-endian");
        Channel = new ChannelOptions(
            tcp.Bytes("sockets.send-queue-size", 1024, ChannelOptions.MaxSendQueueBytes),
            tcp.Duration("sockets.send-stall-timeout", TimeSpan.Zero),
            tcp.Switch("batching.enabled"),
            remote.Duration("flush-wait-on-shutdown", TimeSpan.Zero));
    }

    /// <summary>The transport's section, for the TLS settings and for errors that show only later.</summary>
    public SettingsReader Section { get; }

    public string Scheme => UsesTls ? "ssl.tcp" : "tcp";

    public string Host { get; }

    public int Port { get; }

    public string PublicHost { get; }

    /// <summary>The advertised port; 0 for the port that is bound.</summary>
    public int PublicPort { get; }

    public AddressFamily PreferredFamily { get; }

    public bool EnforcesFamily { get; }

    public bool UsesTls { get; }

    /// <summary>The time for name resolution, the TCP handshake and the TLS handshake together.</summary>
    public TimeSpan ConnectTimeout { get; }

    public int Backlog { get; }

    public bool ReusesAddressOnWindows { get; }

    public bool NoDelay { get; }

    public bool KeepAlive { get; }

    /// <summary>The size of a socket's send buffer; 0 for the default of the operating system.</summary>
    public int SendBufferBytes { get; }

    /// <summary>The size of a socket's receive buffer; 0 for the default of the operating system.</summary>
    public int ReceiveBufferBytes { get; }

    public int IoThreads { get; }

    /// <summary>The time between two samples of the event loops.</summary>
    public TimeSpan WatchdogInterval { get; }

    public int MaxInboundConnections { get; }

    public FrameFormat Format { get; }

    public ChannelOptions Channel { get; }

    /// <summary>Returns the default number of event loops. Half of the cores remain for handlers and the application.</summary>
    public static int LoopsFor(int cores) => Math.Clamp(cores / 2, 1, 8);

    /// <summary>Reads the settings. Throws a <see cref="ConfigurationException"/> for an invalid value.</summary>
    /// <param name="section">The transport's section.</param>
    /// <param name="root">The configuration of the actor system.</param>
    public static TransportSettings Read(Config section, Config root)
    {
        // DotNetty lets the section of its predecessor override its own.
        const string FormerSection = "akka.remote.helios.tcp";
        if (root.HasPath(FormerSection))
            section = root.GetConfig(FormerSection).WithFallback(section);
        return new TransportSettings(
            new SettingsReader(section.WithFallback(Defaults.GetConfig(DefaultSection)), DefaultSection),
            new SettingsReader(root.WithFallback(Defaults).GetConfig("akka.remote"), "akka.remote"));
    }

    /// <summary>
    /// Akka's default counts as no choice. Any fixed size turns off the automatic sizing of the operating system, and that one limits a
    /// link with a round trip of 80 ms to a few megabytes a second.
    /// </summary>
    private static int BufferBytes(SettingsReader tcp, string key) =>
        tcp.Bytes(key, 0, int.MaxValue) is not DefaultBufferBytes and var bytes ? bytes : 0;
}
