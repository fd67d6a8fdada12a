using System.Text;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Akka.Smr.Topics.Store.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Groups;

/// <summary>Stores the offsets of consumer groups. They never expire, because a consumer would then skip or repeat records.</summary>
internal sealed class OffsetTable(TopicTables tables, GroupTable groups, ApplyContext apply, StateMachineApi api)
{
    public static ErrorCode Check(GroupOffset offset, Partition? partition) => partition is null ? ErrorCode.UnknownTopicOrPartition
        : offset.TopicId != 0 && partition.LostFrom(offset.TopicId, offset.Offset) is not null ? ErrorCode.RecordsLost
        : offset.TopicId != 0 && offset.Offset > partition.Row.End ? ErrorCode.OffsetOutOfRange
        : Encoding.UTF8.GetByteCount(offset.Metadata) > Limits.OffsetMetadataBytes ? ErrorCode.OffsetMetadataTooLarge
        : ErrorCode.None;

    /// <summary>Returns a group's offset; -1 for none.</summary>
    public long OffsetOf(string group, Partition partition) => Find(group, partition)?.Offset ?? -1;

    /// <summary>A member may still commit while the others join a rebalance, because it keeps its partitions until it joins too.</summary>
    public Committed Commit(CommitOffsets command)
    {
        var (group, reply) = (groups.LoadFor(command.Group, command.Member), new Committed());
        var refusal = !GroupTable.IsValidName(command.Group) ? ErrorCode.InvalidGroupId
            : !groups.HasRoomFor(command.Group) ? ErrorCode.GroupMaxSizeReached
            : command is { Generation: < 0, Member: "" } && group.Row.Members.Count == 0 ? ErrorCode.None
            : group.Check(command.Member, command.Generation, command.Instance);
        if (refusal == ErrorCode.None && group.Row.Phase == GroupPhase.CompletingRebalance)
            refusal = ErrorCode.RebalanceInProgress;
        var (member, origin) = (group.Find(command.Member), api.CommandHas(Feature.KafkaAdministration) ? command.Origin : null);
        if (refusal == ErrorCode.None && origin is not null && member is not null
            && !(member.Listener ??= new()).TryUse(origin, apply.Index))
            refusal = ErrorCode.StaleConnection;
        if (refusal != ErrorCode.None)
            return new Committed { Errors = { Enumerable.Repeat(refusal, command.Offsets.Count) } };

        foreach (var offset in command.Offsets)
        {
            var partition = tables.FindPartition(offset.Topic, offset.Partition);
            reply.Errors.Add(Check(offset, partition));
            if (reply.Errors[^1] != ErrorCode.None)
                continue;

            // Clients that are no members share a group without knowing of each other, so each partition has its own listener.
            var committer = origin is not null && member is null ? Find(group.Name, partition!)?.Committer ?? new() : null;
            if (committer?.TryUse(origin!, apply.Index) == false)
            {
                reply.Errors[^1] = ErrorCode.StaleConnection;
                continue;
            }

            Store(group, partition!, offset, isSeek: command.Generation < 0, committer);
            new PendingOffsets(tables, group).Supersede(partition!, long.MaxValue);
        }

        if (member is not null)
            group.Renew(member);
        group.Resume();
        groups.Save(group);
        return reply;
    }

    /// <summary>Stores offsets of an open transaction. The member and the generation are each checked only if they are given.</summary>
    public Committed Stage(CommitOffsets command, TransactionRow transaction)
    {
        var (group, reply) = (groups.LoadFor(command.Group, command.Member), new Committed());
        var generation = command.Generation < 0 ? group.Row.Generation : command.Generation;
        var refusal = !groups.HasRoomFor(command.Group) ? ErrorCode.GroupMaxSizeReached
            : command.Member.Length > 0 ? group.Check(command.Member, generation, command.Instance)
            : generation == group.Row.Generation ? ErrorCode.None : ErrorCode.IllegalGeneration;
        foreach (var offset in command.Offsets)
        {
            var partition = tables.FindPartition(offset.Topic, offset.Partition);
            var error = refusal == ErrorCode.None ? Check(offset, partition) : refusal;
            var isFull = error == ErrorCode.None && !new PendingOffsets(tables, group).TryAdd(transaction, partition!, offset, apply.Index);
            reply.Errors.Add(isFull ? ErrorCode.InvalidCommitOffsetSize : error);
        }

        group.Resume();
        groups.Save(group);
        return reply;
    }

