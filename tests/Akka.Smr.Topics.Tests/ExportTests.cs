using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Tests.Support;
using Xunit;

namespace Akka.Smr.Topics.Tests;

[Trait("Category", "Slow")]
public sealed class ExportTests
{
    private const string RegionSettings = """
        akka.smr.regions.people { members = ["n1=akka.tcp://sim@n1:2552"], shards = 1, replicas = 1, history = journal }
        akka.smr.groups.journal.members = ["n1=akka.tcp://sim@n1:2552"]
        """;

    [Fact]
    public void Export_subscribes_while_the_topics_are_unavailable() => RunWithSource(static topics =>
    {
        topics.World.Network.Around("p2").Partition();
        StartSource(topics);
        _ = Export(topics, "p2");
        var source = Smr.Get(topics.World["p2"].System).Client("source");
        topics.Eventually(() => !topics.Await(source.ProbeFeed("copy to topic topics/t")).IsNewSubscription);
    });

    [Fact]
    public void Competing_exports_append_each_event_once_also_after_the_topics_are_restored() => RunWithSource(static topics =>
    {
        topics.Create();
        StartSource(topics);
        Smr.Get(topics.World["p1"].System).StartProxy("source");
        Task[] exports = [Export(topics, "p1"), Export(topics, "p2")];
        Publish(topics, Numbers(10));
        topics.Lose(Fork.Restore, () =>
        {
            topics.World[topics.Status.Leader!].Kill();
            Publish(topics, ["omitted", .. Numbers(30)[10..]]);
            topics.Eventually(() => topics.Values().Count >= 30);
        });

        topics.Eventually(() => topics.Values().Count >= 30);
        topics.RunFor(3);
        Assert.Equal(Numbers(30), topics.Records().Select(static record => record.KeyText));
        Assert.DoesNotContain(exports, static export => export.IsCompleted);
    });

    [Fact]
    public void Export_fails_after_its_source_was_replaced_unless_the_loss_is_accepted() => RunWithSource(static topics =>
    {
        topics.Create();
        StartSource(topics);
        _ = Export(topics, "p2");
        Publish(topics, ["old"]);
        topics.Eventually(() => topics.Values().Count == 1);
        topics.World["p2"].Kill();
        topics.World["p2"].Restart(wiped: true);
        StartSource(topics);
        Publish(topics, Numbers(2));

        Assert.Throws<SmrInvalidPositionException>(() => topics.Await(Export(topics, "p2")));
        _ = Export(topics, "p2", acceptLoss: true);
        topics.Eventually(() => topics.Records().ConvertAll(static record => record.KeyText) is ["old", "0", "1"]);
    });

    [Fact]
    public void Failed_export_is_in_the_status_of_its_member_until_it_starts_again() => RunWithSource(static topics =>
    {
        topics.Create();
        StartSource(topics);
        Publish(topics, ["a"]);
        topics.Materializer("n1");
        Smr.Get(topics.World["n1"].System).StartProxy("source");
        var client = topics.On("n1");

        Assert.Throws<FormatException>(() => topics.Await(client.ExportEvents("source", "t", static _ => throw new FormatException())));
        Assert.Contains("topics/t) has stopped", topics.Await(client.Group.Status()).PackageWarning, StringComparison.Ordinal);
        _ = Export(topics, "n1");
        Assert.Null(topics.Await(client.Group.Status()).PackageWarning);
    });

    [Fact]
    public void Aggregate_events_stay_in_order_across_a_split_and_a_purge_waits_for_the_topic_and_names_it() => Run(
        static topics =>
        {
            topics.Create(partitions: 2);
            topics.Materializer("n1");
            var smr = Smr.Get(topics.World["n1"].System);
            var people = smr.StartAggregates("people", Props.Create<Person>());
            var (region, history) = (smr.Region("people"), smr.History("people"));
            using var stop = new CancellationTokenSource();
            var export = ExportRegion(topics, stop.Token);
            Write("a");
            Assert.True(topics.Await(region.Split(1)).IsDone);
            topics.RunFor(10);
            Write("b");
            topics.Eventually(() => topics.Values().Count == 16);
            stop.Cancel();
            Assert.ThrowsAny<OperationCanceledException>(() => topics.Await(export));

            Write("c");
            topics.Await(history.Erase("0"));
            Assert.Contains("for the subscription", Assert.Single(topics.Await(history.Purge()).Remaining), StringComparison.Ordinal);
            _ = ExportRegion(topics, default);
            topics.Eventually(() => topics.Await(history.Purge()).IsComplete);
            Assert.Equal(
                ["abc-0", .. Enumerable.Repeat("abc", 7)],
                topics.Records().OrderBy(static one => one.KeyText).GroupBy(static one => one.KeyText, Text)
                    .Select(static own => string.Concat(own)));
            Assert.Single(topics.Await(history.Purge()).OutOfReach, NamesTopic);
            Assert.Throws<InvalidOperationException>(() => topics.Await(topics.Client.RetireExport("people", "t")));
            topics.Await(topics.Client.RetireExport("people", "t", leaveRecords: true));
            Assert.Single(topics.Await(history.Purge()).OutOfReach, NamesTopic);
            Assert.Equal(TopicError.InvalidPartitions, topics.ErrorOf(topics.Client.Alter("t", partitions: 3)));
            topics.Create(topic: "late");
            _ = ExportRegion(topics, default, "late");
            topics.Eventually(() => topics.Values("late").Count == (7 * 3) + 1);

            static bool NamesTopic(string sentence) => sentence.StartsWith("The topic topics/t ", StringComparison.Ordinal);

            void Write(string text) => Assert.All(Numbers(8), id =>
                topics.Await(people.AskWithoutTimeout<int>(smr.System, new ShardingEnvelope(id, text))));
        },
        more: RegionSettings);

