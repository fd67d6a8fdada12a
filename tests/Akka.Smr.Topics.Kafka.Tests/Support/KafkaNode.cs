using Akka.Actor;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Protos;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Support;

/// <summary>An in-process node that is the only member of its group, and listens on a free loopback port.</summary>
public sealed class KafkaNode : IAsyncLifetime, IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-kafka-");
    private int _names;

    public KafkaNode()
        : this("")
    {
    }

    internal KafkaNode(string settings) => System = ActorSystem.Create("served", SmrConfig.Parse($$"""
        akka {
          loglevel = ERROR
          extensions = ["Akka.Smr.Topics.Kafka.KafkaListenerProvider, Akka.Smr.Topics.Kafka"]
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          persistence.log.folder = "{{_folder.FullName.Replace('\\', '/')}}"
          smr.group { request-timeout = 30 s, max-command-bytes = 1100 KiB }
          smr.topics.kafka.port = 0
          {{settings}}
        }
        """).WithFallback(SmrDefaults.Config));

    public ActorSystem System { get; }

    public string Server => KafkaListener.Get(System).BootstrapServer;

    internal TopicsGateway Gateway => TopicGroups.Of(System).Gateway("topics");

    /// <summary>Starts a further listener, and returns its address.</summary>
    public string Listen(string settings) => KafkaListener.Start(System, NewName(), settings).BootstrapServer;

    public Task InitializeAsync() => Gateway.Topics();

    public async Task DisposeAsync()
    {
        await System.Terminate();
        _folder.Delete(recursive: true);
    }

    ValueTask IAsyncDisposable.DisposeAsync() => new(DisposeAsync());

    internal async Task<string> NewTopic(int partitions = 1, TopicConfig? config = null)
    {
        var command = new CreateTopic { Name = NewName(), Partitions = partitions, Config = config };
        Assert.Equal(new Ack(), await Gateway.Execute<Ack>(command));
        return command.Name;
    }

    internal async Task<PartitionDetails> FirstPartition(string topic) =>
        (await Gateway.Query<TopicDetails>(new DescribeTopic { Name = topic, WithPartitions = true })).Partitions[0];

    private string NewName() => $"t{Interlocked.Increment(ref _names)}";
}
