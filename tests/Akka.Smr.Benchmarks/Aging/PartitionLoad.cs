using Akka.Smr.Topics;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Has topics of ten partitions with five consumers each, and sends records to the first, whose size is limited.</summary>
internal sealed class PartitionLoad(IServiceProvider host) : AgingLoad(host, "topics")
{
    private const int Partitions = 10, Consumers = 5;

    private TopicsClient Client => field ??= ReplicatedTopics.Get(Actors).Client();

    public override Task Operate(int number, bool hasKey) => Client.Send("topic-0", $"{number}", new byte[100]);

    public override async Task StartReader(int number)
    {
        if (number % Partitions != 0)
            return;
        var topic = $"topic-{number / Partitions}";
        await Client.Create(topic, Partitions, new TopicOptions { RetentionBytes = 256 << 10 });
        for (var i = 0; i < Consumers; i++)
        {
            Readers.Add(Client.Consume(topic, group: topic).Where(static message => message.Record.Offset % 100 == 0)
                .SelectAsync(1, static async message => await message.Commit()).RunWith(Sink.Ignore<bool>(), Actors.Materializer()));
        }
    }
}
