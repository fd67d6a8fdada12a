using Akka.Smr.Topics.Kafka.Messages;
using Akka.Smr.Topics.Kafka.Tests.Support;
using Akka.Smr.Topics.Kafka.Wire;
using Xunit;

namespace Akka.Smr.Topics.Kafka.Tests.Protocol;

/// <summary>Sends the requests and versions that Confluent.Kafka does not use.</summary>
public sealed class VersionTests(KafkaNode node) : IClassFixture<KafkaNode>, IDisposable
{
    private readonly RawClient _client = new(node.Server);

    [Fact]
    public void Every_advertised_version_gets_a_response_of_that_version()
    {
        foreach (var (api, version) in SampleMessages.Versions)
        {
            // A second member would wait for the first.
            var request = SampleMessages.Of(api.Request);
            using var client = new RawClient(node.Server);
            client.AssertServed();
            client.Ask<object>(request is JoinGroupRequest join ? join with { Group = $"g{version}" } : request, version);
        }
    }

    [Fact]
    public async Task Offset_that_is_committed_in_any_version_is_fetched_in_every_version()
    {
        var topic = await node.NewTopic();
        for (short commit = 0; commit <= 8; commit++)
        {
            _client.Ask<object>(new OffsetCommitRequest(topic, -1, "", "", -1, [new(topic, [new(0, commit, -1, -1, "note")])]), commit);
            for (short fetch = 0; fetch <= 7; fetch++)
            {
                var fetched = _client.Ask<OffsetFetchResponse>(new OffsetFetchRequest(topic, [new(topic, [0])], false), fetch);
                Assert.Equal((commit, "note"), (fetched.Topics[0].Partitions[0].Offset, fetched.Topics[0].Partitions[0].Metadata));
            }
        }
    }

    [Fact]
    public void Repeated_name_creates_no_topic_and_a_created_one_is_deleted_by_its_id()
    {
        var twice = new NewTopic("twice", 2, -1, [], []);
        var created = _client.Ask<CreateTopicsResponse>(new CreateTopicsRequest([twice, twice with { Name = "once" }, twice], 0, false));
        Assert.Equal([KafkaError.InvalidRequest, KafkaError.None], created.Topics.Select(static topic => topic.Error));
        var known = _client.Ask<MetadataResponse>(new MetadataRequest([new(default, "twice"), new(default, "once")])).Topics;
        Assert.Equal((KafkaError.UnknownTopicOrPartition, created.Topics[1].Id), (known[0].Error, known[1].Id));

        var delete = new DeleteTopicsRequest([new(null, known[1].Id)], [], 0);
        Assert.Equal(new DeletedTopic("once", known[1].Id, KafkaError.None, null), _client.Ask<DeleteTopicsResponse>(delete).Topics[0]);
        Assert.Equal(KafkaError.UnknownTopicId, _client.Ask<DeleteTopicsResponse>(delete).Topics[0].Error);
    }

    [Fact]
    public async Task Topic_that_is_only_compacted_refuses_DeleteRecords_and_reports_its_size()
    {
        var topic = await node.NewTopic(2, new TopicOptions { Compact = true }.ToConfig());
        var batch = Topics.Batches.BatchWriter.Write([new(0, 1, [1], [2], [])]);
        _client.Send(RawClient.Produce(topic, batch)).Produced();

        var deleted = _client.Ask<DeleteRecordsResponse>(new DeleteRecordsRequest([new(topic, [new(0, -1)])], 0));
        Assert.Equal(KafkaError.PolicyViolation, deleted.Topics[0].Partitions[0].Error);
        var sizes = _client.Ask<DescribeLogDirsResponse>(new DescribeLogDirsRequest([new(topic, [0])])).Dirs[0].Topics;
        Assert.Equal(new PartitionSize(0, batch.Length), Assert.Single(Assert.Single(sizes).Partitions));
    }

    [Fact]
    public async Task Election_is_not_needed_for_a_partition_that_exists()
    {
        var elected = _client.Ask<ElectLeadersResponse>(new ElectLeadersRequest(false, [new(await node.NewTopic(), [0, 1])], 0));
        Assert.Equal(
            [KafkaError.ElectionNotNeeded, KafkaError.UnknownTopicOrPartition], elected.Topics.Flatten(static (_, one) => one.Error));
    }

    [Fact]
    public void Transactional_producer_that_sends_the_id_zero_is_new()
    {
        var request = new InitProducerIdRequest("zero", 6000, ProducerId: 0, Epoch: 0);
        Assert.Equal(KafkaError.None, _client.Ask<InitProducerIdResponse>(request).Error);
    }

    public void Dispose() => _client.Dispose();
}
