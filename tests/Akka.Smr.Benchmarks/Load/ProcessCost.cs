using System.Globalization;
using System.Runtime;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>What this process has used since it began. The difference of two is what the time between has cost.</summary>
/// <param name="CpuMicroseconds">Of all threads, in user and kernel mode.</param>
/// <param name="AllocatedBytes">Of managed memory.</param>
/// <param name="WrittenBytes">What it caused to be written to disks; zero where the system does not tell.</param>
/// <param name="HandedBytes">What it handed to write calls: for files, and hardly anything else. Zero where the system does not tell.</param>
/// <param name="Records">The journal's records, each one transaction and one flush.</param>
/// <param name="Compiling">How long .NET has compiled, by the clock.</param>
internal readonly record struct ProcessCost(double CpuMicroseconds, long AllocatedBytes, long WrittenBytes, long HandedBytes, long Records, TimeSpan Compiling)
{
    private const string WrittenLine = "write_bytes:";
    private const string HandedLine = "wchar:";
    private const string Accounts = "/proc/self/io";

    public static ProcessCost Now(long records) => new(
        Environment.CpuUsage.TotalTime.TotalMicroseconds, GC.GetTotalAllocatedBytes(), Account(WrittenLine), Account(HandedLine), records, JitInfo.GetCompilationTime());

    public static ProcessCost operator -(ProcessCost left, ProcessCost right) => new(
        left.CpuMicroseconds - right.CpuMicroseconds,
        left.AllocatedBytes - right.AllocatedBytes,
        left.WrittenBytes - right.WrittenBytes,
        left.HandedBytes - right.HandedBytes,
        left.Records - right.Records,
        left.Compiling - right.Compiling);

    public static ProcessCost operator +(ProcessCost left, ProcessCost right) => new(
        left.CpuMicroseconds + right.CpuMicroseconds,
        left.AllocatedBytes + right.AllocatedBytes,
        left.WrittenBytes + right.WrittenBytes,
        left.HandedBytes + right.HandedBytes,
        left.Records + right.Records,
        left.Compiling + right.Compiling);

    private static long Account(string name)
    {
        if (!File.Exists(Accounts))
            return 0;
        var line = File.ReadLines(Accounts).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.AsSpan(name.Length), CultureInfo.InvariantCulture);
    }
}
