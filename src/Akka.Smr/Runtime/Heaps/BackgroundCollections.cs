using System.Runtime;

#pragma warning disable RS0030 // The collector runs on real time, and outlives any actor system.

namespace Akka.Smr.Runtime.Heaps;

/// <summary>
/// Keeps the workstation collector's background thread alive. It ends after 20 idle seconds, and the collection that restarts it may
/// then block (dotnet/runtime#119383).
/// </summary>
internal sealed class BackgroundCollections
{
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private long _latest = -1;
    private TimeSpan _since;

    /// <summary>Requests collections for as long as the returned timer is reachable.</summary>
    public static IDisposable Start()
    {
        var collections = new BackgroundCollections();
        return new Timer(_ => collections.Check(), null, TimeSpan.Zero, CheckInterval);
    }

    /// <summary>Returns true if a collection must be requested now.</summary>
    /// <param name="now">A monotonic time.</param>
    /// <param name="latest">The index of the latest background collection that has finished.</param>
    /// <param name="mode">The current mode. If the application has changed it, a requested collection might block.</param>
    public bool IsDue(TimeSpan now, long latest, GCLatencyMode mode)
    {
        if (latest != _latest)
            (_latest, _since) = (latest, now);
        if (mode != GCLatencyMode.SustainedLowLatency || now - _since < MaxInterval)
            return false;
        _since = now;
        return true;
    }

    private void Check()
    {
        lock (_gate)
        {
            var now = TimeSpan.FromMilliseconds(Environment.TickCount64);
            if (IsDue(now, GC.GetGCMemoryInfo(GCKind.Background).Index, GCSettings.LatencyMode))
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }
}
