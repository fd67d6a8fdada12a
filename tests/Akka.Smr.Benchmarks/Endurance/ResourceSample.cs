using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>The resources that a node process holds. Sizes are in MiB.</summary>
internal sealed record ResourceSample(double Live, double Resident, int Threads, int Handles, double Disk, int Files)
{
    private const double MiB = 1 << 20;

    /// <summary>Samples this process. It forces no collection, which would compact the heap and so hide fragmentation.</summary>
    public static ResourceSample Take(string folder)
    {
        using var process = Process.GetCurrentProcess();
        var collection = new[] { GCKind.Background, GCKind.FullBlocking }.Select(GC.GetGCMemoryInfo).MaxBy(static info => info.Index);
        var files = new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories);
        return new ResourceSample(
            collection.PromotedBytes / MiB, process.WorkingSet64 / MiB, process.Threads.Count, process.HandleCount,
            files.Sum(static file => file.Exists ? file.Length : 0) / MiB, files.Length);
    }

    public override string ToString() =>
        FormattableString.Invariant($"{Live,6:0.0} {Resident,4:0} {Threads,3} {Handles,3} {Disk,5:0.0} {Files,3}");
}
