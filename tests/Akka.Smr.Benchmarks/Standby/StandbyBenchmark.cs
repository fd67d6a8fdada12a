using System.Diagnostics;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Reports;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>
/// Measures what a distant standby costs its primary, how far it lags, and the bytes that it receives. Two primaries run at the same time
/// and are loaded in turn; only one has a standby. The benchmarks' README.md has the method and the options.
/// </summary>
internal sealed class StandbyBenchmark(Options options, Sites alone, Sites followed)
{
    private const string Without = "Without a standby";
    private const string With = "With a standby";
    private const int Customers = 10_000;
    private const int WarmUpClients = 256;

    private readonly Measurement _measurement = new(options.Seconds("warm-up", 2), options.Seconds("seconds", 14));
    private readonly Measurement _brief = new(options.Seconds("warm-up", 2) / 2, options.Seconds("seconds", 14) / 5);
    private readonly int _runs = options.Number("runs", 4);
    private readonly int _controlRuns = options.Number("control-runs", 2);

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "round-trip-ms", "percent", "clients", "compile", "runs", "control-runs", "warm-up", "seconds", "with", "folder");
        foreach (var name in new[] { "percent", "runs" }.Where(name => options.Number(name, 1) < 1))
            throw new ArgumentException($"--{name} is {options.Text(name)}. It must be at least 1.");
        var start = Stopwatch.GetTimestamp();
        using var alone = await Sites.Start(options, roundTrip: null);
        using var followed = await Sites.Start(options, TimeSpan.FromMilliseconds(options.Number("round-trip-ms", 80)));
        await new StandbyBenchmark(options, alone, followed).Measure();
        Console.WriteLine(Invariant($"The run took {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s on {Report.ThisMachine}."));
    }

    private static Workload LoadOf(int clients) => new(Target.Group, clients, Slots: Math.Max(1, Customers / clients), Bytes: 0)
    {
        PlacesOrders = true,
    };

    private static IEnumerable<Phase> PhasesOf(IEnumerable<(Phase Without, Phase With)> rounds) =>
        rounds.SelectMany(static round => new[] { round.Without, round.With });

    private async Task Measure()
    {
        foreach (var sites in new[] { followed, alone })
        {
            await WarmUp.Of(sites.Primary, LoadOf(WarmUpClients), options.Seconds("compile", 70), sites.Standby);
            await sites.AwaitStandby();
        }

        var (peak, percent) = (await Peak(), options.Number("percent", 50));
        var offered = peak * percent / 100;
        var load = LoadOf(alone.Primary.Count) with { PerSecond = offered / alone.Primary.Count };
        Console.WriteLine(Invariant($"\nThe peak is {peak:N0} writes per second. The open-loop clients send {offered:N0}.\n"));
        Console.WriteLine(StandbyReport.LatencyHead);

        // Compiles the code of the open-loop clients and of the probes.
        await Rounds(1, "Warm-up without a standby", "Warm-up with a standby", load, _brief);
        var rounds = await Rounds(_runs, Without, With, load, _measurement);
        var single = await Rounds(_runs, "One client, without a standby", "One client, with a standby", LoadOf(1), _brief);

        StandbyReport.PrintTables([.. PhasesOf(rounds), .. PhasesOf(single)]);
        await StandbyReport.PrintBytes([.. rounds.Select(static round => round.With)]);
        var atLoad = Invariant($"at {percent} % of the peak");
        Findings.AtMost($"Standby: greatest observed lag {atLoad}", rounds.Max(static round => round.With.ObservedLags.Max()), 1000, "ms");
        StandbyReport.CompareLatency(atLoad, rounds);
        StandbyReport.CompareLatency("of one client", single);
        if (_controlRuns > 0)
            await Controls(load, atLoad);
    }

    /// <summary>Returns the highest throughput of the primary without a standby, as the median of three rounds.</summary>
    private async Task<double> Peak()
    {
        var rows = new List<Row>();
        Console.WriteLine(Report.Head);
        for (var round = 0; round < Math.Min(3, _runs); round++)
        {
            foreach (var clients in options.Numbers("clients", 256, 1024))
            {
                rows.Add(await _brief.Of(Without, alone.Primary, [], LoadOf(clients)));
                Console.WriteLine(Report.LineOf(rows[^1]));
            }
        }

        return rows.GroupBy(static row => row.Clients).Max(static same => Row.Median([.. same]).PerSecond);
    }

    /// <summary>Separates the standby's own CPU time, and differences between the two primaries. Neither step can be undone.</summary>
    private async Task Controls(Workload load, string atLoad)
    {
        Console.WriteLine($"\n{StandbyReport.LatencyHead}");
        await followed.LowerStandbyPriority();
        var niced = await Rounds(_controlRuns, "Control: without a standby", "Control: standby at the lowest priority", load, _measurement);
        await followed.StopStandby();
        var stopped = await Print(Phase.Run("Control: standby stopped", followed, alone, load, _measurement));
        var single = await Rounds(
            _controlRuns, "Control: one client, without a standby", "Control: one client, standby stopped", LoadOf(1), _brief);
        StandbyReport.PrintTables([.. PhasesOf(niced), stopped, .. PhasesOf(single)]);
        Console.WriteLine();
        StandbyReport.CompareLatency($"{atLoad} with the standby at the lowest priority", niced);
    }

    private async Task<List<(Phase Without, Phase With)>> Rounds(int count, string without, string with, Workload load, Measurement times)
    {
        var rounds = new List<(Phase, Phase)>();
        while (rounds.Count < count)
        {
            // The order changes in each round, so that a drift of the machine affects both sides alike.
            var early = rounds.Count % 2 == 1 ? await Followed() : null;
            rounds.Add((await Print(Phase.Run(without, alone, followed, load, times)), early ?? await Followed()));
        }

        return rounds;

        Task<Phase> Followed() => Print(Phase.Run(with, followed, alone, load, times));
    }

    private static async Task<Phase> Print(Task<Phase> running)
    {
        var phase = await running;
        var lag = phase.ObservedLags.Count > 0 ? Invariant($" lag at most {phase.ObservedLags.Max():N0} ms") : "";
        Console.WriteLine(StandbyReport.LatencyLine([phase]) + lag);
        return phase;
    }
}
