using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Store;

/// <summary>
/// Applies retention, compaction and the expiry of producers. Partitions wait in a queue by due time, and one timer serves that queue. Each
/// step does a bounded amount of work on one partition.
/// </summary>
internal sealed class Cleaner(TopicTables tables, ReplicatedTimers timers, Compactor compactor, ProducerTable producers)
{
    public const long Never = long.MaxValue;

    private const string TimerKey = "clean";

    // Under a steady load, work becomes due all the time. This pause collects it into fewer commands.
    private const long PauseMs = 1000;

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

    public Ack Step()
    {
        var (now, compacted) = (tables.Now, 0);
        if (tables.Due.Range(1) is [{ Key: var first }] && first.At <= now)
        {
            var partition = tables.FindPartition(first.Topic, first.Partition)!;
            Unschedule(partition);
            var due = Math.Min(partition.Config.Compact ? compactor.Step(partition, out compacted) : Never, producers.Expire(partition));
            due = Math.Min(due, ApplyRetention(partition));
            Enqueue(partition, due <= now ? now : Math.Max(due, now + PauseMs));
            tables.Save(partition);
        }

        if (tables.Due.Range(1) is [{ Key.At: var next }])
            StartTimer(Math.Max(next, now + (compacted / CompactedBytesPerMs)));
        else
            tables.ChangeHead(static head => head.CleanAt = 0);
        return new Ack();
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
    private long ApplyRetention(Partition partition)
    {
        var (row, removedTo) = (partition.Row, 0L);
        if (FirstExpiry(partition) is var due && due > tables.Now)
            return due;
        foreach (var batch in tables.BatchesFrom(partition, 0, Limits.StepRows, Limits.StepBytes))
        {
            if (ExpiryOf(partition, batch) > tables.Now)
                break;
            (removedTo, row.Bytes) = (batch.Header.LastOffset + 1, row.Bytes - batch.Data.Length);
            if (removedTo <= row.CompactedTo)
                compactor.Forget(partition, batch);
        }

        row.Start = Math.Max(row.Start, removedTo);
        tables.Batches.RemoveRange(partition.At(0), partition.At(removedTo));
        tables.Spans.RemoveRange(partition.At(0), partition.At(removedTo));
        return FirstExpiry(partition);
    }

    private long FirstExpiry(Partition partition) =>
        (partition.Config.Delete || partition.Row.Start > 0) && tables.BatchesFrom(partition, 0, 1, 1) is [var first]
            ? ExpiryOf(partition, first)
            : Never;

    /// <summary>Returns the time at which a partition's oldest batch is removed. At least the retention's size remains.</summary>
    private static long ExpiryOf(Partition partition, StoredBatch oldest) => partition.Config switch
    {
        _ when oldest.Header.LastOffset < partition.Row.Start => 0,
        { Delete: false } => Never,
        { RetentionBytes: >= 0 and var limit } when partition.Row.Bytes - oldest.Data.Length >= limit => 0,
        var config => After(oldest.AppendedAt, config.RetentionMs),
    };
}
