using System.Runtime;
using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr;

/// <summary>Tunes .NET's garbage collector for a process that hosts replicas.</summary>
public static class SmrGarbageCollection
{
    private static readonly Lazy<IDisposable> KeepAlive = new(BackgroundCollections.Start);

    /// <summary>
    /// Makes full collections run in the background, so that they do not stop the process. <c>akka.smr.low-latency-gc = on</c> does the
    /// same. This affects the whole process until it ends, and further calls change nothing.
    /// </summary>
    /// <remarks>
    /// It sets <see cref="GCLatencyMode.SustainedLowLatency"/>, so the runtime compacts the old generation only when memory is low. With
    /// the workstation collector, it also starts a background collection whenever none has run for 15 seconds.
    /// </remarks>
    /// <returns>False, without any effect, if concurrent collection is turned off or the process is in a no-GC region.</returns>
    public static bool UseLowLatency()
    {
        if (GCSettings.LatencyMode == GCLatencyMode.NoGCRegion)
            return false;

        // The runtime ignores this mode if it cannot collect concurrently.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        if (GCSettings.LatencyMode != GCLatencyMode.SustainedLowLatency)
            return false;
        if (!GCSettings.IsServerGC)
            _ = KeepAlive.Value;
        return true;
    }
}
