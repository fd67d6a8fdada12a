using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>NATS with its defaults and one JetStream stream in files. It acknowledges a message without waiting for a disk.</summary>
internal sealed class NatsCluster(string parentFolder) : BrokerCluster(parentFolder)
{
    public const string Row = "nats";

    private const string Subject = "bench";

    private NatsJSContext? _streams;

    public override async Task Start(int clients, Dictionary<string, Func<TimeSpan, Task<double>>> rows)
    {
        var (ports, routes) = (FreePorts.Take(Nodes), Array.ConvertAll(FreePorts.Take(Nodes), static port => $"nats://127.0.0.1:{port}"));
        foreach (var (port, route) in ports.Zip(routes))
        {
            var path = Path.Combine(Folder, $"{port}");
            Run(new ProcessLauncher("nats-server", [
                "--name", $"{port}", "--addr", "127.0.0.1", "--port", $"{port}", "--jetstream", "--store_dir", path, "--log", $"{path}.log",
                "--cluster_name", Subject, "--cluster", route, "--routes", string.Join(',', routes)]));
        }

        // A node's name is its port. The clients of all systems connect to the leader.
        var leader = await WhenStarted(async () =>
        {
            await using var first = Connect($"{ports[0]}");
            var stream = await new NatsJSContext(first).CreateStreamAsync(new StreamConfig(Subject, [Subject]) { NumReplicas = Nodes });
            return stream.Info.Cluster?.Leader ?? throw new InvalidOperationException("The stream has no leader.");
        });
        _streams = new NatsJSContext(Connect(leader));
        rows[Row] = time => Rates.OfRecords(clients, Rates.BatchRecords, time, Send);
    }

    public override async ValueTask DisposeAsync()
    {
        if (_streams is not null)
            await _streams.Connection.DisposeAsync();
        await base.DisposeAsync();
    }

    private static NatsConnection Connect(string port) =>
        new(new NatsOpts { Url = $"nats://127.0.0.1:{port}", RequestReplyMode = NatsRequestReplyMode.Direct });

    private async Task Send(int client, byte[] value) => (await _streams!.PublishAsync(Subject, value)).EnsureSuccess();
}
