using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Producers;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Consumers;

/// <summary>
/// Turns the records of one topic into records of others, exactly once. The consumer group only spreads the work. Safety comes from the
/// command that appends the outputs, which also moves the group's offset and is refused if that offset has changed since it was read.
/// </summary>
internal sealed class TopicProcessor(
    TopicsGateway gateway, Partitioner partitioner, string group, Func<ConsumedRecord, ValueTask<IEnumerable<TopicRecord>>> process)
{
    // Its own name keeps other consumers out of the group. They would commit inputs without outputs.
    private const string Protocol = "range-exactly-once";

    private static readonly TimeSpan ReopenDelay = TimeSpan.FromMilliseconds(200);

    // The outputs of a slow function do not wait for the end of a whole page.
    private static readonly TimeSpan MaxOutputDelay = TimeSpan.FromMilliseconds(100);

    public async Task Run(string topic, CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var session = new GroupSession(gateway, topic, group, Protocol, hasFailed: static () => false, ended.Token);
        try
        {
            for (var hadBadPosition = false; ;)
            {
                var assignment = await session.Assigned().ConfigureAwait(false);
                hadBadPosition = await Follow(assignment, hadBadPosition, cancellation).ConfigureAwait(false);
                await gateway.Clock.Delay(ReopenDelay, cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            await gateway.Clock.Cancel(ended).ConfigureAwait(false);
            await session.Ended.ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Processes from the stored offsets until they move or the partitions are revoked. Returns true if it has ended at a position that
    /// cannot be read. That is no failure yet: another copy may have passed it, or a fork has lost it together with its outputs.
    /// </summary>
    private async Task<bool> Follow(Assignment assignment, bool followsBadPosition, CancellationToken cancellation)
    {
        var (cursor, offsets) = await assignment.Open(cancellation).ConfigureAwait(false);
        for (; ; followsBadPosition = false)
        {
            List<ConsumedRecord>? records;
            try
            {
                records = await assignment.Next(cursor).ConfigureAwait(false);
            }
            catch (TopicException failure) when (!followsBadPosition && failure.Error != TopicError.TombstonesExpired)
            {
                return true;
            }

            if (records is null)
                return false;
            foreach (var partition in records.GroupBy(static record => record.Partition))
            {
                var inputs = partition.TakeWhile(_ => !assignment.IsRevoked);
                if (!await Process(inputs, cursor.Topic.Id, offsets, cancellation).ConfigureAwait(false))
                    return false;
            }
        }
    }

    /// <summary>Processes records of one partition. Returns false if their outputs were refused.</summary>
    private async Task<bool> Process(
        IEnumerable<ConsumedRecord> inputs, long topicId, Dictionary<int, long> offsets, CancellationToken cancellation)
    {
        var (batches, last, startedAt) = (new BatchSet(gateway.MaxBatchBytes), (ConsumedRecord?)null, gateway.Clock.Now);
        try
        {
            foreach (var input in inputs)
            {
                var outputs = await partitioner.AssignAll(await process(input).ConfigureAwait(false), cancellation).ConfigureAwait(false);
                while (!batches.TryAddAll(outputs))
                {
                    if (!await Store().ConfigureAwait(false))
                        return false;
                }

                last = input;
                if (gateway.Clock.Now - startedAt >= MaxOutputDelay && !await Store().ConfigureAwait(false))
                    return false;
            }
        }
        catch when (!cancellation.IsCancellationRequested)
        {
            // The group's offset then names the record that has failed.
            await Store().ConfigureAwait(false);
            throw;
        }

        return await Store().ConfigureAwait(false);

        async Task<bool> Store()
        {
            if (last is null)
                return true;
            var next = new GroupOffset { Topic = last.Topic, TopicId = topicId, Partition = last.Partition, Offset = last.Offset + 1 };
            var command = new AppendProcessed { Batches = { batches.Take() }, Group = group, Next = next };
            (command.CompactedTo, command.SeenStable) = (last.Compaction.Highest, last.Compaction.Stable);
            (command.Expected, offsets[next.Partition], last) = (offsets.GetValueOrDefault(next.Partition, -1), next.Offset, null);
            var reply = await gateway.Retry(() => gateway.Execute<Ack>(command, cancellation), cancellation).ConfigureAwait(false);
            startedAt = gateway.Clock.Now;

            // If an output topic has changed, the next attempt finds the cause.
            foreach (var batch in reply.Error == ErrorCode.None ? [] : command.Batches)
                partitioner.Forget(batch.Topic);
            return reply.Error == ErrorCode.None;
        }
    }
}
