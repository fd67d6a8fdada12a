using Akka.Smr.Topics.Kafka.Handlers;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Xunit;
using static Akka.Smr.Topics.Kafka.Tests.Support.KafkaClients;

namespace Akka.Smr.Topics.Kafka.Tests.Clients;

/// <summary>Administers topics with Confluent.Kafka.</summary>
public sealed class AdminTests(KafkaNode node) : IClassFixture<KafkaNode>, IDisposable
{
    private readonly IAdminClient _admin = Admin(node.Server);

    [Fact]
    [Trait("Category", "Quick")]
    public async Task Topic_is_created_configured_extended_and_deleted()
    {
        var topic = new TopicSpecification { Name = "a", Configs = new() { ["cleanup.policy"] = "compact", ["segment.ms"] = "1" } };
        var resource = new ConfigResource { Type = ResourceType.Topic, Name = "a" };
        await _admin.CreateTopicsAsync([topic], new() { ValidateOnly = true });
        await _admin.CreateTopicsAsync([topic]);
        Assert.Equal(ErrorCode.TopicAlreadyExists, (await Refusal(topic)).Code);
        Assert.Equal("cleanup.policy=compact segment.ms=1", await Changed());

        await _admin.AlterConfigsAsync(new() { [resource] = [new ConfigEntry { Name = "retention.bytes", Value = "5000" }] });
        Assert.Equal("retention.bytes=5000", await Changed());
        await _admin.CreatePartitionsAsync([new PartitionsSpecification { Topic = "a", IncreaseTo = 3 }]);
        var metadata = _admin.GetMetadata("a", TimeLimit);
        Assert.Equal(
            Enumerable.Repeat(Assert.Single(metadata.Brokers).BrokerId, 3),
            metadata.Topics[0].Partitions.SelectMany(static partition => partition.InSyncReplicas));

        await _admin.DeleteTopicsAsync(["a"]);
        Assert.Equal(ErrorCode.UnknownTopicOrPart, _admin.GetMetadata("a", TimeLimit).Topics[0].Error.Code);

        async Task<string> Changed() => string.Join(' ', (await _admin.DescribeConfigsAsync([resource]))[0].Entries.Values
            .Where(static entry => !entry.IsDefault).Select(static entry => $"{entry.Name}={entry.Value}"));
    }

    [Theory]
    [InlineData("min.insync.replicas", "2", "must be 1, the group's quorum")]
    [InlineData("message.timestamp.difference.max.ms", "1000", "timestamps are not limited")]
    [InlineData("max.message.bytes", "10000000", "max-message-bytes")]
    [InlineData("message.format.version", "0.10.2", "0.11.0 or later")]
    [InlineData("retention.ms", "soon", "whole number")]
    [InlineData("cleanup.policy", "compacted", "compact, delete or both")]
    [InlineData("retention.hours", "1", "retention.ms")]
    public async Task Setting_that_would_not_be_honored_is_refused(string name, string value, string expected)
    {
        var error = await Refusal(new() { Name = "b", Configs = new() { [name] = value } });
        Assert.Equal(ErrorCode.InvalidConfig, error.Code);
        Assert.Matches(expected, error.Reason);
    }

    [Fact]
    public async Task More_replicas_than_members_and_access_control_lists_are_refused()
    {
        Assert.Equal(ErrorCode.InvalidReplicationFactor, (await Refusal(new() { Name = "b", ReplicationFactor = 3 })).Code);
        var any = new AclBindingFilter
        {
            PatternFilter = new() { Type = ResourceType.Any, ResourcePatternType = ResourcePatternType.Any },
            EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
        };
        var refused = await Assert.ThrowsAsync<KafkaException>(() => _admin.DescribeAclsAsync(any));
        Assert.Equal(ErrorCode.Local_UnsupportedFeature, refused.Error.Code);
    }

    [Fact]
    public async Task Deleted_records_are_out_of_range()
    {
        var topic = await node.NewTopic();
        using var producer = Producer(node.Server);
        await Task.WhenAll("abc".Select(key => producer.Send(topic, $"{key}", "")));

        Assert.Equal(2, (await _admin.DeleteRecordsAsync([new TopicPartitionOffset(topic, 0, 2)]))[0].Offset.Value);
        Assert.Equal("c", Assert.Single(ReadToEnd(node.Server, topic, Offset.Beginning)).Message.Key);
        Assert.Matches("out of range", Assert.Throws<ConsumeException>(() => ReadToEnd(node.Server, topic, from: 1)).Message);
    }

    [Fact]
    public void Broker_ids_are_the_numbers_in_the_names_unless_two_are_equal()
    {
        Assert.Equal([0, 12], BrokerDirectory.IdsOf(["smr-0", "n12"]).Values);
        Assert.Distinct(BrokerDirectory.IdsOf(["east-1", "west-1", "spare"]).Values);
    }

    public void Dispose() => _admin.Dispose();

    private async Task<Error> Refusal(TopicSpecification topic) =>
        (await Assert.ThrowsAsync<CreateTopicsException>(() => _admin.CreateTopicsAsync([topic]))).Results[0].Error;
}
