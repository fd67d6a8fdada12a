using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Store;

/// <summary>
/// Applies retention, compaction and the expiry of producers. Partitions wait in a queue by due time, and one timer serves that queue. Each
/// step does a bounded amount of work on the partitions that are due.
/// </summary>
internal sealed class Cleaner(TopicTables tables, ReplicatedTimers timers, Compactor compactor, ProducerTable producers)
{
    public const long Never = long.MaxValue;

    private const string TimerKey = "clean";

    // Under a steady load, work becomes due all the time. This pause collects it into fewer commands.
    private const long PauseMs = 1000;

    // A step that has left nothing due is followed by this pause, so that the next one finds many partitions.
    private const long StepPauseMs = 250;

    // Expired records may stay for this part of their retention, up to a limit, so that one visit removes many.
    private const long PausesPerRetention = 100;
    private const long MaxPauseMs = 5 * TimeSpan.MillisecondsPerMinute;

    // Faster compaction would keep the overlay full, and producers would wait for its checkpoints.
    private const long CompactedBytesPerMs = 20 << 10;
    private const long CenturyMs = 36_500 * TimeSpan.MillisecondsPerDay;

    /// <summary>Adds a duration, of which -1 and the largest values mean <see cref="Never"/>.</summary>
    public static long After(long time, long duration) => duration is < 0 or > CenturyMs ? Never : time + duration;

    /// <summary>Schedules the work that a new batch causes. The caller saves the partition.</summary>
    public void OnAppended(Partition partition)
    {
        var (config, row, now) = (partition.Config, partition.Row, tables.Now);
        var due = row.CheckProducersAt > 0 ? row.CheckProducersAt : Never;
        if (config.Delete)
            due = Math.Min(due, config.RetentionBytes >= 0 && row.Bytes > config.RetentionBytes ? now : After(now, config.RetentionMs));
        if (config.Compact)
            due = Math.Min(due, After(now, config.CompactionLagMs));
        Schedule(partition, Math.Max(due, now + PauseMs));
    }

    /// <summary>Makes the cleaner visit a partition no later than a time. The caller saves the partition.</summary>
    public void Schedule(Partition partition, long at)
    {
        if (Enqueue(partition, at) && tables.Head.CleanAt is var timer && (timer == 0 || at < timer))
            StartTimer(at);
    }

    public void Unschedule(Partition partition)
    {
        if (partition.Row.CleanAt > 0)
            tables.Due.Remove((partition.Row.CleanAt, partition.Topic.Name, partition.Number));
        partition.Row.CleanAt = 0;
    }

    /// <summary>Visits the first partitions that are due.</summary>
    /// <param name="isBatched">False below <see cref="Feature.BatchedCleaning"/>, where a step visits one partition.</param>
    public Ack Step(bool isBatched)
    {
        var (now, work) = (tables.Now, new StepWork());
        foreach (var (key, _) in tables.Due.Scan((0, "", 0), (now + 1, "", 0), isBatched ? StepWork.MaxPartitions : 1))
        {
            Visit(tables.FindPartition(key.Topic, key.Partition)!, work, isBatched);
            if (work.IsFull)
                break;
        }

        var resumeAt = now + (work.CompactedBytes / CompactedBytesPerMs);
        if (tables.Due.Range(1) is [{ Key.At: var next }])
            StartTimer(Math.Max(resumeAt, isBatched && next > now ? Math.Max(next, now + StepPauseMs) : next));
        else
            tables.ChangeHead(static head => head.CleanAt = 0);
        return new Ack();
    }

    private void Visit(Partition partition, StepWork work, bool isBatched)
    {
        var now = tables.Now;
        Unschedule(partition);
        var due = Math.Min(partition.Config.Compact ? compactor.Step(partition, work) : Never, producers.Expire(partition, work));
        var expiry = ApplyRetention(partition, work);
        if (isBatched && expiry > now)
            expiry = Math.Max(expiry, now + Math.Min(partition.Config.RetentionMs / PausesPerRetention, MaxPauseMs));
        due = Math.Min(due, expiry);
        Enqueue(partition, due <= now ? now : Math.Max(due, now + PauseMs));
        tables.Save(partition);
    }

    private bool Enqueue(Partition partition, long at)
    {
        if (at == Never || (partition.Row.CleanAt > 0 && partition.Row.CleanAt <= at))
            return false;
        Unschedule(partition);
        partition.Row.CleanAt = at;
        tables.Due[(at, partition.Topic.Name, partition.Number)] = [];
        return true;
    }

    private void StartTimer(long at)
    {
        tables.ChangeHead(head => head.CleanAt = at);
        timers.StartSingleTimer(TimerKey, new Clean(), TimeSpan.FromMilliseconds(Math.Max(at - tables.Now, 1)));
    }

    /// <summary>Removes some of the oldest batches. Returns the time at which the next one is due.</summary>
    private long ApplyRetention(Partition partition, StepWork work)
    {
        var (row, removedTo, next) = (partition.Row, 0L, (long?)null);
        if (!partition.Config.Delete && row.Start == 0)
            return Never;
        foreach (var batch in OldestBatches(partition))
        {
            if (ExpiryOf(partition, batch) is var due && due > tables.Now)
            {
                next = due;
                break;
            }

            (removedTo, row.Bytes) = (batch.Header.LastOffset + 1, row.Bytes - batch.Data.Length);
            work.Add(1, batch.Data.Length);
            if (removedTo <= row.CompactedTo && !batch.Header.IsMarker)
                compactor.Forget(partition, batch);
        }

        if (removedTo == 0)
            return next ?? Never;
        tables.TransactionsIn(partition).MoveStart(removedTo);
        if (row.HasCommittedEnd)
            tables.Aborted.RemoveRange(partition.At(0), partition.At(removedTo));
        tables.Batches.RemoveRange(partition.At(0), partition.At(removedTo));
        tables.Spans.RemoveRange(partition.At(0), partition.At(removedTo));
        return next ?? (tables.BatchesFrom(partition, 0, 1, 1) is [var first] ? ExpiryOf(partition, first) : Never);
    }

    /// <summary>Returns the batches that a step may remove. Usually few have expired, so it reads ever longer prefixes.</summary>
    private IEnumerable<StoredBatch> OldestBatches(Partition partition)
    {
        for (var (read, limit) = (0, 2); read < Limits.StepRows; (read, limit) = (limit, Math.Min(4 * limit, Limits.StepRows)))
        {
            var page = tables.BatchesFrom(partition, 0, limit, Limits.StepBytes);
            foreach (var batch in page.Skip(read))
                yield return batch;
            if (page.Length < limit)
                yield break;
        }
    }

    /// <summary>Nothing from the stable offset on is removed, so the cleaner returns until the open transaction has ended.</summary>
    private long ExpiryOf(Partition partition, StoredBatch oldest) =>
        Math.Max(RetainedUntil(partition, oldest), oldest.Header.LastOffset < partition.Stable ? 0 : tables.Now + PauseMs);

    /// <summary>Returns the time at which a partition's oldest batch is removed. At least the retention's size remains.</summary>
    private static long RetainedUntil(Partition partition, StoredBatch oldest) => partition.Config switch
    {
        _ when oldest.Header.LastOffset < partition.Row.Start => 0,
        { Delete: false } => Never,
        { RetentionBytes: >= 0 and var limit } when partition.Row.Bytes - oldest.Data.Length >= limit => 0,
        var config => After(oldest.AppendedAt, config.RetentionMs),
    };
}
