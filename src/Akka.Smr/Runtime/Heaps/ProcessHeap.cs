using System.Runtime;

#pragma warning disable RS0030 // The collector runs on real time, and outlives any actor system.

namespace Akka.Smr.Runtime.Heaps;

/// <summary>Reads the heap of this process from the collector. Only a full collection can tell live objects from garbage.</summary>
internal sealed class ProcessHeap : IHeapSource
{
    // Requested pauses take at most this fraction of the time.
    private const int PauseDivisor = 200;

    // The collector's tables, its partly used regions and the youngest generation count towards the limit.
    private const long OverheadBytes = 12 << 20;

    private readonly Lock _gate = new();
    private long _latest;
    private long _sinceMilliseconds;

    private static bool IsConcurrent => GCSettings.LatencyMode is GCLatencyMode.Interactive or GCLatencyMode.SustainedLowLatency;

    public HeapSample? Sample()
    {
        var (blocking, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        var full = blocking.Index >= background.Index ? blocking : background;
        lock (_gate)
        {
            if (full.Index > _latest)
                (_latest, _sinceMilliseconds) = (full.Index, Environment.TickCount64);
        }

        return full.TotalAvailableMemoryBytes > 0
            ? new HeapSample(full.Index, full.PromotedBytes, full.TotalAvailableMemoryBytes) { Overhead = OverheadBytes }
            : null;
    }

    public long AllocatedByThread() => GC.GetAllocatedBytesForCurrentThread();

    public long Size() => GC.GetTotalMemory(forceFullCollection: false);

    /// <summary>An idle process may never collect again, and would report a shortage that has ended.</summary>
    public void Renew(TimeSpan maxAge, bool mayPause)
    {
        lock (_gate)
        {
            var age = TimeSpan.FromMilliseconds(Environment.TickCount64 - _sinceMilliseconds);
            if (age < maxAge || !(IsConcurrent || (mayPause && MayPauseAfter(age))))
                return;
            _sinceMilliseconds = Environment.TickCount64;
        }

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }

    private static bool MayPauseAfter(TimeSpan age) => GCSettings.LatencyMode != GCLatencyMode.NoGCRegion
        && age >= PauseDivisor * GC.GetGCMemoryInfo(GCKind.FullBlocking).PauseDurations[0];
}
