using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>Creates, changes, deletes and describes topics.</summary>
internal sealed class TopicCatalog(TopicTables tables, ApplyContext apply, Cleaner cleaner, SettingsTable settings, StateMachineApi api)
{
    public Ack Create(CreateTopic command)
    {
        var (name, config) = (command.Name, command.Config ?? TopicDefaults.Config);
        if (!Limits.IsTopicName(name))
        {
            return Refuse(
                ErrorCode.InvalidTopic,
                $"The name of a topic must have 1 to {Limits.TopicNameLength} ASCII letters, digits, dots, hyphens and underscores.");
        }

        if (tables.Topics.Contains(name))
            return Refuse(ErrorCode.TopicAlreadyExists, $"The topic \"{name}\" already exists.");
        var refusal = CheckPartitions(0, command.Partitions) ?? CheckConfig(config);
        if (refusal is not null || command.ValidateOnly)
            return refusal ?? new Ack();
        var topic = new TopicEntry { Name = name, Id = apply.Random.NextInt64(long.MaxValue - 1) + 1, Config = config };
        Store(settings.Apply(topic, command.Stated, command.Rules), command.Partitions);
        return new Ack();
    }

    public Ack Alter(AlterTopic command)
    {
        if (tables.FindTopic(command.Name) is not { } topic)
            return Unknown(command.Name);
        if (settings.IsOutdated(topic, command))
            return new Ack { Error = ErrorCode.PositionMoved };
        var config = command.Config ?? topic.Config;
        var refusal = (command.HasPartitions ? CheckPartitions(topic.Partitions, command.Partitions) : null) ?? CheckConfig(config);
        var filled = tables.PartitionsOf(topic).Where(static partition => partition.Row.Bytes > 0).ToList();
        var startsCompaction = config.Compact && !topic.Config.Compact;

        // The reply is part of the replicated state, so its text stays that of the previous release.
        if (startsCompaction && filled.Count > 0 && !(command.MaxBatchBytes > 0 && api.CommandHas(Feature.LateCompaction)))
            refusal ??= Refuse(ErrorCode.InvalidConfig, "Cannot enable compaction for a topic that has records. Copy them to a new topic.");
        if (command.HasPartitions && filled.Count > 0
            && (config.Compact || tables.Sources.Scan((topic.Id, ""), (topic.Id + 1, ""), 1).Count > 0))
        {
            refusal ??= Refuse(
                ErrorCode.InvalidPartitions,
                "Cannot add partitions: keys would move, and the topic's compaction or export relies on their order. Use a new topic.");
        }

        if (refusal is not null || command.ValidateOnly)
            return refusal ?? new Ack();

        topic.Config = config;
        foreach (var partition in filled)
        {
            if (startsCompaction)
                partition.Row.MaxUnpackedBytes = command.MaxBatchBytes;
            cleaner.Schedule(partition, tables.Now);
            tables.Save(partition);
        }

        Store(settings.Apply(topic, command.Stated, command.Rules), Math.Max(topic.Partitions, command.Partitions));
        return new Ack();
    }

    public Ack Delete(DeleteTopic command)
    {
        if (tables.FindTopic(command.Name) is not { } topic)
            return Unknown(command.Name);
        var partitions = tables.PartitionsOf(topic).ToList();
        var end = partitions.Max(static partition => partition.Row.End);
        if (end > 0)
            tables.Deleted[topic.Name] = end + 1;
        partitions.ForEach(cleaner.Unschedule);
        partitions.ForEach(partition => tables.Changes.Note(partition.ChangeKey));
        tables.ChangeHead(head =>
        {
            head.Partitions -= topic.Partitions;
            head.DeletedEnd = Math.Max(head.DeletedEnd, end);
        });

        var (id, next) = (topic.Id, topic.Id + 1);
        settings.Remove(topic);
        tables.Topics.Remove(topic.Name);
        tables.Partitions.RemoveRange((id, 0), (next, 0));
        tables.Batches.RemoveRange((id, 0, 0), (next, 0, 0));
        tables.Spans.RemoveRange((id, 0, 0), (next, 0, 0));
        tables.Keys.RemoveRange((id, 0, []), (next, 0, []));
        tables.Tombstones.RemoveRange((id, 0, 0), (next, 0, 0));
        tables.Producers.RemoveRange((id, 0, 0), (next, 0, 0));
        if (tables.Head.OpenTransactions > 0)
            tables.Parts.RemoveRange((id, 0, 0), (next, 0, 0));
        if (partitions.Exists(static partition => partition.Row.HasCommittedEnd))
            tables.Aborted.RemoveRange((id, 0, 0), (next, 0, 0));
        tables.Offsets.RemoveRange((id, "", 0), (next, "", 0));
        tables.Sources.RemoveRange((id, ""), (next, ""));
        return new Ack();
    }