    [Fact]
    public void Shard_that_is_split_off_while_no_export_runs_keeps_its_events_through_a_purge() => Run(
        static topics =>
        {
            using var stop = new CancellationTokenSource();
            var (smr, people) = StartExportedRegion(topics, stop.Token);
            stop.Cancel();
            Assert.True(topics.Await(smr.Region("people").Split(1)).IsDone);
            topics.RunFor(10);
            Assert.All(Numbers(8), id => topics.Await(people.AskWithoutTimeout<int>(smr.System, new ShardingEnvelope(id, "b"))));
            Assert.All(Numbers(8), id => topics.Await(smr.History("people").Erase(id)));

            Assert.Equal(2, topics.Await(smr.History("people").Purge()).Remaining.Count);
            _ = ExportRegion(topics, default);
            topics.Eventually(() => topics.Records().Count == 1 + 8 + 8);
        },
        more: RegionSettings);

    [Fact]
    public void Purge_names_the_outputs_of_Process_also_beyond_a_deleted_topic() => Run(
        static topics =>
        {
            var (smr, _) = StartExportedRegion(topics, default);
            foreach (var (input, output) in new[] { ("t", "first"), ("first", "second") })
            {
                topics.Create(topic: output);
                _ = topics.Client.Process(input, output, record => [new TopicRecord(output, record.Key, record.Value)]);
            }

            topics.Eventually(() => topics.Values("second").Count == 1);
            topics.Await(topics.Client.Delete("t"));
            topics.Await(topics.Client.Delete("first"));

            var sentences = topics.Await(smr.History("people").Purge()).OutOfReach.Select(static sentence => sentence.Split(' '));
            Assert.Equal(["topics/t", "topics/first", "topics/second"], from words in sentences where words[1] == "topic" select words[2]);
            var refusal = Assert.Throws<InvalidOperationException>(() => topics.Await(topics.Client.RetireExport("people", "t")));
            Assert.Contains("\"second\" still has records", refusal.Message, StringComparison.Ordinal);
        },
        more: RegionSettings);

    [Fact]
    public void Process_that_ends_with_a_timeout_of_its_function_is_in_the_status() => Run(static topics =>
    {
        topics.Create();
        topics.Send("a");
        var run = topics.Client.Process("t", "g", static _ => throw new TaskCanceledException("The HTTP request has timed out."));
        topics.Until(() => run.IsCompleted);

        Assert.Contains("has stopped", topics.Await(topics.Client.Group.Status()).PackageWarning, StringComparison.Ordinal);
    });

    private static (Smr Smr, IActorRef Region) StartExportedRegion(TopicsWorld topics, CancellationToken cancellation)
    {
        topics.Create();
        topics.Materializer("n1");
        var smr = Smr.Get(topics.World["n1"].System);
        var people = smr.StartAggregates("people", Props.Create<Person>());
        _ = ExportRegion(topics, cancellation);
        topics.Await(people.AskWithoutTimeout<int>(smr.System, new ShardingEnvelope("0", "a")));
        topics.Eventually(() => topics.Values().Count == 1);
        return (smr, people);
    }

    private static Task ExportRegion(TopicsWorld topics, CancellationToken cancellation, string topic = "t") =>
        topics.Client.ExportAggregateEvents(
            "people", topic, one => new TopicRecord(topic, one.AggregateId, one.Event is string text ? Bytes(text) : null),
            cancellationToken: cancellation);

    private static void RunWithSource(Action<TopicsWorld> script) =>
        Run(script, members: 3, "akka.smr.groups.source.members = [\"p2=akka.tcp://sim@p2:2552\"]");

    private static void StartSource(TopicsWorld topics) => Smr.Get(topics.World["p2"].System).Start("source", Props.Create<Publisher>());

    private static void Publish(TopicsWorld topics, string[] events) => Assert.All(
        events, text => Assert.True(topics.Await(Smr.Get(topics.World["p2"].System).Client("source").Execute<int>(text)).IsDone));

    /// <summary>The values are so large that a few events need several commands.</summary>
    private static Task Export(TopicsWorld topics, string node, bool acceptLoss = false)
    {
        topics.Materializer(node);
        return topics.On(node).ExportEvents(
            "source", "t", static read =>
                read.Event is "omitted" ? null : new TopicRecord("t", (string)read.Event, new byte[20_000]), acceptLoss);
    }

    public sealed class Publisher : StateMachineActor
    {
        public Publisher()
        {
            Command<string>(text =>
            {
                Publish(text);
                return 0;
            });
            Snapshot(static () => 0, static _ => { });
        }
    }

    public sealed record Tally(int Events);

    public sealed class Person : Aggregate<Tally>
    {
        public Person()
        {
            Command<string>((_, text) => Persist(text).Reply(static state => state.Events));
            Event<string>(static (state, _) => new Tally(state.Events + 1));
        }
    }
}
