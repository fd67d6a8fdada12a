using System.Collections.Concurrent;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>
/// Reads from an object store for actors that must not wait for the network, and that ask again after a failure. Each call gets the result
/// of the last read, and starts the next unless one is running. A path on a disk is read directly. Thread-safe.
/// </summary>
internal static class BackgroundRead<T>
{
    private const int PrepareMilliseconds = 10_000;

    private static readonly ConcurrentDictionary<(string Location, object? Key), Reads> All = new();

    /// <summary>Discards earlier results, and waits a limited time for a new one. A failure is kept for <see cref="Latest"/>.</summary>
    public static void Prepare(string location, object? key, Func<T> read)
    {
        if (BackupUrl.IsUrl(location))
            Task.WaitAny([(All[(location, key)] = new Reads(null, Start(read))).Next.Value], PrepareMilliseconds);
    }

    /// <summary>Returns or throws what the last read did. Throws <see cref="IOException"/> if none has ended.</summary>
    /// <param name="location">The path or URL.</param>
    /// <param name="key">Distinguishes different reads of one location.</param>
    /// <param name="read">The blocking read.</param>
    public static T Latest(string location, object? key, Func<T> read)
    {
        if (!BackupUrl.IsUrl(location))
            return read();
        var reads = All.AddOrUpdate(
            (location, key),
            _ => new Reads(null, Start(read)),
            (_, known) => known.Next.Value.IsCompleted ? new Reads(known.Next.Value, Start(read)) : known);
        _ = reads.Next.Value;
        return (reads.Last ?? throw new IOException("The object store has not answered yet.")).GetAwaiter().GetResult();
    }

    private static Lazy<Task<T>> Start(Func<T> read) => new(() => ReadAhead.Start(read));

    private sealed record Reads(Task<T>? Last, Lazy<Task<T>> Next);
}
