using RabbitMQ.Client;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>RabbitMQ with its defaults and one quorum queue, which confirms a message once a majority has flushed it.</summary>
internal sealed class RabbitCluster(string parentFolder) : BrokerCluster(parentFolder)
{
    public const string Row = "rabbitmq";

    // Debian's script on the path switches to the user of the system's own broker.
    private const string DebianProgram = "/usr/lib/rabbitmq/bin/rabbitmq-server";
    private const string Queue = "bench";

    private readonly BasicProperties _persistent = new() { Persistent = true };
    private readonly List<IConnection> _connections = [];
    private readonly List<IChannel> _channels = [];

    public override async Task Start(int clients, Dictionary<string, Func<TimeSpan, Task<double>>> rows)
    {
        var names = FreePorts.Take(1)[0];
        Run(new ProcessLauncher("epmd", ["-address", "127.0.0.1", "-port", $"{names}"]));
        for (var node = 0; node < Nodes; node++)
        {
            // One after another, so that each finds the cluster of the first.
            var factory = new ConnectionFactory { HostName = "127.0.0.1", Port = StartNode(node, names), AutomaticRecoveryEnabled = false };
            _connections.Add(await WhenStarted(() => factory.CreateConnectionAsync()));
        }

        // The queue's leader is the node that declares it.
        for (var client = 0; client < clients; client++)
            _channels.Add(await _connections[0].CreateChannelAsync(new(true, publisherConfirmationTrackingEnabled: true, null)));
        var quorum = new Dictionary<string, object?> { ["x-queue-type"] = "quorum", ["x-quorum-initial-group-size"] = Nodes };
        await _channels[0].QueueDeclareAsync(Queue, durable: true, exclusive: false, autoDelete: false, quorum);

        // This throws if a node has not joined.
        foreach (var connection in _connections)
            await (await connection.CreateChannelAsync()).QueueDeclarePassiveAsync(Queue);
        rows[Row] = time => Rates.OfRecords(clients, Rates.BatchRecords, time, Send);
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections)
            await connection.DisposeAsync();
        await base.DisposeAsync();
    }

    /// <summary>Returns the node's client port.</summary>
    private int StartNode(int node, int namesPort)
    {
        var (ports, path) = (FreePorts.Take(2), Path.Combine(Folder, $"r{node}"));
        File.WriteAllText($"{path}.conf", $"""
            listeners.tcp.1 = 127.0.0.1:{ports[0]}
            cluster_formation.peer_discovery_backend = classic_config
            cluster_formation.classic_config.nodes.1 = r0@localhost
            cluster_formation.classic_config.nodes.2 = r{node}@localhost
            """);
        Run(new ProcessLauncher(File.Exists(DebianProgram) ? DebianProgram : "rabbitmq-server")
        {
            Environment =
            {
                ["HOME"] = Folder,
                ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
                ["ERL_EPMD_PORT"] = $"{namesPort}",
                ["ERL_AFLAGS"] = "-kernel inet_dist_use_interface {127,0,0,1}",
                ["RABBITMQ_NODENAME"] = $"r{node}@localhost",
                ["RABBITMQ_DIST_PORT"] = $"{ports[1]}",
                ["RABBITMQ_CONFIG_FILE"] = $"{path}.conf",
                ["RABBITMQ_ENABLED_PLUGINS_FILE"] = $"{path}.plugins",
                ["RABBITMQ_MNESIA_BASE"] = path,
                ["RABBITMQ_LOG_BASE"] = path,
            },
        });
        return ports[0];
    }

    private Task Send(int client, byte[] value) =>
        _channels[client].BasicPublishAsync("", Queue, false, _persistent, value).AsTask();
}
