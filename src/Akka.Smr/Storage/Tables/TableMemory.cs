using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// Divides memory evenly among the replicas of a process whose state is on disk, for the limits that are not set. A share shrinks when
/// more replicas start. It decides only when a replica writes to its own disk, so members may have different shares. Thread-safe.
/// </summary>
/// <param name="memory">The memory of the process; null for fixed limits.</param>
internal sealed class TableMemory(MemoryDefaults? memory) : Setup
{
    private const long MinBytes = 128 << 10;
    private const long MaxBytes = 32 << 20;
    private const long FixedShardOverlayBytes = 2 << 20;

    private static readonly TableMemory Fixed = new(null);

    private int _replicas;

    public static TableMemory OfProcess { get; } = new(MemoryDefaults.Current);

    public MemoryDefaults? Defaults => memory;

    /// <summary>Returns the instance for an actor system. A simulation must depend neither on the machine nor on other tests.</summary>
    public static TableMemory Of(ActorSystem system) =>
        system.Settings.Setup.Get<TableMemory>().GetOrElse(system.Settings.Setup.Get<TableStorageSetup>().HasValue ? Fixed : OfProcess);

    public void AddReplica() => Interlocked.Increment(ref _replicas);

    public void RemoveReplica() => Interlocked.Decrement(ref _replicas);

    /// <summary>Returns the size of the changes at which a checkpoint is due.</summary>
    public long OverlayBytes(GroupSettings settings) => settings.Tables.ExplicitOverlayBytes ?? ShareOf(fraction: 16, MaxBytes)
        ?? (settings.IsShard ? FixedShardOverlayBytes : settings.Tables.OverlayBytes);

    /// <summary>Returns the size of each page cache.</summary>
    public long CacheBytes(GroupSettings settings) =>
        settings.Tables.ExplicitCacheBytes ?? ShareOf(fraction: 32, MaxBytes) ?? settings.Tables.CacheBytes;

    /// <summary>Returns the share for the entries after the last snapshot; null if the group's own limits suffice or are set.</summary>
    public long? LogBytes(GroupSettings settings)
    {
        var limit = settings.Raft.MaxLogBytes / 2;
        var isDefault = settings.Tables.ExplicitOverlayBytes is null
            && settings.Raft.SnapshotAfterBytes == (settings.IsShard ? memory?.ShardPartBytes : memory?.PartBytes);
        return isDefault && ShareOf(fraction: 16, limit) is { } share && share < limit ? share : null;
    }

    /// <inheritdoc cref="MemoryDefaults.Scaled" />
    public long Scaled(long limit) => memory?.Scaled(limit) ?? limit;

    private long? ShareOf(int fraction, long max) =>
        memory is { } all ? Math.Clamp(all.AvailableBytes / fraction / Math.Max(1, Volatile.Read(ref _replicas)), MinBytes, max) : null;
}
