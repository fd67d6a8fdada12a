using Akka.Event;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Heaps;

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
    /// True if this replica has no room to retain more. Keys and shards count together with those of all other groups. Any other state must
    /// be large by itself, because nearly all its commands would be rejected.
    /// </summary>
    public bool IsFull { get; private set; }

    /// <summary>See <see cref="SmrStorageStatus.MemoryWarning"/>.</summary>
    public string? Warning => IsLow && _use is { } use
        ? $"The heap of {host.Settings.NodeName} has {use.Live >> 20} of {use.Limit >> 20} MiB in use. {DescribeGrowth(use)} "
            + "Otherwise give the process more memory."
        : null;

    /// <summary>Accounts for a report of the state machine; null also when its state is discarded.</summary>
    public void Record(RetainedMemory? retained, bool isGrowth)
    {
        _heap.Add((retained?.Bytes ?? 0) - (Retained?.Bytes ?? 0), isGrowth);
        Retained = retained;
    }

    public void Refresh()
    {
        var wasLow = IsLow;
        _use = _heap.Measure();
        _condition = _use?.Judge(_condition) ?? HeapCondition.Healthy;
        IsFull = _condition == HeapCondition.Full && Retained is { } own
            && _use!.IsLarge(own.State is null || host.Settings.IsShard ? _use.Retained : own.Bytes);
        if (IsLow)
            _heap.Source.Renew(IsFull ? MaxAgeWhileFull : MaxAgeWhileLow);
        if (IsLow && !wasLow)
            host.Announce(LogLevel.WarningLevel, $"member {host.Settings.NodeName} is low on memory.", Warning!);
        else if (wasLow && !IsLow)
            host.Announce(LogLevel.InfoLevel, $"member {host.Settings.NodeName} has enough memory again.");
    }

    private string DescribeGrowth(HeapUse use)
    {
        if (!use.IsLarge(use.Retained))
        {
            return host.Settings.IsShard
                ? "Shards in memory hold all their aggregates and keys. Use state = disk, or look for objects that the host retains."
                : "The states of actors and aggregates, or other objects of the host, take most of it. Make them smaller.";
        }

        var all = $"The idempotency keys, shards and coordination stores of the node's groups take {use.Retained >> 20} MiB.";
        return Retained switch
        {
            { State: { } state } own when own.StateBytes >= own.KeyBytes =>
                $"{all} This group's {state.Name} take {own.StateBytes >> 20} MiB. {state.Remedy}",
            { } own => $"{all} This group's {own.Keys} idempotency keys take {own.KeyBytes >> 20} MiB. Lower idempotency-key-retention, or "
                + "keep the keys on disk, where each needs 15 bytes of memory: see tables.keys-above-bytes, or use a TableStateMachine.",
            null => $"{all} Their own warnings name the remedy.",
        };
    }
}
