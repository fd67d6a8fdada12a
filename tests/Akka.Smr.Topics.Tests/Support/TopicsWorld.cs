using System.Text;
using Akka.Configuration;
using Akka.Smr.TestKit;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Protos;
using Akka.Streams;
using Akka.Streams.Dsl;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Topics.Tests.Support;

/// <summary>The ways in which topics lose records while the nodes p1 and p2 keep running.</summary>
public enum Fork
{
    Restore,
    Recovery,
}

/// <summary>Simulated topics with the members n1 and up, and the proxies p1 and p2 if there are several. Tests use the topic "t".</summary>
internal sealed class TopicsWorld(SimulatedWorld world, string[] members, string home)
{
    public const string Plugins = """
        journal-plugin-id = "akka.persistence.journal.simulated"
        snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
        """;

    public static readonly TopicOptions Compacted =
        new() { Compact = true, CompactionLag = TimeSpan.FromSeconds(2), TombstoneRetention = TimeSpan.FromSeconds(10) };

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public SimulatedWorld World => world;

    public TopicsClient Client => On(home);

    public TopicsGateway Gateway => Client.Gateway;

    public TopicsStatus Status => Await(Gateway.Retry(() => Client.Status(), default));

    public static void Run(
        Action<TopicsWorld> script, int members = 1, string more = "", ulong seed = 1) => SimulatedWorld.Run(seed, world =>
    {
        string[] names = [.. Enumerable.Range(1, members).Select(static number => $"n{number}")];
        var config = ConfigurationFactory.ParseString(more).WithFallback($$"""
            akka.actor.provider = remote
            akka.smr.group { {{Plugins}} }
            akka.smr.groups.topics {
              members = [{{string.Join(", ", names.Select(static name => $"\"{name}=akka.tcp://sim@{name}:2552\""))}}]
              tables.overlay-bytes = 64 KiB
            }
            """).WithFallback(SmrDefaults.Config);
        foreach (var name in members > 1 ? [.. names, "p1", "p2"] : names)
            world.AddNode(name, config);
        foreach (var node in world.Nodes)
            ReplicatedTopics.Get(node.Start());
        script(new TopicsWorld(world, names, members > 1 ? "p1" : "n1"));
    });

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static string Text(ConsumedRecord record) => record.Value is null ? $"-{record.KeyText}" : Encoding.UTF8.GetString(record.Value);

    public static string[] Numbers(int count) => [.. Enumerable.Range(0, count).Select(static number => $"{number}")];

    /// <summary>Returns a batch of one record, whose key is its value.</summary>
    public static PartitionBatch Batch(string value, BatchProducer? producer = null, BatchCodec codec = BatchCodec.None, long timestamp = 0)
    {
        var data = BatchWriter.Write([new BatchRecord(0, timestamp, Bytes(value), Bytes(value), [])], producer, codec);
        return new PartitionBatch { Topic = "t", Data = ByteString.CopyFrom(data) };
    }

    public TopicsClient On(string node) => ReplicatedTopics.Get(world[node].System).Client();

    public void Create(int partitions = 1, TopicOptions? options = null, string topic = "t") =>
        Await(Client.Create(topic, partitions, options));

    /// <summary>Sends records whose keys are their values.</summary>
    public TopicOffset[] Send(params string[] values) => Send(values.Select(static value => new TopicRecord("t", value, Bytes(value))));

    public TopicOffset[] Send(IEnumerable<TopicRecord> records) => Await(Task.WhenAll(records.Select(Client.Send)));

    public OffsetResult Produce(PartitionBatch batch) => Await(Gateway.Records.Produce([batch]))[0];

    /// <summary>Fetches as a Kafka client does.</summary>
    public FetchedPartition Fetch(long offset, string? node = null) =>
        Await(On(node ?? home).Gateway.Records.Fetch(
            [new PartitionPosition { Topic = "t", Offset = offset }], 1 << 20, 1, TimeSpan.Zero))[0];

    public List<ConsumedRecord> Records(string topic = "t", long? from = null) =>
        Records(from is { } offset ? new TopicPosition(0, new Dictionary<int, long> { [0] = offset }) : TopicPosition.Start, topic);

    public List<ConsumedRecord> Records(TopicPosition from, string topic = "t")
    {
        var (records, completion) = Follow(home, client => client.ReadCurrent(topic, from));
        Await(completion);
        return records;
    }

    public List<string> Values(string topic = "t", long? from = null) => Records(topic, from).ConvertAll(Text);

    public (List<T> Elements, Task Completion) Follow<T>(string node, Func<TopicsClient, Source<T, NotUsed>> open)
    {
        var (elements, completion) = (new List<T>(), new TaskCompletionSource());
        open(On(node)).Select(element =>
        {
            elements.Add(element);
            return element;
        }).RunWith(Sink.OnComplete<T>(completion.SetResult, completion.SetException), Materializer(node));
        return (elements, completion.Task);
    }

    /// <summary>A stream cannot start before the materializer's supervisor has, and waiting for it would block the simulation.</summary>
    public IMaterializer Materializer(string node)
    {
        var materializer = world[node].System.Materializer();
        RunFor(0.001);
        return materializer;
    }

    public void Restart(string node) => ReplicatedTopics.Get(world[node].Restart());

    /// <summary>Runs an action whose writes are then lost.</summary>
    public void Lose(Fork fork, Action write)
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "topics.backup").Replace('\\', '/');
        RunFor(1);
        if (fork == Fork.Restore)
            Await(Client.Group.Backup(file));
        else
            world["n3"].Kill();
        write();
        foreach (var name in members.Where(name => world[name].State != NodeState.Down))
            world[name].Kill();
        foreach (var name in fork == Fork.Restore ? members : [])
        {
            world[name].Reconfigure(ConfigurationFactory.ParseString($"akka.smr.groups.topics.restore-from = \"{file}\""));
            ReplicatedTopics.Get(world[name].Restart(wiped: true));
        }

        if (fork == Fork.Recovery)
        {
            Restart("n3");
            var survivor = On("n3").Group;
            Await(survivor.Recover(Await(survivor.InspectSurvivors()), new RecoveryOptions { MissingMembersAreStopped = true }));
        }

        Await(Gateway.Retry(() => Gateway.Execute<Ack>(new Heartbeat()), default));
    }

    public TopicError ErrorOf(Task task) => Assert.Throws<TopicException>(() => Await(task)).Error;

    public T Execute<T>(IMessage command) => Await(Gateway.Execute<T>(command));

    public void Await(Task task) => world.RunUntil(task, Timeout);

    public T Await<T>(Task<T> task) => world.RunUntil(task, Timeout);

    public void Until(Func<bool> condition) => world.RunUntil(condition, Timeout);

    /// <summary>Waits for a condition that runs the world itself.</summary>
    public void Eventually(Func<bool> condition)
    {
        for (var deadline = world.Now + Timeout; !condition(); RunFor(1))
            Assert.True(world.Now < deadline, "The condition does not hold.");
    }

    public void RunFor(double seconds) => world.RunFor(TimeSpan.FromSeconds(seconds));
}
