using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The groups that a node is restoring: their progress, and the segments that they share. Thread-safe.</summary>
internal sealed class RunningRestores(IScheduler scheduler)
{
    // The groups and shards of one restore begin within seconds of each other, and a small one may end before the next begins.
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Func<string>> _progress = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Location, string Id), SharedChain> _chains = new();

    // Those of failed attempts stay until the node is idle, because other groups may still read them.
    private readonly ConcurrentQueue<LocalCopies> _copies = new();
    private int _ends;

    /// <summary>Returns <see cref="GroupStatus.RestoreProgress"/>.</summary>
    public string? ProgressOf(string group) => _progress.GetValueOrDefault(group)?.Invoke();

    /// <summary>Records the step of a group, which counts as running until <see cref="End"/>.</summary>
    public void Report(string group, string progress) => _progress[group] = () => progress;

    /// <summary>Fetches the segments of a point, or waits for the group that does.</summary>
    public ArchiveChain ChainOf(RestorePoint point, string group)
    {
        var shared = _chains.GetOrAdd((point.Location, point.Id), _ => new SharedChain(point, NewCopies()));
        _progress[group] = () => shared.Progress;
        return shared.Chain.Value;
    }

    /// <summary>After a failure, the next attempt reads all files again, because an operator may have replaced one.</summary>
    public void End(string group, bool hasFailed)
    {
        _progress.TryRemove(group, out _);
        var end = Interlocked.Increment(ref _ends);
        if (hasFailed)
            _chains.Clear();
        if (_chains.IsEmpty)
            ReleaseIfIdle();
        else
            scheduler.Advanced.ScheduleOnce(Retention, ReleaseIfIdle);

        void ReleaseIfIdle()
        {
            if (!_progress.IsEmpty || end != Volatile.Read(ref _ends))
                return;
            _chains.Clear();
            while (_copies.TryDequeue(out var copies))
                copies.Dispose();
        }
    }

    private LocalCopies NewCopies()
    {
        var copies = new LocalCopies();
        _copies.Enqueue(copies);
        return copies;
    }

    private sealed class SharedChain
    {
        private volatile string _progress = "listing the archive";

        public SharedChain(RestorePoint point, LocalCopies copies) =>
            Chain = new(() => new ArchiveChain(point, copies, (done, total) => _progress = $"fetching segment {done} of about {total}"));

        public Lazy<ArchiveChain> Chain { get; }

        public string Progress => _progress;
    }
}
