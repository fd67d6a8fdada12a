using System.Diagnostics;
using System.Globalization;
using Akka.Smr.TestKit.Tests.Runtime;

namespace Akka.Smr.TestKit.Tests;

/// <summary>
/// Runs seeds in a separate process and prints the event count and hash of each trace: <c>FIRST [COUNT]</c>. With
/// <c>text</c> as the last argument, it prints the whole trace first. Compare two such outputs to find where two processes diverge. With
/// more than one seed, it also prints the cost of each.
/// </summary>
internal static class Program
{
    public static string Describe(SimulationTrace trace) => string.Create(CultureInfo.InvariantCulture, $"{trace.Count} {trace.Hash:x16}");

    /// <summary>Runs a seed in another process and returns its output.</summary>
    public static async Task<string> RunInChildProcess(ulong seed)
    {
        var child = new ProcessLauncher("dotnet", typeof(Program).Assembly.Location, seed.ToString(CultureInfo.InvariantCulture));
        return (await child.Run(Timeout.InfiniteTimeSpan)).StandardOutput.Trim();
    }

    public static void Main(string[] args)
    {
        var keepsText = args[^1] == "text";
        var first = ulong.Parse(args[0], CultureInfo.InvariantCulture);
        var count = args.Length > 1 && !keepsText ? ulong.Parse(args[1], CultureInfo.InvariantCulture) : 1;
        for (var seed = first; seed < first + count; seed++)
        {
            var before = Process.GetCurrentProcess().TotalProcessorTime;
            var output = Run(seed, keepsText);
            var cost = Process.GetCurrentProcess().TotalProcessorTime - before;
            Console.WriteLine(
                count == 1 ? output : $"{seed}: {output}; {cost.TotalMilliseconds:f0} ms, {GC.GetTotalMemory(true) >> 20} MB");
        }
    }

    private static string Run(ulong seed, bool keepsText)
    {
        try
        {
            return Print(ClusterFaultRun.Of(seed, keepsText).Trace);
        }
        catch (SimulationException failure)
        {
            return $"{Print(failure.Trace)} {failure}";
        }
    }

    private static string Print(SimulationTrace? trace)
    {
        foreach (var line in trace?.Lines ?? [])
            Console.WriteLine(line);
        return trace is null ? "" : Describe(trace);
    }
}
