using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;

namespace Akka.Shared;

/// <summary>The in-memory storage of the nodes in this process. It outlives their actor systems.</summary>
internal static class KeptStorage
{
    private static readonly ConcurrentDictionary<(string Disk, Type Store), object> Stores = new();
    private static long _disks;

    public static string NewDisk() => $"disk-{Interlocked.Increment(ref _disks)}";

    /// <summary>Returns the data of one kind of store on the disk that the configuration names.</summary>
    public static T Of<T>(Config config)
        where T : class, new() =>
        (T)Stores.GetOrAdd((config.GetString("disk"), typeof(T)), static _ => new T());

    public static void Delete(string disk)
    {
        foreach (var key in Stores.Keys.Where(key => key.Disk == disk))
            Stores.TryRemove(key, out _);
    }
}

/// <summary>Akka's in-memory journal, with data that outlives the actor system.</summary>
internal sealed class KeptJournal(Config config) : MemoryJournal
{
    public static readonly string TypeName = $"{typeof(KeptJournal).FullName}, {typeof(KeptJournal).Assembly.GetName().Name}";

    protected override JournalStorage Storage { get; } = KeptStorage.Of<JournalStorage>(config);
}

/// <summary>Akka's in-memory snapshot store, with data that outlives the actor system.</summary>
internal sealed class KeptSnapshotStore(Config config) : MemorySnapshotStore
{
    public static readonly string TypeName = $"{typeof(KeptSnapshotStore).FullName}, {typeof(KeptSnapshotStore).Assembly.GetName().Name}";

    protected override SnapshotStorage Storage { get; } = KeptStorage.Of<SnapshotStorage>(config);
}
