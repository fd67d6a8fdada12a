using System.Globalization;
using System.Text;
using Akka.Smr.Simulation.Nemesis;
using Akka.Smr.Simulation.Runs;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Shrinking;

/// <summary>A failure report: the seed, the command that reproduces it, and a small set of actions that cause it.</summary>
internal sealed class ShrunkFailure
{
    private ShrunkFailure(
        SimulationParameters scene, Failure failure, IReadOnlyList<SimulatorAction> schedule, IReadOnlyList<int> kept, Failure shrunk)
    {
        Seed = scene.Seed;
        Failure = failure;
        Schedule = schedule;
        Kept = kept;
        Shrunk = shrunk;
    }

    /// <summary>The seed.</summary>
    public ulong Seed { get; }

    /// <summary>The failure of the full schedule.</summary>
    public Failure Failure { get; }

    /// <summary>The whole schedule.</summary>
    public IReadOnlyList<SimulatorAction> Schedule { get; }

    /// <summary>The indexes of the actions that are sufficient to cause the failure.</summary>
    public IReadOnlyList<int> Kept { get; }

    /// <summary>The failure of the shrunk schedule, which violates the same rule.</summary>
    public Failure Shrunk { get; }

    /// <summary>Looks for a small part of a schedule that breaks the same rule.</summary>
    public static ShrunkFailure Of(
        SimulationParameters scene, IReadOnlyList<SimulatorAction> schedule, Failure failure, int maxAttempts = 300)
    {
        var shrunk = failure;
        var kept = DeltaDebugging.Shrink(
            [.. Enumerable.Range(0, schedule.Count)],
            indexes =>
            {
                var again = SimulationRun.Of(scene, Select(schedule, indexes)).Failure;
                if (again is null || again.Rule != failure.Rule)
                    return false;
                shrunk = again;
                return true;
            },
            maxAttempts);
        return new ShrunkFailure(scene, failure, schedule, kept, shrunk);
    }

    /// <summary>Returns the actions at the given indexes of a schedule.</summary>
    public static IReadOnlyList<SimulatorAction> Select(IReadOnlyList<SimulatorAction> schedule, IReadOnlyList<int> indexes) =>
        [.. indexes.Select(index => schedule[index])];

    /// <inheritdoc />
    public override string ToString()
    {
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture, $"Seed {Seed} failed. {Failure}");
        text.AppendLine(
            CultureInfo.InvariantCulture, $"Replay: SMR_SEED={Seed} dotnet test tests/Akka.Smr.Simulation --filter RaftSimulation");
        text.AppendLine(CultureInfo.InvariantCulture, $"Shrunk from {Schedule.Count} acts to {Kept.Count}, which end so: {Shrunk}");
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"Replay: SMR_SEED={Seed} SMR_KEEP={string.Join(',', Kept)} dotnet test tests/Akka.Smr.Simulation --filter RaftSimulation");
        foreach (var index in Kept)
            text.AppendLine(CultureInfo.InvariantCulture, $"  [{index}] {Schedule[index]}");
        return text.ToString();
    }
}
