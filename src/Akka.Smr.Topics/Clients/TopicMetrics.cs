using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Smr.Observability;

namespace Akka.Smr.Topics.Clients;

/// <summary>The gauges of a group of topics. Only its leader reports them, and it reads the status only while they are observed.</summary>
internal sealed class TopicMetrics(TopicsGateway gateway)
{
    private const int RefreshesPerObservation = 60;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);
    private static readonly GaugeSet<TopicMetrics> Gauges = new();

    private volatile TopicsStatus? _status;
    private int _refreshesLeft;

    static TopicMetrics()
    {
        Define("smr.topics.in_sync_replicas", "{replica}", "The members that keep up with the leader of the topics.",
            static status => [(status.InSyncReplicas.Count, [])]);
        Define("smr.topics.size", "By", "The size of a topic's batches.", static status => status.Topics.Select(static topic =>
            (topic.Partitions.Sum(static partition => partition.Bytes), new[] { Tag("smr.topic", topic.Name) })));
        Define("smr.topics.consumer.lag", "{record}", "The records of a topic after a consumer group's offsets.",
            static status => OfConsumers(status, static offset => offset.Lag));
        Define("smr.topics.consumer.missed", "{record}", "The records of a topic that were deleted before a consumer group read them.",
            static status => OfConsumers(status, static offset => offset.Missed));
        Define("smr.topics.transaction.age", "s", "The age of the oldest open transaction, for which readers of its partitions wait.",
            static status => [(status.OpenTransactions is [var oldest, ..] ? (long)oldest.Age.TotalSeconds : 0, [])]);
    }

    private delegate IEnumerable<(long Value, KeyValuePair<string, object?>[] Tags)> Reading(TopicsStatus status);

    /// <summary>Reports a group until its actor system terminates.</summary>
    public static void Report(TopicsGateway gateway)
    {
        var metrics = new TopicMetrics(gateway);
        Gauges.Add(metrics);
        gateway.System.RegisterOnTermination(() => Gauges.Remove(metrics));
    }

    private static KeyValuePair<string, object?> Tag(string name, string? value) => new(name, value);

    private static IEnumerable<(long, KeyValuePair<string, object?>[])> OfConsumers(
        TopicsStatus status, Func<ConsumerOffsetStatus, long> of) =>
        from consumers in status.ConsumerGroups
        from topic in consumers.Offsets.GroupBy(static offset => offset.Topic)
        select (topic.Sum(of), new[] { Tag("smr.topic", topic.Key), Tag("smr.consumer_group", consumers.Name) });

    private static void Define(string name, string unit, string description, Reading read) =>
        Gauges.Define(name, unit, description, groups => groups.SelectMany(group => group.Observe(read)));

    private IEnumerable<Measurement<long>> Observe(Reading read)
    {
        // A listener's thread must not enter a simulation.
        if (gateway.System.Scheduler is not Runtime.Timers.ISimulatedScheduler
            && Interlocked.Exchange(ref _refreshesLeft, RefreshesPerObservation) == 0)
            _ = Refresh();
        return _status is not { } status ? [] : read(status).Select(one =>
            new Measurement<long>(one.Value, [Tag("smr.group", gateway.Group.Group), Tag("smr.node", status.Leader), .. one.Tags]));
    }

    private async Task Refresh()
    {
        do
        {
            try
            {
                var own = await gateway.Group.Status().ConfigureAwait(false);
                _status = own.Leader == own.Node ? await new StatusReader(gateway, default).Read().ConfigureAwait(false) : null;
            }
            catch (AkkaException)
            {
                _status = null;
            }

            await gateway.Clock.Delay(RefreshInterval).ConfigureAwait(false);
        }
        while (Interlocked.Decrement(ref _refreshesLeft) > 0 && !gateway.System.WhenTerminated.IsCompleted);
        _status = null;
    }
}
