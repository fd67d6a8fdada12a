using Akka.Persistence.Query;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Events;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Producers;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics;

/// <summary>Copies the events of replicated actors and aggregates into topics, each exactly once. This replaces an outbox.</summary>
/// <remarks>
/// The topic stores the position with the records, so run an export on several nodes for availability. It starts at the first
/// event, and a subscription retains the later ones for it. The task ends only with the cancellation or a failure.
/// </remarks>
public static class TopicExports
{
    /// <summary>Exports the events that a group's state machine publishes, in order.</summary>
    /// <param name="topics">The client.</param>
    /// <param name="group">The group, which this node must have started, if only as a proxy.</param>
    /// <param name="topic">The topic. It takes one export from each source.</param>
    /// <param name="convert">Returns an event's record for that topic, or null to omit the event. It may run twice.</param>
    /// <param name="acceptLoss">
    /// True to continue with a warning if the source has lost exported events, or deleted the next ones. By default the export fails with
    /// <see cref="SmrInvalidPositionException"/> or <see cref="SmrEventsGoneException"/>.
    /// </param>
    /// <param name="cancellationToken">Stops the export.</param>
    public static Task ExportEvents(
        this TopicsClient topics, string group, string topic, Func<EventEnvelope, TopicRecord?> convert, bool acceptLoss = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(convert);
        return Run(
            topics, SourceOf(topics, group, isRegion: false), topic, read => convert((EventEnvelope)read), acceptLoss, cancellationToken);
    }

    /// <summary>
    /// Like <see cref="ExportEvents"/>, for a region. Keyed by its id, an aggregate's events stay in order across splits and merges.
    /// </summary>
    public static Task ExportAggregateEvents(
        this TopicsClient topics, string region, string topic, Func<AggregateEvent, TopicRecord?> convert, bool acceptLoss = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(convert);
        var source = SourceOf(topics, region, isRegion: true);
        return Run(topics, source, topic, read => convert(((RegionEvent)read).Happened), acceptLoss, cancellationToken);
    }

    /// <summary>
    /// Removes the subscription of an export that will not run again. Its group or region then retains no events for it, and a purge
    /// names the topic only on a node that has started these topics.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The topic of a region, or one that <c>Process</c> has filled from it, has records, and <paramref name="leaveRecords"/> is false.
    /// </exception>
    public static async Task RetireExport(
        this TopicsClient topics, string source, string topic, bool leaveRecords = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        var isRegion = Smr.Get(topics.Gateway.System).Groups.All(group => group.Name != source);
        var subscription = SubscriptionOf(topics, topic);
        List<string> named = isRegion && !leaveRecords
            ? [topic, .. await topics.Gateway.DerivedFrom(topic, cancellationToken).ConfigureAwait(false)]
            : [];
        foreach (var name in named)
        {
            var query = new DescribeTopic { Name = name, WithPartitions = true };
            if ((await topics.Gateway.Query<TopicDetails>(query, cancellationToken).ConfigureAwait(false)).Partitions.Any(HasRecords))
            {
                throw new InvalidOperationException(
                    $"The topic \"{name}\" still has records, and a purge of \"{source}\" on a node without topics would not name it. "
                    + "Delete them first, or pass leaveRecords.");
            }
        }

        await EventExport.Unsubscribe(SourceOf(topics, source, isRegion), subscription, cancellationToken).ConfigureAwait(false);

        static bool HasRecords(PartitionDetails partition) => partition.Bytes > 0;
    }

    private static ExportSource SourceOf(TopicsClient topics, string name, bool isRegion)
    {
        ArgumentNullException.ThrowIfNull(topics);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new ExportSource(Smr.Get(topics.Gateway.System), name, isRegion);
    }

    private static string SubscriptionOf(TopicsClient topics, string topic)
    {
        Names.CheckTopic(topic);
        return CopySubscription.NameOf(DerivedTopics.PrefixOf(topics.Group.Group) + topic);
    }

    private static Task Run(
        TopicsClient topics, ExportSource source, string topic, Func<object, TopicRecord?> convert, bool acceptLoss,
        CancellationToken cancellation)
    {
        var (subscription, name) = (SubscriptionOf(topics, topic), DerivedTopics.SourceOf(source.Name, source.IsRegion));
        var sink = new EventSink(topics.Gateway, topics.Partitioner, new GetSource { Topic = topic, Source = name }, convert);

        // A topic without a position may have lost it in a restore, so it must not start after trimmed events unasked.
        var options = new EventStreamOptions { Name = subscription, FailIfTrimmed = true };
        return new EventExport(source with { Options = options }, subscription, sink) { AcceptsLoss = acceptLoss }.Run(cancellation);
    }
}