    /// <summary>Commits or drops a transaction's offsets. It skips the topics that were deleted meanwhile.</summary>
    public void EndTransaction(string name, long producer, bool commits)
    {
        var group = groups.Load(name);
        var pending = new PendingOffsets(tables, group);
        foreach (var row in pending.Take(producer))
        {
            if (!commits || tables.FindPartition(row.Offset.Topic, row.Offset.Partition) is not { } partition
                || partition.Topic.Id != row.Offset.TopicId)
                continue;
            Store(group, partition, row.Offset, isSeek: false);
            pending.Supersede(partition, row.Index);
        }

        groups.Save(group);
    }

    /// <summary>Stores an offset that the caller has checked, whichever member has the partition.</summary>
    public void Move(string name, Partition partition, GroupOffset offset)
    {
        var group = groups.Load(name);
        Store(group, partition, offset, isSeek: false);
        groups.Save(group);
    }

    /// <summary>A group begins at the oldest records, and needs all records of the partitions that are added later.</summary>
    public Ack Begin(BeginReading command)
    {
        if (tables.FindTopic(command.Topic) is not { } topic)
            return new Ack { Error = ErrorCode.UnknownTopicOrPartition };
        var group = groups.Load(command.Group);
        var isFirst = !group.Row.BegunTopics.Contains(topic.Id);
        foreach (var partition in tables.PartitionsOf(topic))
        {
            // At offset zero, this only renews the point from which tombstones count.
            if (OffsetOf(group.Name, partition) is not (<= 0 and var stored))
                continue;
            var offset = new GroupOffset { Topic = topic.Name, Offset = isFirst && stored < 0 ? partition.Row.Start : 0 };
            Store(group, partition, offset, isSeek: true);
        }

        var begun = group.Row.BegunTopics.Where(id => tables.Partitions.Contains((id, 0))).Union([topic.Id]).ToList();
        group.Row.BegunTopics.Clear();
        group.Row.BegunTopics.AddRange(begun);
        groups.Save(group);
        return new Ack();
    }

    public Ack DeleteGroup(DeleteGroup command)
    {
        var (name, group) = (command.Group, groups.Load(command.Group));
        if (group.IsUnused)
            return new Ack { Error = ErrorCode.GroupIdNotFound, Detail = $"The consumer group \"{name}\" does not exist." };
        if (group.Row.Members.Count > 0)
            return new Ack { Error = ErrorCode.NonEmptyGroup, Detail = $"The consumer group \"{name}\" has members. Stop them first." };
        if (group.Row.PendingProducers.Count > 0)
            return new Ack { Error = ErrorCode.NonEmptyGroup, Detail = $"An open transaction has offsets of \"{name}\". Abort it first." };
        foreach (var topic in group.Row.Topics.Select(tables.FindTopic).OfType<TopicEntry>())
            tables.Offsets.RemoveRange((topic.Id, name, 0), (topic.Id, name, int.MaxValue));
        group.Row.Topics.Clear();
        group.Row.Invited.Clear();
        (group.Row.AwaitsResumption, group.Row.ResumesUntil, group.Row.KeptUntil) = (false, 0, 0);
        groups.Save(group);
        return new Ack();
    }

