using Akka.Event;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas;

/// <summary>Judges the heap of a replica's process, also while no incarnation runs, and logs each change.</summary>
internal sealed class MemoryHealth(ReplicaContext host)
{
    // The age at which a measurement that causes rejections, or only a warning, is repeated.
    private static readonly TimeSpan MaxAgeWhileFull = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxAgeWhileLow = TimeSpan.FromMinutes(10);

    private readonly NodeHeap _heap = NodeHeap.Of(host.Context.System);
    private HeapCondition _condition;
    private HeapUse? _use;

    /// <summary>The last report of the state machine; null if it retains nothing.</summary>
    public RetainedMemory? Retained { get; private set; }

    /// <summary>True if the last <see cref="Refresh"/> found the heap short, whatever has filled it.</summary>
    public bool IsLow => _condition != HeapCondition.Healthy;

    /// <summary>
    /// True if this replica has no room to retain more. Keys, shards, timers, effects and the user's states count together with those of
    /// all other groups. A package's state must be large by itself, because nearly all its commands are rejected at once.
    /// </summary>
    public bool IsFull { get; private set; }

    /// <summary>
    /// True if this shard's list of event chunks may grow without end, and the node's lists share the blame for a shortage. A feed with a
    /// limit on its size may have reached it, so that a rejection would free nothing.
    /// </summary>
    public bool HasLongChunkList => host.Settings is { IsShard: true, Feed: { MaxBytes: 0, MaxEvents: 0 } }
        && Work.Chunks > 0 && _use is { } use && use.IsLarge(use.Chunks);

    /// <summary>See <see cref="SmrStorageStatus.MemoryWarning"/>.</summary>
    public string? Warning => IsLow && _use is { } use
        ? $"The heap of {host.Settings.NodeName} has {use.Live >> 20} of {use.Limit >> 20} MiB in use"
            + (SnapshotBytes >> 20 is > 0 and var more ? $", and a snapshot of this group needs {more} MiB more" : "")
            + $". {DescribeGrowth(use)} Otherwise give the process more memory."
        : null;

    /// <summary>The limit of the heap; zero if it is not measured.</summary>
    public long HeapLimit => _use?.Limit ?? 0;

    /// <summary>True if the user's states in this group share the blame for a shortage.</summary>
    public bool HasLargeObjects => Objects.Bytes > 0 && _use is { } use && use.IsLarge(use.Objects + Objects.SnapshotBytes);

    private WorkMemory Work => Retained?.Work ?? default;

    private ObjectMemory Objects => Retained?.Objects ?? default;

    private long SnapshotBytes => Retained?.SnapshotBytes ?? 0;

    /// <summary>Accounts for a report of the state machine; null also when its state is discarded.</summary>
    public void Record(RetainedMemory? retained, bool isGrowth)
    {
        var now = retained ?? RetainedMemory.None;
        _heap.Add(
            now.Bytes - (Retained?.Bytes ?? 0), isGrowth, now.Work.Bytes - Work.Bytes, now.Work.ChunkBytes - Work.ChunkBytes,
            now.Objects.Bytes - Objects.Bytes);
        Retained = retained;
    }

    public void Refresh()
    {
        var wasLow = IsLow;
        _use = _heap.Measure();
        _condition = _use?.Judge(_condition, SnapshotBytes) ?? HeapCondition.Healthy;
        IsFull = _condition == HeapCondition.Full && SharesBlame(_use!);
        if (IsLow)
            _heap.Source.Renew(IsFull ? MaxAgeWhileFull : MaxAgeWhileLow, mayPause: IsFull);
        if (IsLow && !wasLow)
            host.Announce(LogLevel.WarningLevel, $"member {host.Settings.NodeName} is low on memory.", Warning!);
        else if (wasLow && !IsLow)
            host.Announce(LogLevel.InfoLevel, $"member {host.Settings.NodeName} has enough memory again.");
    }

    private bool SharesBlame(HeapUse use) =>
        (Retained is { Bytes: > 0 } own && use.IsLarge(own.State is null || host.Settings.IsShard ? use.Retained : own.Bytes))
        || ((host.Settings.IsShard || Retained?.State is null) && Work.IsMostlyPending && use.IsLarge(use.Work))
        || HasLargeObjects
        || HasLongChunkList;

    private string DescribeGrowth(HeapUse use)
    {
        if (HasLargeObjects && use.Objects > 2 * Math.Max(use.Work, use.Retained))
            return $"The states of the node's actors and active aggregates take about {use.Objects >> 20} MiB. {DescribeObjects()}";
        if (use.IsLarge(use.Work) && use.Work > use.Retained)
            return $"The timers, effects and lists of retained events of the node's groups take {use.Work >> 20} MiB. {DescribeWork()}";
        if (!use.IsLarge(use.Retained))
        {
            return host.Settings.IsShard && Retained is { StateBytes: > 0 }
                ? "Shards in memory hold all their aggregates and keys. Use state = disk, or look for objects that the host retains."
                : "The states of actors and aggregates, or other objects of the host, take most of it. Make them smaller.";
        }

        var all = $"The idempotency keys, shards and coordination stores of the node's groups take {use.Retained >> 20} MiB.";
        return Retained switch
        {
            { State: { } state, StateBytes: > 0 } own when own.StateBytes >= own.KeyBytes =>
                $"{all} This group's {state.Name} take {own.StateBytes >> 20} MiB. {state.Remedy}",
            { KeyBytes: > 0 } own =>
                $"{all} This group's {own.Keys} idempotency keys take {own.KeyBytes >> 20} MiB. Lower idempotency-key-retention, or "
                + "keep the keys on disk, where each needs 15 bytes of memory: see tables.keys-above-bytes, or use a TableStateMachine.",
            _ => $"{all} Their own warnings name the remedy.",
        };
    }

    private string DescribeObjects() => host.Settings.IsShard
        ? $"This shard's have {Objects.SerializedBytes >> 20} MiB when serialized, and the largest has "
            + $"{Objects.LargestPart >> 10} KiB. Make them smaller, or lower awake-aggregates."
        : $"This actor's has {Objects.SerializedBytes >> 20} MiB when serialized. Make it smaller, write its snapshot in parts, or keep "
            + "it in tables.";

    private string DescribeWork() => Work switch
    {
        { IsMostlyPending: true } =>
            $"This group's {Work.Timers} timers and {Work.Effects} pending effects take {Work.PendingBytes >> 20} MiB, also if its state "
            + "is on disk. Cancel the timers that are not needed, and check that the effects get replies.",
        { Chunks: > 0 } =>
            $"This group's list of {Work.Chunks} chunks of events takes {Work.ChunkBytes >> 20} MiB. Limit them with feed.max-age or "
            + "feed.max-bytes.",
        _ => "Their own warnings name the remedy.",
    };
}
