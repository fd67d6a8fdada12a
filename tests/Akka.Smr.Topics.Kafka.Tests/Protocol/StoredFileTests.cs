using Akka.Smr.Topics.Kafka.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

public sealed class StoredFileTests
{
    [LinuxFact]
    public async Task Tables_of_topics_are_closed_to_other_users()
    {
        await using var node = new KafkaNode();

        await node.NewTopic();

        Assert.NotEmpty(Directory.GetFiles(node.Folder, "*-wal", SearchOption.AllDirectories));
        Assert.Empty(FileModes.OpenToOthers(node.Folder));
    }
}
