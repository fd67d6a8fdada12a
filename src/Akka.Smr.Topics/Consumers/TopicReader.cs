using System.Runtime.CompilerServices;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Consumers;

/// <summary>Produces the pages of the client's sources.</summary>
internal sealed class TopicReader(TopicsGateway gateway, string topic)
{
    private static readonly TimeSpan DescribeInterval = TimeSpan.FromSeconds(5);

    /// <summary>Reads all partitions. A live reader also reads those that are added later.</summary>
    public async IAsyncEnumerable<List<ConsumedRecord>> Read(
        TopicPosition position, bool isLive, bool skipsTombstones, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var details = await Describe(withPartitions: true, cancellation).ConfigureAwait(false);
        if (position.TopicId != 0 && position.TopicId != details.Topic.Id)
        {
            throw new TopicException(
                TopicError.RecordsLost,
                $"Cannot continue in \"{topic}\": the position belongs to topic id {position.TopicId}, and this topic has "
                + $"{details.Topic.Id}. A deletion, a fork or a new bootstrap has replaced it. Undo what was derived from its records, and "
                + "read from the start.");
        }

        var starts = details.Partitions.Index().Where(static one => one.Item.Start > 0)
            .ToDictionary(static one => one.Index, static one => one.Item.Start);
        var cursor = new TopicCursor(gateway, details.Topic) { Starts = position.TopicId == 0 && starts.Count > 0 ? starts : null };
        var from = position.Offsets;
        foreach (var number in Enumerable.Range(0, details.Topic.Partitions).Union(from.Keys))
        {
            var end = isLive ? long.MaxValue : details.Partitions.ElementAtOrDefault(number)?.EndFor(Isolation.Filtered) ?? long.MaxValue;
            var isFixed = from.TryGetValue(number, out var offset) || position.TopicId != 0;
            var mark = offset > 0 ? position.Compaction.GetValueOrDefault(number) : CompactionMark.Unread;
            cursor.Add(number, isFixed ? offset : null, end, skipsTombstones ? mark with { Lowest = long.MaxValue } : mark);
        }

        for (var describedAt = gateway.Clock.Now; cursor.Count > 0;)
        {
            yield return await cursor.Next(cancellation).ConfigureAwait(false);
            if (!isLive || gateway.Clock.Now < describedAt + DescribeInterval)
                continue;
            (details, describedAt) = (await Describe(withPartitions: false, cancellation).ConfigureAwait(false), gateway.Clock.Now);
            while (cursor.Count < details.Topic.Partitions)
                cursor.Add(cursor.Count, 0);
        }
    }

    /// <summary>Reads the partitions that a group assigns, from the group's offsets.</summary>
    public async IAsyncEnumerable<IEnumerable<CommittableRecord>> Consume(
        string group, Func<bool> hasFailed, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var member = new GroupSession(gateway, topic, group, ConsumerProtocol.Assignor, hasFailed, cancellation);
        for (TopicCursor? cursor = null; ;)
        {
            // A fork also moves the group's offsets back, which would hide that this reader has seen lost records.
            var assignment = await member.Assigned().ConfigureAwait(false);
            await (cursor?.CheckNothingLost(cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
            (cursor, _) = await assignment.Open(cancellation).ConfigureAwait(false);
            while (await assignment.Next(cursor).ConfigureAwait(false) is { } records)
                yield return records.Select(record => new CommittableRecord(record, assignment));
        }
    }

    private Task<TopicDetails> Describe(bool withPartitions, CancellationToken cancellation) =>
        gateway.Retry(() => gateway.Describe(topic, withPartitions, cancellation), cancellation);
}