    /// <summary>Moves the start of a partition, at most to its stable offset. The cleaner then removes the rows.</summary>
    public OffsetResult DeleteRecords(DeleteRecords command)
    {
        if (tables.FindPartition(command.Topic, command.Partition) is not { Row: var row } partition)
            return new OffsetResult { Error = ErrorCode.UnknownTopicOrPartition, Offset = -1 };
        if (command.Before < -1 || command.Before > row.End)
        {
            var detail = FormattableString.Invariant($"Cannot delete before offset {command.Before}: the partition ends at {row.End}.");
            return new OffsetResult { Error = ErrorCode.OffsetOutOfRange, Offset = -1, Detail = detail };
        }

        tables.TransactionsIn(partition).MoveStart(Math.Min(command.Before == -1 ? row.End : command.Before, partition.Stable));
        cleaner.Schedule(partition, tables.Now);
        tables.Save(partition);
        return new OffsetResult { Offset = row.Start, Start = row.Start };
    }

    public TopicPage List(ListTopics query)
    {
        var topics = query.Names.Count > 0
            ? query.Names.Select(tables.FindTopic).OfType<TopicEntry>()
            : tables.Topics.Range(query.After, Limits.PageTopics).Select(static row => TopicEntry.Parser.ParseFrom(row.Value));
        return new TopicPage { Topics = { topics } };
    }

    public TopicDetails Describe(DescribeTopic query)
    {
        var head = tables.Head;
        var details = new TopicDetails { Topic = tables.FindTopic(query.Name), ForkedAtMs = head.ForkedAtMs };
        (details.ForkOffset, details.OpenTransactions) = (head.ForkOffset, head.OpenTransactions);
        foreach (var partition in details.Topic is { } topic && query.WithPartitions ? tables.PartitionsOf(topic) : [])
        {
            var row = partition.Row;
            var described = new PartitionDetails
            {
                Start = row.Start,
                End = row.End,
                Bytes = row.Bytes,
                LastGap = row.Gaps.LastOrDefault(gap => gap.To == head.ForkOffset),
                Count = partition.Count(row.Start, partition.CommittedEnd),
            };
            if (partition.BeforeGaps(row.End) is var watermark && watermark != row.End)
                described.HighWatermark = watermark;
            if (partition.BeforeGaps(partition.Stable) is var stable && stable != row.End)
                described.Stable = stable;
            if (partition.CommittedEnd != row.End)
                described.CommittedEnd = partition.CommittedEnd;
            details.Partitions.Add(described);
        }

        return details;
    }

    private static Ack Refuse(ErrorCode error, string detail) => new() { Error = error, Detail = detail };

    private static Ack Unknown(string name) => Refuse(ErrorCode.UnknownTopicOrPartition, $"The topic \"{name}\" does not exist.");

    private static Ack? CheckConfig(TopicConfig config) =>
        config is { RetentionMs: >= -1, RetentionBytes: >= -1, CompactionLagMs: >= 0, TombstoneRetentionMs: >= 0 }
            ? null
            : Refuse(ErrorCode.InvalidConfig, "A topic's times and sizes must not be negative, except for -1 as an unlimited retention.");

    private Ack? CheckPartitions(int current, int wanted)
    {
        if (wanted <= current || wanted > Limits.PartitionsOfTopic)
        {
            return Refuse(ErrorCode.InvalidPartitions, FormattableString.Invariant(
                $"The number of partitions must be above {current} and at most {Limits.PartitionsOfTopic}, but was {wanted}."));
        }

        var total = tables.Head.Partitions + wanted - current;
        return total <= Limits.Partitions ? null : Refuse(
            ErrorCode.PolicyViolation,
            $"The group would have {total} partitions, and the limit is {Limits.Partitions}. Delete topics, or start another group.");
    }

    /// <summary>Stores a topic and its new partitions. They skip the offsets of a lost or deleted topic of the same name.</summary>
    private void Store(TopicEntry topic, int partitions)
    {
        var fork = tables.ChangeHead(head => head.Partitions += partitions - topic.Partitions).ForkOffset;
        var afterDeleted = tables.Deleted.Get(topic.Name);
        var first = Math.Max(fork, afterDeleted);
        var row = new PartitionRow { Start = first, End = first, ForgottenProducer = afterDeleted > 0 ? tables.Head.LastProducer : 0 };
        if (row.End > 0)
            row.Gaps.Add(new OffsetGap { To = row.End });
        while (topic.Partitions < partitions)
            tables.Save(new Partition(topic, topic.Partitions++, row));
        tables.Topics[topic.Name] = topic.ToByteArray();
    }
}
