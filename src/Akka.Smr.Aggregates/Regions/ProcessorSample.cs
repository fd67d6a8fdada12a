using System.Globalization;
using System.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>The processor time that this process and its machine have used since their start.</summary>
/// <param name="Process">The time of all threads of the process.</param>
/// <param name="Compiler">The time of its JIT compiler.</param>
/// <param name="Host">The machine's counters. They are all zero if they are unknown.</param>
internal readonly record struct ProcessorSample(TimeSpan Process, TimeSpan Compiler = default, HostTicks Host = default)
{
    public static ProcessorSample Read() => new(Environment.CpuUsage.TotalTime, JitInfo.GetCompilationTime(), HostTicks.Read());
}

/// <summary>The counters of all cores of a Linux machine, in the kernel's unit.</summary>
internal readonly record struct HostTicks(int Cores, long Idle, long Total)
{
    public static HostTicks Read()
    {
        try
        {
            return OperatingSystem.IsLinux() ? Parse(File.ReadLines("/proc/stat")) : default;
        }
        catch (Exception thrown) when (thrown is IOException or UnauthorizedAccessException or FormatException or OverflowException)
        {
            // A sandbox may hide the file.
            return default;
        }
    }

    /// <summary>Parses <c>/proc/stat</c>, which starts with the sums of all cores, and then has a line for each.</summary>
    public static HostTicks Parse(IEnumerable<string> lines)
    {
        var cpus = lines.TakeWhile(static line => line.StartsWith("cpu", StringComparison.Ordinal)).ToList();

        // The columns are user, nice, system, idle, iowait, irq, softirq and steal. The later ones repeat a part of those.
        var columns = cpus.FirstOrDefault("").Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Take(8)
            .Select(static column => long.Parse(column, CultureInfo.InvariantCulture)).ToArray();
        return columns is [_, _, _, var idle, var waiting, ..] ? new HostTicks(cpus.Count - 1, idle + waiting, columns.Sum()) : default;
    }
}
