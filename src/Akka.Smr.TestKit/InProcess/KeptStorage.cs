using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;

namespace Akka.Smr.TestKit.InProcess;

/// <summary>What nodes in this process have stored: it outlives their actor systems.</summary>
internal static class KeptStorage
{
    private static readonly ConcurrentDictionary<(string Disk, Type Store), object> Kept = new();
    private static long _disks;

    public static string NewDisk() => $"disk-{Interlocked.Increment(ref _disks)}";

    /// <summary>What one kind of store has on the disk that its configuration names.</summary>
    public static T Of<T>(Config config)
        where T : class, new() =>
        (T)Kept.GetOrAdd((config.GetString("disk"), typeof(T)), static _ => new T());

    public static void Forget(string disk)
    {
        foreach (var key in Kept.Keys.Where(key => key.Disk == disk))
            Kept.TryRemove(key, out _);
    }
}

/// <summary>Akka's journal in memory, whose memory is kept.</summary>
internal sealed class KeptJournal(Config config) : MemoryJournal
{
    public static readonly string TypeName = $"{typeof(KeptJournal).FullName}, {typeof(KeptJournal).Assembly.GetName().Name}";

    protected override JournalStorage Storage { get; } = KeptStorage.Of<JournalStorage>(config);
}

/// <summary>Akka's snapshot store in memory, whose memory is kept.</summary>
internal sealed class KeptSnapshotStore(Config config) : MemorySnapshotStore
{
    public static readonly string TypeName = $"{typeof(KeptSnapshotStore).FullName}, {typeof(KeptSnapshotStore).Assembly.GetName().Name}";

    protected override SnapshotStorage Storage { get; } = KeptStorage.Of<SnapshotStorage>(config);
}
