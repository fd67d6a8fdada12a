using System.Collections.Concurrent;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Storage;

/// <summary>Counts the faults of a folder's disk, on any thread.</summary>
/// <param name="warn">Receives one message for each corrupt file.</param>
internal sealed class DiskFaults(Action<string>? warn = null)
{
    private readonly ConcurrentDictionary<string, string> _corrupt = new(StringComparer.Ordinal);
    private long _failedWrites;

    /// <summary>The number of writes and flushes that have failed, except for writes to a full disk.</summary>
    public long FailedWrites => Interlocked.Read(ref _failedWrites);

    /// <summary>One sentence for each file that was found corrupt.</summary>
    public IReadOnlyList<string> Corruptions => [.. _corrupt.Values.Order(StringComparer.Ordinal)];

    public void OnWriteFailed(Exception failure)
    {
        if (failure is IOException && !DiskErrors.IsFull(failure))
            Interlocked.Increment(ref _failedWrites);
    }

    public void OnCorrupt(string path, string what)
    {
        var problem = $"{path} is corrupt: {what}.";
        if (_corrupt.TryAdd(path, problem))
            warn?.Invoke($"{problem} Requests that need lost data will fail. Check the disk.");
    }
}
