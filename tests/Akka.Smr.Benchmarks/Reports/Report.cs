using System.Globalization;
using System.Runtime.InteropServices;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>The final report: the medians of the runs, and a description of the machine.</summary>
/// <param name="Machine">The machine on which it was measured.</param>
/// <param name="Runs">The number of runs.</param>
/// <param name="Rows">The median of each row, in measurement order.</param>
/// <param name="Findings">The median result for each goal.</param>
internal sealed record Report(string Machine, int Runs, IReadOnlyList<Row> Rows, IReadOnlyList<Finding> Findings)
{
    public static Report Of(IReadOnlyList<IReadOnlyList<Row>> runs) => new(
        ThisMachine,
        runs.Count,
        [.. runs.SelectMany(run => run).GroupBy(row => (row.What, row.Clients, row.Bytes, row.Offered))
            .Select(group => Row.Median([.. group]))],
        [.. runs.SelectMany(Aims.Of).GroupBy(finding => finding.What).Select(Aims.Median)]);

    /// <summary>A description of this machine.</summary>
    public static string ThisMachine =>
        $"{Environment.ProcessorCount} cores ({RuntimeInformation.ProcessArchitecture}), {RuntimeInformation.OSDescription}, "
        + $"{RuntimeInformation.FrameworkDescription}";

    /// <summary>The header of the table.</summary>
    public static string Head => string.Create(
        CultureInfo.InvariantCulture,
        $"{"",-34}{"clients",8}{"bytes",8}{"per second",12}{"p50 us",10}{"p99 us",10}{"CPU us",9}"
        + $"{"alloc B",9}{"disk B",9}{"write B",9}{"flushes",9}{"failed",8}{"seconds",8}{"GC %",6}{"JIT %",6}{"offered",9}");

    public static string LineOf(Row row) => string.Create(
        CultureInfo.InvariantCulture,
        $"{row.What,-34}{row.Clients,8}{row.Bytes,8}{row.PerSecond,12:N0}{row.P50,10:N0}{row.P99,10:N0}{row.Cpu,9:N1}"
        + $"{row.Allocated,9:N0}{row.Written,9:N0}{row.Handed,9:N0}{row.Flushes,9:N3}{row.Failures,8}{row.Seconds,8:N1}"
        + $"{row.Paused,6:N1}{row.Compiling,6:N1}{row.Offered,9:N0}");

    public void Print(TextWriter to)
    {
        to.WriteLine($"Medians of {Runs} runs on {Machine}");
        to.WriteLine(Head);
        foreach (var row in Rows)
            to.WriteLine(LineOf(row));
        to.WriteLine();
    }
}
