using System.Globalization;
using System.Runtime;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>
/// The resources that this process has used since it started. Subtract two values to get the cost of the interval between them.
/// </summary>
/// <param name="CpuMicroseconds">The CPU time of all threads, in user and kernel mode.</param>
/// <param name="AllocatedBytes">The managed memory allocated.</param>
/// <param name="WrittenBytes">The bytes written to storage. Zero if the operating system does not report them.</param>
/// <param name="HandedBytes">
/// The bytes passed to write system calls, almost all for files. Zero if the operating system does not report them.
/// </param>
/// <param name="Records">The number of journal records, each of which is one transaction and one flush.</param>
/// <param name="Compiling">The elapsed time spent in JIT compilation.</param>
/// <param name="Paused">The time for which garbage collections stopped the process.</param>
internal readonly record struct ProcessCost(
    double CpuMicroseconds, long AllocatedBytes, long WrittenBytes, long HandedBytes, long Records, TimeSpan Compiling, TimeSpan Paused)
{
    private const string WrittenLine = "write_bytes:";
    private const string HandedLine = "wchar:";
    private const string Accounts = "/proc/self/io";

    public static ProcessCost Now(long records) => new(
        Environment.CpuUsage.TotalTime.TotalMicroseconds, GC.GetTotalAllocatedBytes(), Account(WrittenLine), Account(HandedLine), records,
        JitInfo.GetCompilationTime(), GC.GetTotalPauseDuration());

    public static ProcessCost operator -(ProcessCost left, ProcessCost right) => new(
        left.CpuMicroseconds - right.CpuMicroseconds,
        left.AllocatedBytes - right.AllocatedBytes,
        left.WrittenBytes - right.WrittenBytes,
        left.HandedBytes - right.HandedBytes,
        left.Records - right.Records,
        left.Compiling - right.Compiling,
        left.Paused - right.Paused);

    public static ProcessCost operator +(ProcessCost left, ProcessCost right) => new(
        left.CpuMicroseconds + right.CpuMicroseconds,
        left.AllocatedBytes + right.AllocatedBytes,
        left.WrittenBytes + right.WrittenBytes,
        left.HandedBytes + right.HandedBytes,
        left.Records + right.Records,
        left.Compiling + right.Compiling,
        left.Paused + right.Paused);

    private static long Account(string name)
    {
        if (!File.Exists(Accounts))
            return 0;
        var line = File.ReadLines(Accounts).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.AsSpan(name.Length), CultureInfo.InvariantCulture);
    }
}
