using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>
/// Three brokers of Apache Kafka before 4.0, and one ZooKeeper. Both topics have three replicas and get the listener's load, with
/// acks=all. One topic flushes each write. The other, like Kafka by default, acknowledges without waiting for a disk.
/// </summary>
/// <param name="parentFolder">The folder for the brokers' data.</param>
/// <param name="java">The Java launcher.</param>
/// <param name="libraries">The folder with the JAR files of Kafka and its dependencies.</param>
internal sealed class KafkaCluster(string parentFolder, string java, string? libraries) : BrokerCluster(parentFolder)
{
    public const string Buffering = "kafka", Flushing = "kafka-flush";

    private readonly List<KafkaLoad> _loads = [];

    public override async Task Start(int clients, Dictionary<string, Func<TimeSpan, Task<double>>> rows)
    {
        if (!Directory.Exists(libraries))
            throw new DirectoryNotFoundException("Pass the folder libs of a Kafka distribution as --kafka-libs.");
        var (keeper, ports) = (FreePorts.Take(1)[0], FreePorts.Take(Nodes));
        RunJava(
            "org.apache.zookeeper.server.ZooKeeperServerMain", keeper, "dataDir", $"clientPort={keeper}", "clientPortAddress=127.0.0.1",
            "admin.enableServer=false");
        foreach (var (id, port) in ports.Index())
        {
            RunJava(
                "kafka.Kafka", port, "log.dirs", $"broker.id={id}", $"listeners=PLAINTEXT://127.0.0.1:{port}", "min.insync.replicas=2",
                $"zookeeper.connect=127.0.0.1:{keeper}", "zookeeper.session.timeout.ms=60000", "offsets.topic.num.partitions=1");
        }

        var servers = string.Join(',', ports.Select(static port => $"127.0.0.1:{port}"));
        using var admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = servers })
            .SetLogHandler(static (_, _) => { }).Build();
        await WhenStarted(() => admin.GetMetadata(TimeSpan.FromSeconds(5)).Brokers.Count == Nodes
            ? Task.FromResult(true)
            : throw new InvalidOperationException("A broker is missing."));
        foreach (var (topic, flushAfter) in new[] { (Buffering, long.MaxValue), (Flushing, 1) })
        {
            var configs = new Dictionary<string, string> { ["flush.messages"] = $"{flushAfter}" };
            await admin.CreateTopicsAsync(
                [new TopicSpecification { Name = topic, NumPartitions = clients, ReplicationFactor = Nodes, Configs = configs }]);
            _loads.Add(new KafkaLoad(servers, topic, clients, Rates.BatchRecords));
            rows[topic] = _loads[^1].Write;
        }
    }

    public override ValueTask DisposeAsync()
    {
        _loads.ForEach(static load => load.Dispose());
        return base.DisposeAsync();
    }

    private void RunJava(string mainClass, int port, string folderKey, params string[] settings)
    {
        var path = Path.Combine(Folder, $"{port}").Replace('\\', '/');
        File.WriteAllLines($"{path}.properties", [$"{folderKey}={path}", .. settings]);

        // These options let it run without Log4j.
        File.WriteAllLines($"{path}.logging", ["handlers=java.util.logging.ConsoleHandler", ".level=SEVERE"]);
        Run(new ProcessLauncher(java, [
            "-Xmx1g", "-Dzookeeper.jmx.log4j.disable=true", $"-Djava.util.logging.config.file={path}.logging",
            "-cp", Path.Combine(libraries!, "*"), mainClass, $"{path}.properties"]));
    }
}
