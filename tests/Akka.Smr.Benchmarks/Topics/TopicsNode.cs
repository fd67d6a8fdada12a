using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Benchmarks.Machine;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Kafka;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>The rows whose clients run in the leader's process. "Single" is one client that waits for each record.</summary>
internal enum NodeRow
{
    TableWrite,
    NativeWrite,
    NativeRead,
    PlainSingle,
    NativeSingle,
}

/// <summary>Measures a row. Without a row, the node prepares all of them, and answers with its listener's address.</summary>
internal sealed record TopicsWork(NodeRow? Row, int Clients, TimeSpan Time = default);

/// <summary>A member of a group of topics, and of the two baselines: a table that only stores batches, and a plain group.</summary>
internal sealed class TopicsNode(NodeOptions options) : PlainNode(options, StartGroups)
{
    public const string KafkaTopic = "kafka", SingleTopic = "single";

    private const string NativeTopic = "native", TableGroup = "table", PlainGroup = "plain";

    private readonly byte[][] _batches = [.. Enumerable.Range(0, 160).Select(static _ => BatchWriter.Write(
        [.. Enumerable.Range(0, Rates.BatchRecords).Select(static i => new BatchRecord(i, 0, null, Rates.NextValue(), []))]))];

    public static string[] Settings =>
    [
        .. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport("sockets"),
        $"akka.smr.topics {{ groups = [{NodeConfiguration.Group}], kafka.port = 0 }}",
    ];

    private TopicsClient Client => field ??= ReplicatedTopics.Get(System).Client(NodeConfiguration.Group);

    public override async Task<object> Answer(NodeRequest request) => request switch
    {
        { Topics: { Row: { } row } work } => await Measure(row, work.Clients, work.Time),
        { Topics.Clients: var clients } => await Prepare(clients),
        { Verb: Verb.Status } => NodeStatus.Of(Name, (await Client.Group.Status()).Leader),
        _ => await base.Answer(request),
    };

    private static IActorRef StartGroups(ActorSystem system)
    {
        KafkaListener.Get(system);
        var settings = GroupSettings.Create(NodeConfiguration.Group, system.Settings.Config);
        Smr.Get(system).Start(settings with { Name = TableGroup }, Props.Create<BatchTable>());
        return Smr.Get(system).Start(settings with { Name = PlainGroup }, Props.Create<BlobMachine>());
    }

    private async Task<string> Prepare(int partitions)
    {
        foreach (var topic in new[] { KafkaTopic, SingleTopic, NativeTopic })
            await Client.Create(topic, partitions);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        foreach (var group in new[] { TableGroup, PlainGroup }.Select(Smr.Get(System).Client))
        {
            while ((await group.Status()).Leader != Name)
                await Task.WhenAll(group.TransferLeadership(Name), Task.Delay(100, timeout.Token));
        }

        return KafkaListener.Get(System).BootstrapServer;
    }

    private Task<double> Measure(NodeRow row, int clients, TimeSpan time) => row switch
    {
        NodeRow.TableWrite => Rates.OfBatches(
            clients, Rates.BatchRecords, time, client => Write(TableGroup, client, _batches[Random.Shared.Next(_batches.Length)])),
        NodeRow.NativeWrite => Rates.OfRecords(clients, Rates.BatchRecords, time, (client, value) => Send(NativeTopic, client, value)),
        NodeRow.PlainSingle => Rates.OfRecords(1, 1, time, (client, value) => Write(PlainGroup, client, value)),
        NodeRow.NativeSingle => Rates.OfRecords(1, 1, time, (client, value) => Send(SingleTopic, client, value)),
        _ => Read(time),
    };

    private async Task Write(string group, int slot, byte[] bytes) =>
        (await Smr.Get(System).Client(group).Execute<object>(new Write(slot, bytes))).ValueOrThrow();

    private Task<TopicOffset> Send(string topic, int partition, byte[] value) =>
        Client.Send(new TopicRecord(topic, null, value) { Partition = partition });

    private async Task<double> Read(TimeSpan time)
    {
        var clock = Stopwatch.StartNew();
        var read = await Client.ReadCurrent(NativeTopic).TakeWithin(time)
            .RunAggregate(0, static (count, _) => count + 1, System.Materializer());
        return read / clock.Elapsed.TotalSeconds;
    }

    private sealed class BatchTable : TableStateMachine
    {
        public BatchTable()
        {
            var batches = Table<(int, long), byte[]>("batches");
            Command<Write>(write => (batches[(write.Slot, Apply.Index)] = write.Bytes).Length);
        }
    }
}
