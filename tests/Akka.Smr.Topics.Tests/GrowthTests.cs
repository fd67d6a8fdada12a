using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Store;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Counts the commands and queries of operations that must not cost more beside many topics or partitions.</summary>
public sealed class GrowthTests
{
    private const int Partitions = 40;

    [Fact]
    public void Cleaner_visits_many_partitions_in_one_command() => Run(static topics =>
    {
        topics.Create(Partitions, new TopicOptions { Retention = TimeSpan.FromSeconds(2) });
        for (var partition = 0; partition < Partitions; partition++)
        {
            topics.Produce(new PartitionBatch(Batch("a")) { Partition = partition });
            topics.RunFor(0.02);
        }

        var before = topics.Await(topics.Client.Group.Status()).CommitIndex;
        topics.RunFor(3);

        Assert.InRange(topics.Await(topics.Client.Group.Status()).CommitIndex - before, 1, Partitions / 4);
        Assert.Empty(topics.Records());
    });

    [Theory]
    [InlineData(200, 1, StepWork.MaxPartitions)]
    [InlineData(5, 200, 600)]
    public void Step_of_the_cleaner_ends_at_its_limit_of_partitions_or_rows(int partitions, int each, int removed) => Machine.Run(machine =>
    {
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = partitions });
        var batches = Enumerable.Range(0, partitions * each).Select(i => new PartitionBatch(Batch("a")) { Partition = i % partitions });
        machine.Send<Produced>(new Produce { Batches = { batches } });

        machine.Clean(TimeSpan.FromDays(8));
        Assert.Equal((partitions * each) - removed, machine.RowsIn("batches"));
        machine.Clean(TimeSpan.Zero);
        Assert.Equal(0, machine.RowsIn("batches"));
    });

    [Fact]
    public void Cleaner_returns_to_a_partition_with_a_week_of_retention_after_five_minutes() => Machine.Run(static machine =>
    {
        machine.Send<Ack>(new CreateTopic { Name = "t", Partitions = 1 });
        for (var i = 0; i < 3; i++)
        {
            machine.Produce(Batch("a"));
            machine.Clean(TimeSpan.FromMinutes(1));
        }

        machine.Clean(TimeSpan.FromDays(7) - TimeSpan.FromMinutes(3));
        machine.Clean(TimeSpan.FromMinutes(4));
        Assert.Equal(1, machine.Fetch().Start);
        machine.Clean(TimeSpan.FromMinutes(1));
        Assert.Equal(3, machine.Fetch().Start);
    });

    [Fact]
    public void Named_topics_are_read_without_the_others() => Run(static topics =>
    {
        var names = Numbers(Limits.PageTopics + 2);
        topics.Await(Task.WhenAll(names.Select(name => topics.Gateway.Execute<Ack>(new CreateTopic { Name = name, Partitions = 1 }))));
        using var queries = new QueryCounter();

        Assert.Equal("99", Assert.Single(topics.Await(topics.Gateway.Topics(["99", "unknown", "not a name", "99"]))).Name);
        Assert.Empty(topics.Await(topics.Gateway.Topics([])));
        Assert.Equal(2, queries.Count);
        Assert.Equal(names, topics.Await(topics.Gateway.Topics(names)).Select(static topic => topic.Name));
    });
}
