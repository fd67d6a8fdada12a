using Akka.Smr.Cluster.Tests;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

public sealed class RestoreTests : IDisposable
{
    private readonly string _backup = Path.GetTempFileName().Replace('\\', '/');

    [Fact]
    public async Task Running_clients_continue_at_new_offsets_after_a_restore_that_lost_their_records()
    {
        var port = $"smr.topics.kafka.port = {FreePorts.Take(1)[0]}";
        await using var first = new KafkaNode(port);
        var topic = await first.NewTopic();
        using var producer = Producer(first.Server);
        using var consumer = Consumer(first.Server, "mailer").Build();
        consumer.Subscribe(topic);
        await Pass("kept");
        await using (var file = File.Create(_backup))
            await first.Gateway.Group.Backup(file);
        var lost = await Pass("lost");
        await first.System.Terminate();

        await using var second = new KafkaNode($"{port}, smr.groups.topics.restore-from = \"{_backup}\"");
        var offset = (await producer.Send(topic, "key", "new")).Offset.Value;

        Assert.InRange(offset, lost + 1, long.MaxValue);
        Assert.Equal(offset, consumer.Next().Offset.Value);
        Assert.Equal(["kept", "new"], ReadToEnd(second.Server, topic).Select(static record => record.Message.Value));
        Assert.Equal("new", Assert.Single(ReadToEnd(second.Server, topic, from: lost + 1)).Message.Value);

        async Task<long> Pass(string value)
        {
            await producer.Send(topic, "key", value);
            var record = consumer.Next();
            consumer.Commit(record);
            return record.Offset.Value;
        }
    }

    public void Dispose() => File.Delete(_backup);
}