    /// <summary>Deletes offsets in the topics to which no member subscribes.</summary>
    public OffsetsDeleted Delete(DeleteOffsets command)
    {
        var (name, group, reply) = (command.Group, groups.Load(command.Group), new OffsetsDeleted());
        if (group.IsUnused)
            return new OffsetsDeleted { Error = ErrorCode.GroupIdNotFound };
        if (group.Row is { Members.Count: > 0, ProtocolType: not ConsumerProtocol.Type })
            return new OffsetsDeleted { Error = ErrorCode.NonEmptyGroup };
        var subscribed = ConsumerProtocol.TopicsOf(group.Row.Members.SelectMany(member => group.DataOf(member.Id).Protocols));
        foreach (var offset in command.Offsets)
        {
            var partition = tables.FindPartition(offset.Topic, offset.Partition);
            reply.Errors.Add(partition is null ? ErrorCode.UnknownTopicOrPartition
                : subscribed.Contains(offset.Topic) ? ErrorCode.GroupSubscribedToTopic
                : ErrorCode.None);
            if (reply.Errors[^1] != ErrorCode.None)
                continue;

            // A native member then starts at the oldest record, and does not take earlier ones for missed.
            var id = partition!.Topic.Id;
            group.Row.BegunTopics.Remove(id);
            tables.Offsets.Remove((id, name, offset.Partition));
            new PendingOffsets(tables, group).Supersede(partition, long.MaxValue);
            if (tables.Offsets.Scan((id, name, 0), (id, name, int.MaxValue), 1).Count == 0)
                group.Row.Topics.Remove(offset.Topic);
        }

        group.KeepIfUnused();
        groups.Save(group);
        return reply;
    }

    public OffsetPage List(ListOffsets query)
    {
        if (query.ListsUnstable)
            return new OffsetPage { Unstable = { Unstable(groups.Load(query.Group)) } };
        var (page, bytes) = (new OffsetPage(), 0);
        var names = groups.Load(query.Group).Row.Topics.Where(name => string.CompareOrdinal(name, query.AfterTopic) >= 0);
        foreach (var topic in names.Select(tables.FindTopic).OfType<TopicEntry>())
        {
            var first = (topic.Id, query.Group, topic.Name == query.AfterTopic ? query.AfterPartition + 1 : 0);
            foreach (var (key, row) in tables.Offsets.Scan(first, (topic.Id, query.Group, int.MaxValue), topic.Partitions))
            {
                var (offset, partition) = (GroupOffset.Parser.ParseFrom(row), tables.FindPartition(topic, key.Partition)!);
                (offset.Topic, offset.TopicId, offset.Partition, offset.Committer) = (topic.Name, topic.Id, key.Partition, null);
                offset.Lag = partition.Count(Math.Max(offset.Offset, partition.Row.Start), partition.CommittedEnd);
                offset.Missed = offset.Offset < 0 ? 0 : partition.Count(offset.Offset, partition.DeletedEnd);
                var mark = CompactionMark.Unread with { Lowest = offset.CompactedAtStart };
                offset.HasMissedTombstones =
                    offset.Offset > 0 && mark.HasMissedTombstones(offset.Offset, partition.Row.TombstonesRemovedTo);
                page.Offsets.Add(offset);
                page.HasMore = (bytes += offset.CalculateSize()) > Limits.PageBytes;
                if (page.HasMore)
                    return page;
            }
        }

        return page;
    }

    private IEnumerable<TopicPartitions> Unstable(ConsumerGroup group) => group.Row.PendingProducers
        .SelectMany(new PendingOffsets(tables, group).Of).GroupBy(static row => row.Offset.Topic, static row => row.Offset.Partition)
        .Select(static topic => new TopicPartitions { Topic = topic.Key, Partitions = { topic.Distinct() } });

    private GroupOffset? Find(string group, Partition partition) =>
        tables.Offsets.Get((partition.Topic.Id, group, partition.Number)) is { } row ? GroupOffset.Parser.ParseFrom(row) : null;

    private void Store(ConsumerGroup group, Partition partition, GroupOffset offset, bool isSeek, UsedListener? committer = null)
    {
        var compacted = !isSeek && Find(group.Name, partition) is { } earlier && earlier.Offset <= offset.Offset
            ? earlier.CompactedAtStart
            : partition.Row.CompactedTo;
        var row = new GroupOffset { Offset = offset.Offset, Metadata = offset.Metadata, CompactedAtStart = compacted };
        row.Committer = committer;
        tables.Offsets[(partition.Topic.Id, group.Name, partition.Number)] = row.ToByteArray();
        if (group.Row.Topics.Contains(offset.Topic))
            return;
        var topics = group.Row.Topics.Where(tables.Topics.Contains).Append(offset.Topic).Order(StringComparer.Ordinal).ToList();
        group.Row.Topics.Clear();
        group.Row.Topics.AddRange(topics);
    }
}
