using System.Globalization;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>The resource use of a process since its start, and its heap size. Written bytes are known only on Linux.</summary>
internal sealed record AgingCounters(double CpuMicroseconds, long AllocatedBytes, long WrittenBytes, long HeapBytes)
{
    private const string WrittenLabel = "wchar:";

    public static AgingCounters Read(bool collects)
    {
        var written = OperatingSystem.IsLinux()
            ? File.ReadLines("/proc/self/io").First(static line => line.StartsWith(WrittenLabel, StringComparison.Ordinal))
            : $"{WrittenLabel}0";
        return new AgingCounters(
            Environment.CpuUsage.TotalTime.TotalMicroseconds, GC.GetTotalAllocatedBytes(precise: true),
            long.Parse(written[WrittenLabel.Length..], CultureInfo.InvariantCulture), GC.GetTotalMemory(collects));
    }
}
