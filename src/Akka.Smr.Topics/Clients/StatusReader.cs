using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Clients;

/// <summary>Collects a <see cref="TopicsStatus"/>.</summary>
internal sealed class StatusReader(TopicsGateway gateway, CancellationToken cancellation)
{
    private const int NamedGroups = 20;

    private readonly SortedDictionary<string, TopicDetails> _topics = new(StringComparer.Ordinal);
    private readonly List<string> _missedTombstones = [];

    public static TopicStatus StatusOf(TopicDetails details) => new(
        details.Topic.Name,
        TopicOptions.From(details.Topic.Config),
        [.. details.Partitions.Select(static (one, i) => new TopicPartitionStatus(i, one.Start, one.End, one.Bytes, LostFrom(one)))]);

    public async Task<TopicsStatus> Read()
    {
        foreach (var topic in await gateway.Topics(cancellation).ConfigureAwait(false))
        {
            var query = new DescribeTopic { Name = topic.Name, WithPartitions = true };
            if (await gateway.Query<TopicDetails>(query, cancellation).ConfigureAwait(false) is { Topic: not null } details)
                _topics[topic.Name] = details;
        }

        var (groups, listed) = (new List<ConsumerGroupStatus>(), await gateway.Consumers.List(cancellation).ConfigureAwait(false));
        foreach (var group in listed)
            groups.Add(new(group.Group, group.Phase.ToString(), group.MemberCount, await OffsetsOf(group).ConfigureAwait(false)));
        var head = await gateway.Query<TopicDetails>(new DescribeTopic(), cancellation).ConfigureAwait(false);
        var (leader, members, inSync) = await gateway.Replicas(cancellation).ConfigureAwait(false);
        return new TopicsStatus(leader?.Name, NamesOf(members), NamesOf(inSync), [.. _topics.Values.Select(StatusOf)], groups)
        {
            Losses = [.. Fork(head.ForkedAtMs, listed), .. MissedRecords(groups), .. _missedTombstones.Distinct()],
            OpenTransactions = head.OpenTransactions > 0 ? await Transactions().ConfigureAwait(false) : [],
        };
    }

    private static long? LostFrom(PartitionDetails partition) =>
        partition.LastGap is { HasAbortedFrom: true } gap ? gap.AbortedFrom : partition.LastGap?.From;

    private static string[] NamesOf(IEnumerable<GroupMember> members) => [.. members.Select(static member => member.Name)];

    /// <summary>Names the groups that may have read lost records, because a Kafka member that rejoins gets no error.</summary>
    private static IEnumerable<string> Fork(long forkedAt, List<GroupDetails> groups)
    {
        if (forkedAt == 0)
            yield break;
        var older = groups.Where(static group => group.PrecedesFork).Select(static group => $"\"{group.Group}\"").ToList();
        var more = older.Count > NamedGroups ? $" and {older.Count - NamedGroups} more" : "";
        yield return $"The restore, recovery or promotion at {DateTimeOffset.FromUnixTimeMilliseconds(forkedAt):u} may have lost "
            + "acknowledged records. Consumers that have restarted or rejoined since may get no error. Check what they have derived."
            + (older.Count > 0 ? $" These consumer groups are older: {string.Join(", ", older.Take(NamedGroups))}{more}." : "");
    }

    private static IEnumerable<string> MissedRecords(List<ConsumerGroupStatus> groups)
    {
        foreach (var group in groups)
        {
            foreach (var topic in group.Offsets.Where(static offset => offset.Missed > 0).GroupBy(static offset => offset.Topic))
            {
                yield return $"{topic.Sum(static offset => offset.Missed)} records of \"{topic.Key}\" were deleted before the consumer "
                    + $"group \"{group.Name}\" read them. Move its offsets, or delete the group.";
            }
        }
    }

    private async Task<List<TopicTransactionStatus>> Transactions()
    {
        var (all, query) = (new List<TopicTransactionStatus>(), new ListTransactions());
        while ((await gateway.Query<TransactionPage>(query, cancellation).ConfigureAwait(false)).Transactions is [.., var last] page)
        {
            all.AddRange(page.Select(static one => new TopicTransactionStatus(
                one.TransactionalId, TimeSpan.FromMilliseconds(one.AgeMs), TimeSpan.FromMilliseconds(one.TimeoutMs), one.Partitions)));
            query = new ListTransactions { After = last.TransactionalId };
        }

        return [.. all.OrderByDescending(static one => one.Age)];
    }

    /// <summary>A consumer that is stuck at its first record has no offset, so the whole partition counts as its lag.</summary>
    private async Task<List<ConsumerOffsetStatus>> OffsetsOf(GroupDetails group)
    {
        var offsets = await gateway.Consumers.Offsets(group.Group, cancellation).ConfigureAwait(false);
        _missedTombstones.AddRange(offsets.Where(static one => one.HasMissedTombstones).Select(one =>
            $"Tombstones of \"{one.Topic}\" expired before the consumer group \"{group.Group}\" read them. Rebuild what it has derived."));
        var committed =
            offsets.ConvertAll(static one => new ConsumerOffsetStatus(one.Topic, one.Partition, one.Offset, one.Lag, one.Missed));
        if (group is { MemberCount: > 0, ProtocolType: ConsumerProtocol.Type })
            group = await gateway.Consumers.Describe(group.Group, cancellation).ConfigureAwait(false);
        var whole = group.Members.SelectMany(static member => ConsumerProtocol.ReadSubscription(member.Metadata))
            .Union(committed.Select(static one => one.Topic)).Where(_topics.ContainsKey)
            .SelectMany(topic => _topics[topic].Partitions.Select((one, i) => new ConsumerOffsetStatus(topic, i, -1, one.Count, 0)));
        return
        [
            .. committed.UnionBy(whole, static one => (one.Topic, one.Partition))
                .OrderBy(static one => one.Topic, StringComparer.Ordinal).ThenBy(static one => one.Partition),
        ];
    }
}
