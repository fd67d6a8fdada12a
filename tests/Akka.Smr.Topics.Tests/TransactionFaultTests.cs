using System.Text.Json;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Transactions whose producer dies, or whose group forks.</summary>
[Trait("Category", "Slow")]
public sealed class TransactionFaultTests
{
    private static readonly Action<Transactor>[] Steps =
    [
        static producer => producer.Add(0, 1),
        static producer => producer.Write(producer.Producer.TransactionalId),
        static producer => producer.Write(producer.Producer.TransactionalId, partition: 1),
        static producer => producer.Stage(int.Parse(producer.Producer.TransactionalId, provider: null)),
        static producer => producer.Commit(),
    ];

    [Fact]
    public void Timeout_frees_the_readers_and_the_group_of_a_dead_producer_across_a_restart() => Run(static topics =>
    {
        topics.Create();
        var dead = new Transactor(topics.Execute<object>, timeoutMs: 20_000);
        Array.ForEach(Numbers(6), key => dead.Write(new string('x', 70_000), key));
        dead.Stage(1);
        Assert.Empty(topics.Values());
        topics.Send("after");
        topics.World["n1"].Kill();
        topics.Restart("n1");
        var (read, completion) = topics.Follow("n1", static client => client.ReadCurrent("t"));
        topics.RunFor(14);

        Assert.Empty(read);
        Assert.True(topics.Status.OpenTransactions is [{ TransactionalId: "id", Partitions: 1, Age.TotalSeconds: >= 5 }]);
        Assert.Equal(("t", 0), Assert.Single(topics.Await(topics.Gateway.Consumers.Unstable("g"))));
        topics.Await(completion);
        Assert.Equal(["after"], read.Select(Text));
        Assert.Empty(topics.Await(topics.Gateway.Consumers.Unstable("g")));
        Assert.True(topics.Status is { OpenTransactions: [], ConsumerGroups: [] });
        Assert.Equal(ErrorCode.ProducerFenced, dead.End(commits: true));
    });

    [Theory]
    [InlineData(Fork.Restore)]
    [InlineData(Fork.Recovery)]
    public void Fork_at_any_step_keeps_all_of_a_transaction_or_nothing(Fork fork) =>
        Run(members: 3, script: topics => ForkAtEachStep(topics, topics, write => topics.Lose(fork, write)));

    [Fact]
    public void Promotion_at_any_step_keeps_all_of_a_transaction_or_nothing() => SimulatedWorld.Run(1, static world =>
    {
        var sites = new SimulatedSites(world, "topics", static node => ReplicatedTopics.Get(node.System), more: static _ => $$"""
            akka.smr.site.snapshot-plugin-id = "akka.persistence.snapshot-store.simulated"
            akka.smr.groups.topics { {{Plugins}} }
            """);
        var east = new TopicsWorld(world, [], "e1");
        east.RunFor(10);
        ForkAtEachStep(east, new TopicsWorld(world, [], "w1"), write =>
        {
            east.RunFor(2);
            world.Network.Across(SimulatedSites.East, SimulatedSites.West).Partition();
            write();
            sites.Promote();
        });
    });

    [Fact]
    public void Fork_that_loses_only_a_commit_fails_its_readers_and_gets_no_output_from_it() => Run(members: 3, script: static topics =>
    {
        topics.Create();
        topics.Create(topic: "out");
        topics.Await(topics.Client.SetOffsets("t", "copy", new Dictionary<int, long> { [0] = 0 }));
        var producer = new Transactor(topics.Execute<object>).Write("undone");
        topics.Send("kept");
        var (forked, stored) = (new TaskCompletionSource(), (string?)null);
        topics.Lose(Fork.Restore, () =>
        {
            producer.Commit();
            _ = topics.On("p2").ProcessAsync("t", "copy", async record =>
            {
                stored ??= JsonSerializer.Serialize(TopicPosition.Start.After(record));
                await forked.Task.ConfigureAwait(false);
                return [new TopicRecord("out", record.Key, record.Value)];
            });
            topics.Until(() => stored is not null);
        });

        forked.SetResult();
        topics.Eventually(() => topics.Values("out").Contains("kept"));
        Assert.Equal(["kept"], topics.Values("out"));
        var position = JsonSerializer.Deserialize<TopicPosition>(stored!)!;
        Assert.Equal(TopicError.RecordsLost, Assert.Throws<TopicException>(() => topics.Records(position)).Error);
        Assert.Empty(topics.Records(TopicPosition.Start.After(Assert.Single(topics.Records()))));
    });

    /// <summary>Each producer is named after the number of its steps that the fork keeps. All of them commit in the lost history.</summary>
    private static void ForkAtEachStep(TopicsWorld before, TopicsWorld after, Action<Action> lose)
    {
        before.Create(partitions: 2);
        var producers = Array.ConvertAll(Numbers(Steps.Length + 1), id => new Transactor(before.Execute<object>, id));
        foreach (var (kept, producer) in producers.Index().Reverse())
            Array.ForEach(Steps[..kept], step => step(producer));
        lose(() =>
        {
            foreach (var (kept, producer) in producers.Index())
                Array.ForEach(Steps[kept..], step => step(producer));
            producers = [.. producers, new Transactor(before.Execute<object>, "lost")];
        });

        Assert.Empty(after.Status.OpenTransactions);
        foreach (var producer in producers)
        {
            producer.Send = after.Execute<object>;
            Assert.Equal(ErrorCode.InvalidProducerEpoch, producer.Produce(producer.Next("zombie")));
            Assert.Equal((ErrorCode.ProducerFenced, ErrorCode.ProducerFenced), (producer.End(commits: true), producer.RaiseEpoch().Error));
        }

        new Transactor(after.Execute<object>, "4", timeoutMs: 1000).Write("times out");
        new Transactor(after.Execute<object>, "3").Write("new").Commit();
        Assert.Equal(["5", "5", "new"], after.Values().Order());
        Assert.Equal(5, Assert.Single(after.Await(after.Gateway.Consumers.Offsets("g"))).Offset);
        after.Await(after.Client.DeleteGroup("g"));
    }
}
