using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Shared.Listeners;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Kafka.Connections;
using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Settings;

namespace Akka.Smr.Topics.Kafka;

/// <summary>
/// Serves Kafka's clients on this node, from the topics of one replicated group. The endpoint and access control are configured in
/// <c>akka.smr.topics.kafka</c>. It stops when the node leaves.
/// </summary>
public sealed class KafkaListener : IExtension
{
    internal KafkaListener(ExtendedActorSystem system, string name, Config config)
    {
        var settings = new KafkaSettings(config);
        var address = ListenEndpoint.AddressOf(settings);
        var certificates = settings.Tls.IsOn ? new Certificates(settings.Tls, $"{KafkaSettings.Path}.tls") : null;
        certificates?.RefusePeerAuthority(system);
        KafkaSettings.Section.LogWarnings(system);
        var topics = TopicGroups.Of(system).Gateway(settings.Group);
        if (settings.MaxMessageBytes > topics.MaxBatchBytes)
        {
            throw new ConfigurationException(
                $"{KafkaSettings.Path}.max-message-bytes = {settings.MaxMessageBytes}: the group {settings.Group} takes batches of only "
                + $"{topics.MaxBatchBytes} bytes. Raise akka.remote.dot-netty.tcp.maximum-frame-size and the group's max-command-bytes on "
                + "all nodes, or lower this setting and the clients' batch size.");
        }

        var socket = new TcpListener(address, settings.Port);
        try
        {
            var advertiser = $"smr-{Uri.EscapeDataString($"{name}@{settings.Group}")}";
            var url = ClientUrlAdvertiser.Start(system, advertiser, Listen(socket, settings));
            BootstrapServer = url.Authority;
            var log = Logging.GetLogger(system, typeof(KafkaListener));
            certificates?.Warn = warning => log.Warning("{0}", warning);
            var context = new ListenerContext(settings, topics, new BrokerDirectory(system, topics, advertiser, url), log);
            StopWith(system, advertiser, new ConnectionAcceptor(socket, certificates, context, name));
            log.Info("Serving Kafka clients on {0}.", BootstrapServer);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The listener's <c>host:port</c>. Give clients those of all members, as <c>bootstrap.servers</c>.</summary>
    public string BootstrapServer { get; }

    /// <summary>Returns the listener of an actor system. The first call starts it.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">A setting is invalid, or would allow unprotected remote access.</exception>
    public static KafkaListener Get(ActorSystem system) => system.WithExtension<KafkaListener, KafkaListenerProvider>();

    /// <summary>Starts a further listener, for another group or another network.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="name">A name that is unique on this node. Clients are directed to other members' listeners of this name.</param>
    /// <param name="settings">The keys that differ from <c>akka.smr.topics.kafka</c>, such as <c>group = audit, port = 9093</c>.</param>
    /// <exception cref="ConfigurationException">A setting is invalid, or would allow unprotected remote access.</exception>
    public static KafkaListener Start(ActorSystem system, string name, Config settings)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(settings);

        // The configured address leads to the first listener, whose group may differ.
        var own = settings.WithFallback("advertised-address = \"\"");
        var nested = KafkaSettings.Path.Split('.').Reverse().Aggregate(own, static (section, key) => section.Root.AtKey(key));
        return new((ExtendedActorSystem)system, $"kafka-{name}", nested.WithFallback(system.Settings.Config));
    }

    /// <summary>Returns the address to advertise.</summary>
    private static Uri Listen(TcpListener socket, KafkaSettings settings)
    {
        try
        {
            if (((IPEndPoint)socket.LocalEndpoint).Address.Equals(IPAddress.IPv6Any))
                socket.Server.DualMode = true;
            socket.Start();
            return settings.Advertised ?? new UriBuilder("kafka", settings.Hostname, ((IPEndPoint)socket.LocalEndpoint).Port).Uri;
        }
        catch (SocketException refused)
        {
            throw new ConfigurationException(
                $"{KafkaSettings.Path}.port = {settings.Port}: cannot listen on this port at {settings.Hostname}. {refused.Message}",
                refused);
        }
    }

    private static void StopWith(ActorSystem system, string name, ConnectionAcceptor acceptor)
    {
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceUnbind, $"{name}-stop", () =>
        {
            acceptor.Dispose();
            return Task.FromResult(Done.Instance);
        });

        // An actor system may terminate without a coordinated shutdown.
        system.RegisterOnTermination(acceptor.Dispose);
    }
}
