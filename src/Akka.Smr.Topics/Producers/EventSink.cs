using Akka.Smr.Aggregates.Events;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Producers;

/// <summary>Appends the records of exported events to a topic, which also stores the position of their source.</summary>
internal sealed class EventSink(TopicsGateway gateway, Partitioner partitioner, GetSource source, Func<object, TopicRecord?> convert)
    : IExportSink
{
    private const int BytesPerMark = 26;

    public string Group => gateway.Group.Group;

    public async Task<ExportState> Load(CancellationToken cancellation)
    {
        var stored = await gateway.Retry(() => gateway.Query<SourceState>(source, cancellation), cancellation).ConfigureAwait(false);
        return stored.TopicId == 0 ? throw TopicException.UnknownTopic(source.Topic) : new State(
            stored.TopicId, stored.Revision, [.. stored.Marks.Select(MarkOf)]);
    }

    public async Task<ExportState?> Append(ExportState expected, IReadOnlyList<ExportedEvent> events, CancellationToken cancellation)
    {
        var (state, batches) = ((State?)expected, new BatchSet(gateway.MaxBatchBytes - (BytesPerMark * events[^1].Marks.Count())));
        for (var i = 0; i < events.Count; i++)
        {
            var records = await partitioner.AssignAll(RecordsOf(events[i]), cancellation).ConfigureAwait(false);
            while (!batches.TryAddAll(records))
            {
                if ((state = await Store(state!, batches, events[i - 1], cancellation).ConfigureAwait(false)) is null)
                    return null;
            }
        }

        return await Store(state!, batches, events[^1], cancellation).ConfigureAwait(false);
    }

    private static ExportMark MarkOf(FeedMark mark) => new(mark.Feed, mark.Sequence, mark.Timestamp);

    private TopicRecord[] RecordsOf(ExportedEvent exported) => convert(exported.Envelope) switch
    {
        null => [],
        var record when record.Topic == source.Topic => [record],
        var record => throw new InvalidOperationException(
            $"The export into \"{source.Topic}\" has made a record for \"{record.Topic}\". Start one export for each topic."),
    };

    private async Task<State?> Store(State expected, BatchSet batches, ExportedEvent last, CancellationToken cancellation)
    {
        var marks = last.Marks.ToList();
        var change = new SourceState { TopicId = expected.TopicId, Revision = expected.Revision };
        foreach (var (feed, sequence, timestamp) in marks.Except(expected.Marks))
            change.Marks.Add(new FeedMark { Feed = feed, Sequence = sequence, Timestamp = timestamp });

        // A shard that a recovery has abandoned must not keep its position.
        foreach (var gone in expected.Marks.ExceptBy(marks.Select(static mark => mark.Feed), static mark => mark.Feed))
            change.Marks.Add(new FeedMark { Feed = gone.Feed });
        var command = new AppendEvents { Batches = { batches.Take() }, Source = source, Change = change };
        var result = await gateway.Retry(() => gateway.Execute<OffsetResult>(command, cancellation), cancellation).ConfigureAwait(false);
        if (result.Error == ErrorCode.None)
            return new State(expected.TopicId, result.Offset, marks);

        // If the topic has changed, the next attempt finds the cause.
        partitioner.Forget(source.Topic);
        return null;
    }

    private sealed record State(long TopicId, long Revision, IReadOnlyList<ExportMark> Marks) : ExportState(Marks);
}
