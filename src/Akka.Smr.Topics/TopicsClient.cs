using System.Runtime.InteropServices;
using Akka.Smr.Runtime;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Consumers;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Producers;
using Akka.Smr.Topics.Protos;
using Akka.Streams.Dsl;
using Google.Protobuf;

namespace Akka.Smr.Topics;

/// <summary>
/// The client of one group of topics, on any node. A call that the group refuses throws <see cref="TopicException"/>. One that does not
/// reach it throws <see cref="SmrRejectedException"/>, or <see cref="SmrUnknownOutcomeException"/> if it may have had its effect. Sources
/// and <c>Process</c> wait instead. Thread-safe.
/// </summary>
public sealed class TopicsClient
{
    private readonly TopicProducer _producer;

    internal TopicsClient(TopicsGateway gateway)
    {
        (Gateway, Partitioner) = (gateway, new Partitioner(gateway));
        _producer = new TopicProducer(gateway, Partitioner);
    }

    /// <summary>The client of the replicated group, for its health, membership changes and backups.</summary>
    public SmrClient Group => Gateway.Group;

    internal TopicsGateway Gateway { get; }

    internal Partitioner Partitioner { get; }

    /// <summary>Creates a topic. Returns false if it exists with the same partitions and options, and throws if it has others.</summary>
    /// <param name="topic">Up to 249 ASCII letters, digits, dots, hyphens and underscores.</param>
    /// <param name="partitions">1 to 1024. It limits the number of consumers that share the topic.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<bool> Create(
        string topic, int partitions = 1, TopicOptions? options = null, CancellationToken cancellationToken = default)
    {
        var command = new CreateTopic { Name = topic, Partitions = partitions, Config = (options ?? new()).ToConfig() };
        try
        {
            await Change(topic, command, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TopicException exists) when (exists.Error == TopicError.TopicAlreadyExists)
        {
            var found = await Describe(topic, cancellationToken).ConfigureAwait(false);
            if (found.Partitions.Count == partitions && found.Options == TopicOptions.From(command.Config))
                return false;
            throw new TopicException(
                exists.Error,
                $"The topic \"{topic}\" exists with {found.Partitions.Count} partitions and {found.Options}. Call Alter to change it.");
        }
    }

    /// <summary>Raises the number of a topic's partitions, which moves keys to other partitions, or replaces its options.</summary>
    public Task Alter(string topic, int? partitions = null, TopicOptions? options = null, CancellationToken cancellationToken = default)
    {
        var command = new AlterTopic { Name = topic, Config = options?.ToConfig(), MaxBatchBytes = Gateway.MaxBatchBytes };
        if (partitions is { } count)
            command.Partitions = count;
        return Change(topic, command, cancellationToken);
    }

    /// <summary>Deletes a topic with its records, and the consumer groups' offsets in it.</summary>
    public Task Delete(string topic, CancellationToken cancellationToken = default) =>
        Change(topic, new DeleteTopic { Name = topic }, cancellationToken);

    /// <summary>Deletes the records of a partition before an offset.</summary>
    public async Task DeleteRecords(string topic, int partition, long before, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(before);
        var command = new DeleteRecords { Topic = topic, Partition = partition, Before = before };
        var reply = await Gateway.Execute<OffsetResult>(command, cancellationToken).ConfigureAwait(false);
        TopicException.ThrowIf(reply.Error, $"delete from partition {partition} of \"{topic}\"", reply.Detail);
    }

    /// <summary>Returns a topic's options, and the offsets and size of each partition.</summary>
    public async Task<TopicStatus> Describe(string topic, CancellationToken cancellationToken = default) =>
        StatusReader.StatusOf(await Gateway.Describe(topic, withPartitions: true, cancellationToken).ConfigureAwait(false));

    /// <summary>Returns all topics and consumer groups, the replicas that are in sync, and any losses.</summary>
    public Task<TopicsStatus> Status(CancellationToken cancellationToken = default) => new StatusReader(Gateway, cancellationToken).Read();

    /// <summary>
    /// Appends a record once, and completes when a quorum has stored it. A partition gets this node's records in the order of the calls,
    /// which need not await each other. The record is sent again for <c>delivery-timeout</c> while the group is unavailable.
    /// </summary>
    public Task<TopicOffset> Send(TopicRecord record) => _producer.Send(Partitioner.Prepare(record));

    /// <inheritdoc cref="Send(TopicRecord)" />
    public Task<TopicOffset> Send(string topic, string? key, byte[]? value) => Send(new TopicRecord(topic, key, value));

    /// <summary>Returns a sink that sends records in order, with backpressure. Its task ends after the last one, or at a failure.</summary>
    public Sink<TopicRecord, Task<Done>> Sink() => Flow.Create<TopicRecord>()
        .Select(Partitioner.Prepare)
        .BatchWeighted(
            Gateway.MaxBatchBytes, static record => record.Bytes + TopicProducer.BytesPerRecord,
            static first => new List<RoutedRecord> { first }, static (batch, next) =>
            {
                batch.Add(next);
                return batch;
            })
        .SelectAsync(1, async batch => await Task.WhenAll(_producer.SendAll(CollectionsMarshal.AsSpan(batch))).ConfigureAwait(false))
        .SelectError(static failure => (failure as AggregateException)?.InnerException ?? failure)
        .ToMaterialized(Streams.Dsl.Sink.Ignore<TopicOffset[]>(), Keep.Right);

    /// <summary>Streams a topic's records without end, each partition in order. The stream fails instead of skipping records.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="from">The position at which to continue; null for the oldest records.</param>
    /// <param name="skipExpiredTombstones">
    /// True to start although tombstones after that position have expired. Pass it if you keep nothing from earlier records.
    /// </param>
    public Source<ConsumedRecord, NotUsed> Read(string topic, TopicPosition? from = null, bool skipExpiredTombstones = false) =>
        Open(topic, from, isLive: true, skipExpiredTombstones);

    /// <summary>
    /// Like <see cref="Read"/>, but completes after the records that the topic had at the start.
    /// It reads further if compaction replaces such records meanwhile.
    /// </summary>
    public Source<ConsumedRecord, NotUsed> ReadCurrent(string topic, TopicPosition? from = null, bool skipExpiredTombstones = false) =>
        Open(topic, from, isLive: false, skipExpiredTombstones);

    /// <summary>
    /// Returns each partition's first offset with a timestamp of at least the given one, or its end. That can be the offset of an expired
    /// tombstone, so that a reader does not skip it unnoticed.
    /// </summary>
    public async Task<TopicPosition> PositionAt(string topic, DateTimeOffset time, CancellationToken cancellationToken = default)
    {
        var (offsets, timestamp) = (new Dictionary<int, long>(), time.ToUnixTimeMilliseconds());
        var details = await Gateway.Describe(topic, withPartitions: true, cancellationToken).ConfigureAwait(false);
        foreach (var (number, partition) in details.Partitions.Index())
        {
            var found = await Gateway.Records.FindTime(topic, number, timestamp, cancellationToken).ConfigureAwait(false);
            TopicException.ThrowIf(found.Error, $"search \"{topic}\"");
            offsets[number] = Math.Min(found.Offset < 0 ? partition.End : found.Offset, found.ExpiredTombstone ?? long.MaxValue);
        }

        return new TopicPosition(details.Topic.Id, offsets);
    }

    /// <summary>
    /// Joins a consumer group, whose members share the topic's partitions, and streams the records after the group's offsets. A new group
    /// starts at the oldest records. At a rebalance, or when the stream is cancelled, the member keeps its partitions until the emitted
    /// records are committed. After <c>commit-timeout</c> or a failure of the stream, they are delivered again.
    /// </summary>
    public Source<CommittableRecord, NotUsed> Consume(string topic, string group)
    {
        Names.CheckTopic(topic);
        Names.CheckGroup(group);

        // A page is enumerated one record ahead of the demand, so only the next stage knows what is emitted.
        return SourceOf((hasFailed, cancellation) => new TopicReader(Gateway, topic).Consume(group, hasFailed, cancellation))
            .Where(static record => record.TryEmit());
    }

    /// <summary>Sets the next offsets that a consumer group reads in some partitions. The group must have no members.</summary>
    public async Task SetOffsets(
        string topic, string group, IReadOnlyDictionary<int, long> offsets, CancellationToken cancellationToken = default)
    {
        Names.CheckGroup(group);
        ArgumentNullException.ThrowIfNull(offsets);
        var id = (await Gateway.Describe(topic, withPartitions: false, cancellationToken).ConfigureAwait(false)).Topic.Id;
        var command = new CommitOffsets { Group = group, Generation = -1 };
        foreach (var (partition, offset) in offsets)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(offset, nameof(offsets));
            command.Offsets.Add(new GroupOffset { Topic = topic, TopicId = id, Partition = partition, Offset = offset });
        }

        foreach (var (error, at) in (await Gateway.Consumers.Commit(command, cancellationToken).ConfigureAwait(false)).Zip(command.Offsets))
        {
            TopicException.ThrowIf(
                error == ErrorCode.UnknownMemberId ? ErrorCode.NonEmptyGroup : error,
                $"move \"{group}\" to offset {at.Offset} of partition {at.Partition} of \"{topic}\"");
        }
    }

    /// <summary>Deletes a consumer group that has no members, with its offsets.</summary>
    public async Task DeleteGroup(string group, CancellationToken cancellationToken = default)
    {
        Names.CheckGroup(group);
        var reply = await Gateway.Execute<Ack>(new DeleteGroup { Group = group }, cancellationToken).ConfigureAwait(false);
        TopicException.ThrowIf(reply.Error, $"delete \"{group}\"", reply.Detail);
    }

    /// <summary>Aborts the open transaction of a Kafka producer, and fences that producer. Returns false if it has none.</summary>
    public async Task<bool> AbortTransaction(string transactionalId, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(transactionalId);
        var command = new AbortTransaction { TransactionalId = transactionalId };
        return (await Gateway.Execute<Ack>(command, cancellationToken).ConfigureAwait(false)).Error == ErrorCode.None;
    }

    /// <summary>
    /// Appends the outputs of each record of a topic exactly once, to topics of this client. Calls with one group share the partitions.
    /// </summary>
    /// <param name="topic">The input.</param>
    /// <param name="group">The consumer group, which must have no other kind of member.</param>
    /// <param name="process">Returns a record's outputs, which must fit one command. It may run twice, but only one result counts.</param>
    /// <param name="cancellationToken">Stops the processing.</param>
    /// <returns>A task that ends only with the cancellation or a failure, such as an exception from the function.</returns>
    public Task Process(
        string topic, string group, Func<ConsumedRecord, IEnumerable<TopicRecord>> process, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(process);
        return ProcessAsync(topic, group, record => ValueTask.FromResult(process(record)), cancellationToken);
    }

    /// <summary>Like <see cref="Process"/>, with an asynchronous function. It gets one record at a time.</summary>
    public Task ProcessAsync(
        string topic, string group, Func<ConsumedRecord, ValueTask<IEnumerable<TopicRecord>>> process,
        CancellationToken cancellationToken = default)
    {
        Names.CheckTopic(topic);
        Names.CheckGroup(group);
        ArgumentNullException.ThrowIfNull(process);
        var run = new TopicProcessor(Gateway, Partitioner, group, process).Run(topic, cancellationToken);
        return NodeWarnings.Of(Gateway.System).ReportFailureOf(
            run, $"The processing of \"{Group.Group}/{topic}\" by \"{group}\"", () => [Group.Group], cancellationToken);
    }

    private static Source<T, NotUsed> SourceOf<T>(Func<Func<bool>, CancellationToken, IAsyncEnumerable<IEnumerable<T>>> pages) =>
        Source.FromGraph(new PageSource<IEnumerable<T>>(pages)).SelectMany(static page => page);

    private Source<ConsumedRecord, NotUsed> Open(string topic, TopicPosition? from, bool isLive, bool skipsTombstones)
    {
        Names.CheckTopic(topic);
        var position = from is null
            ? TopicPosition.Start
            : new TopicPosition(from.TopicId, from.Offsets.ToDictionary()) { Compaction = from.Compaction.ToDictionary() };
        return SourceOf<ConsumedRecord>(
            (_, cancellation) => new TopicReader(Gateway, topic).Read(position, isLive, skipsTombstones, cancellation));
    }

    private async Task Change(string topic, IMessage command, CancellationToken cancellation)
    {
        var reply = await Gateway.Execute<Ack>(command, cancellation).ConfigureAwait(false);
        Partitioner.Forget(topic);
        TopicException.ThrowIf(reply.Error, $"change \"{topic}\"", reply.Detail);
    }
}
