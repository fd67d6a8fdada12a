using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Faults;

/// <summary>Starts a fault at a running node.</summary>
internal delegate ActiveFault FaultStart(ProductRun run, Host host, SeededRandom random);

/// <summary>A fault that has started.</summary>
/// <param name="End">Ends it.</param>
/// <param name="Evidence">A part of the names in <see cref="SimulatedWorld.Faults"/> that show its effect; null if it is certain.</param>
/// <param name="StopsService">True if nothing can be acknowledged during the fault, so that the restart counts as a part of it.</param>
internal sealed record ActiveFault(Action End, string? Evidence = null, bool StopsService = false);

/// <summary>Starts machine faults, and ends each after a few seconds. Any number can be active, because none destroys data.</summary>
internal sealed class FaultInjector(ProductRun run)
{
    public const string Clock = "wrong-clock";

    private const int RestartSeconds = 5;
    private const double MaxDriftSeconds = 0.1;

    // The times that each wrong clock has shown, and the true time at which it went wrong.
    private readonly List<(DateTimeOffset From, DateTimeOffset To, TimeSpan Since)> _wrongTimes = [];
    private int _active;
    private int _generation;

    /// <summary>True once any clock has been wrong.</summary>
    public bool HasSkewedClocks { get; private set; }

    public bool Inject(string name, FaultStart start, SeededRandom random, IEnumerable<Host>? among = null)
    {
        among ??= random.Chance(0.55) ? run.Fleet.Primaries : run.Fleet.Machines;
        if (random.Shuffle(among).Find(host => host.IsRunning && !run.Fleet[host].IsStopped) is not { } host)
            return false;
        var seconds = random.Seconds(0.3, random.Pick([2, 6]));
        run.Note($"{name} at {host} for {seconds} s");
        HasSkewedClocks |= name == Clock;
        var (overlap, fault) = (run.BeginOverlap(name), start(run, host, random));
        var effects = Effects(fault);
        if (name == Clock && host.System.Scheduler.Now is var shown)
            _wrongTimes.Add((shown, shown.AddSeconds(seconds + MaxDriftSeconds), run.World.Now));
        _active++;
        run.After(seconds, End);
        return true;

        void End()
        {
            _active--;
            run.Note($"{name} at {host} ends");
            fault.End();
            if (fault.StopsService)
                run.After(RestartSeconds, overlap);
            else if (fault.Evidence is null || Effects(fault) > effects)
                overlap();
        }
    }

    /// <summary>Returns the earliest true time at which any clock has shown a time.</summary>
    public TimeSpan EarliestTimeOf(DateTimeOffset shown) => _wrongTimes.Where(wrong => wrong.From <= shown && shown <= wrong.To)
        .Select(static wrong => wrong.Since).Append(shown - SimulatedWorld.Epoch).Min();

    /// <summary>Sometimes crashes or isolates one of the nodes during the operator's next call.</summary>
    public void MayInterrupt(IReadOnlyList<Host> hosts, SeededRandom random, double withinSeconds)
    {
        var (generation, own) = (_generation, new SeededRandom(random.NextUInt64()));
        if (!own.Chance(0.4))
            return;
        run.After(own.Seconds(0, withinSeconds), () =>
        {
            if (generation == _generation && own.Chance(0.7))
                Inject("crash", ProcessFaults.Crash, own, hosts);
            else if (generation == _generation)
                Inject("isolate", NetworkFaults.Isolate, own, hosts);
        });
    }

    /// <summary>Waits until all faults have ended.</summary>
    public void AwaitEnd()
    {
        _generation++;
        run.Wait(10, () => _active == 0);
    }

    private long Effects(ActiveFault fault) => run.World.Faults
        .Where(count => count.Key.Contains(fault.Evidence ?? "", StringComparison.Ordinal)).Sum(static count => count.Value);
}
