using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets.Connections;
using Akka.Remote.Sockets.Settings;
using Akka.Remote.Transport;

namespace Akka.Remote.Sockets;

/// <summary>
/// A TCP and TLS transport for Akka.Remote that is wire-compatible with the DotNetty transport and reads the same settings. To use it, name
/// this class in <c>akka.remote.dot-netty.tcp.transport-class</c>, or give <see cref="Selection"/> priority in the configuration.
/// </summary>
public sealed class SocketTransport : Transport.Transport
{
    private readonly TransportSettings? _settings;
    private readonly ConfigurationException? _invalidSettings;
    private volatile ConnectionManager? _connections;

    /// <summary>Creates the transport. Akka.Remote calls this constructor.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">The transport's section of the configuration.</param>
    public SocketTransport(ActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(config);
        (System, Config, SchemeIdentifier) = (system, config, "tcp");
        try
        {
            _settings = TransportSettings.Read(config, system.Settings.Config);
            (SchemeIdentifier, MaximumPayloadBytes) = (_settings.Scheme, _settings.Format.MaxMessageBytes);
        }
        catch (ConfigurationException invalid)
        {
            // Listen reports it. Akka.Remote calls the constructor by reflection, which would replace the message with a generic one.
            _invalidSettings = invalid;
        }
    }

    /// <summary>The one setting that selects this transport in place of DotNetty.</summary>
    public static Config Selection { get; } = ConfigurationFactory.ParseString(
        $"{TransportSettings.DefaultSection}.transport-class = \"Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets\"");

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var settings = _settings ?? throw _invalidSettings!;
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        var log = Logging.GetLogger(System, typeof(SocketTransport));
        var connections = await ConnectionManager.Start(System, settings, listener.Task, log).ConfigureAwait(false);
        _connections = connections;
        log.Info("The socket transport listens for {0}.", connections.PublicAddress);
        return (connections.PublicAddress, listener);
    }

    /// <inheritdoc/>
    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        ArgumentNullException.ThrowIfNull(remoteAddress);
        return _connections?.Connect(remoteAddress) ?? Task.FromException<AssociationHandle>(
            new InvalidAssociationException($"Cannot connect to {remoteAddress}: the transport has not started."));
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        if (_connections is { } connections)
            await connections.Stop().ConfigureAwait(false);
        return true;
    }
}
