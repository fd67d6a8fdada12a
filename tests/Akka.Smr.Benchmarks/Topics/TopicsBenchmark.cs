using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>
/// Compares topics with groups that do less, with Apache Kafka, RabbitMQ's quorum queues and NATS JetStream, each on three nodes. The rows
/// take turns. Native clients run in the leader's process, and those of Kafka, RabbitMQ and NATS in this one.
/// </summary>
internal static class TopicsBenchmark
{
    private const string KafkaWrite = "KafkaWrite", KafkaRead = "KafkaRead", KafkaSingle = "KafkaSingle";
    private const string Rabbit = RabbitCluster.Row, Nats = NatsCluster.Row;

    private static readonly (string Row, string Baseline, double Aim)[] Ratios =
    [
        (nameof(NodeRow.NativeWrite), nameof(NodeRow.TableWrite), 0.7), (KafkaWrite, nameof(NodeRow.TableWrite), 0.7),
        (nameof(NodeRow.NativeSingle), nameof(NodeRow.PlainSingle), 0.5), (KafkaSingle, nameof(NodeRow.PlainSingle), 0.5),
        (nameof(NodeRow.NativeRead), nameof(NodeRow.NativeWrite), 2), (KafkaRead, KafkaWrite, 2), (KafkaWrite, Rabbit, 3),
        (KafkaWrite, nameof(NodeRow.NativeWrite), 0.85), (KafkaWrite, KafkaCluster.Flushing, 1.5),
    ];

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "clients", "compile", "seconds", "runs", "rivals", "rows", "folder", "kafka-libs", "java");
        var clients = options.Number("clients", 16);
        using var nodes = await Deployment.Start(NodeKind.Topics, options.Folder, 3, TopicsNode.Settings);
        var leader = await nodes.WaitForLeader();
        var server = await leader.Ask<string>(new NodeRequest(Verb.Topics) { Topics = new TopicsWork(null, clients) });
        using var batched = new KafkaLoad(server, TopicsNode.KafkaTopic, clients, Rates.BatchRecords);
        using var single = new KafkaLoad(server, TopicsNode.SingleTopic, 1, 1);
        var rows = Enum.GetValues<NodeRow>().ToDictionary<NodeRow, string, Func<TimeSpan, Task<double>>>(
            static row => $"{row}",
            row => time => leader.Ask<double>(new NodeRequest(Verb.Topics) { Topics = new TopicsWork(row, clients, time) }));
        (rows[KafkaWrite], rows[KafkaRead], rows[KafkaSingle]) = (batched.Write, time => Task.Run(() => batched.Read(time)), single.Write);

        await using BrokerCluster rabbit = new RabbitCluster(options.Folder), nats = new NatsCluster(options.Folder);
        await using var kafka = new KafkaCluster(options.Folder, options.Text("java") ?? "java", options.Text("kafka-libs"));
        foreach (var name in options.Choices("rivals", [KafkaCluster.Buffering, Rabbit, Nats]))
            await Succeeds(name, () => (name == Rabbit ? rabbit : name == Nats ? nats : kafka).Start(clients, rows));

        // Round 0 warms the code up. A turn must be long enough to include its own table checkpoints.
        var rates = options.Choices("rows", [.. rows.Keys]).ToDictionary(static name => name, static _ => new List<double>());
        for (var round = 0; round <= options.Number("runs", 5); round++)
        {
            var time = round == 0 ? options.Seconds("compile", 10) : options.Seconds("seconds", 6);
            foreach (var (name, measured) in rates)
            {
                if (await Succeeds(name, async () => measured.Add(await rows[name](time))))
                    Console.Error.WriteLine($"Round {round}, {name}: {measured[^1]:N0}");
                else
                    rates.Remove(name);
                if (round == 0)
                    measured.Clear();
            }
        }

        foreach (var (name, measured) in rates)
            Console.WriteLine($"{name,-14}{Median(measured),12:N0} records/s, from {measured.Min():N0} to {measured.Max():N0}");
        foreach (var (row, baseline, aim) in Ratios.Where(ratio => rates.ContainsKey(ratio.Row) && rates.ContainsKey(ratio.Baseline)))
            Findings.AtLeast($"topics: {row} to {baseline}", Median(rates[row]) / Median(rates[baseline]), aim);
    }

    /// <summary>A system that is missing or fails gives no ratio, and does not prevent the others.</summary>
    private static async Task<bool> Succeeds(string name, Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception failure)
        {
            Console.WriteLine($"{name}: NOT MEASURED. {failure.Message} {failure.InnerException?.Message}");
            return false;
        }
    }

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);
}
