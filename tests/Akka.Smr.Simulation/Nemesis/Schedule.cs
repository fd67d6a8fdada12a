using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Nemesis;

/// <summary>Generates the actions for a seed.</summary>
internal static class Schedule
{
    private static readonly (SimulatorActionKind Kind, int Weight)[] Weights =
    [
        (SimulatorActionKind.Crash, 14), (SimulatorActionKind.CrashAll, 1), (SimulatorActionKind.Wipe, 5), (SimulatorActionKind.Pause, 7),
        (SimulatorActionKind.Isolate, 10), (SimulatorActionKind.CutOneWay, 8),
        (SimulatorActionKind.Partition, 7), (SimulatorActionKind.Bridge, 5), (SimulatorActionKind.Noise, 6), (SimulatorActionKind.Slow, 5),
        (SimulatorActionKind.StallDisk, 6), (SimulatorActionKind.FailWrite, 5),
        (SimulatorActionKind.Drift, 5), (SimulatorActionKind.Hint, 4), (SimulatorActionKind.Change, 16), (SimulatorActionKind.Transfer, 7),
        (SimulatorActionKind.SleepClient, 5), (SimulatorActionKind.Relay, 5),
        (SimulatorActionKind.Usurp, 5), (SimulatorActionKind.Strays, 4), (SimulatorActionKind.Strand, 5), (SimulatorActionKind.Ballots, 6),
    ];

    /// <summary>Returns all actions of a simulation, ordered by time.</summary>
    public static List<SimulatorAction> Of(SimulationParameters scene)
    {
        var random = new SplitMixRandom(scene.Seed).Fork(2);
        var acts = new List<SimulatorAction>(scene.Operations + scene.Faults);
        Operations(scene, random, acts);
        for (var i = 0; i < scene.Faults; i++)
            acts.Add(Fault(scene, random));
        if (scene.Seed % 3 == 0)
            Corruptions(scene, random, acts);
        acts.Sort(static (left, right) => left.At != right.At ? left.At.CompareTo(right.At) : left.Salt.CompareTo(right.Salt));
        return acts;
    }

    private static void Operations(SimulationParameters scene, SplitMixRandom random, List<SimulatorAction> acts)
    {
        var at = 0L;
        for (var i = 0; i < scene.Operations; i++)
        {
            // One operation in three starts together with the previous one, so that clients pipeline.
            if (i == 0 || random.Below(3) > 0)
                at = random.Between(400 * SimulationParameters.Ms, scene.FaultDuration - (500 * SimulationParameters.Ms));
            acts.Add(new SimulatorAction(at, SimulatorActionKind.Operate, random.Below(scene.Clients), 0, random.Next()));
        }
    }

    /// <summary>Adds pairs of corruptions, of which the second may hit the repair of the first.</summary>
    private static void Corruptions(SimulationParameters scene, SplitMixRandom random, List<SimulatorAction> acts)
    {
        for (var i = 0; i < Math.Min(2, scene.Faults); i++)
        {
            var at = random.Between(300 * SimulationParameters.Ms, scene.FaultDuration - (900 * SimulationParameters.Ms));
            var downtime = random.Between(SimulationParameters.Ms, 200 * SimulationParameters.Ms);
            var first = new SimulatorAction(at, SimulatorActionKind.Corrupt, random.Below(scene.Nodes), downtime, random.Next());
            acts.Add(first);
            acts.Add(first with { At = at + downtime + random.Between(1, 300 * SimulationParameters.Ms) });
        }
    }

    private static SimulatorAction Fault(SimulationParameters scene, SplitMixRandom random)
    {
        var kind = Weighted(random);
        var target = random.Happens(400) ? SimulatorAction.Leader : random.Below(scene.Nodes);
        if (kind == SimulatorActionKind.SleepClient)
            target = random.Below(scene.Clients);
        var duration = kind switch
        {
            SimulatorActionKind.SleepClient => random.Between(2_000 * SimulationParameters.Ms, 8_000 * SimulationParameters.Ms),
            SimulatorActionKind.Strand => random.Between(900 * SimulationParameters.Ms, 2_000 * SimulationParameters.Ms),
            SimulatorActionKind.Ballots => random.Between(1_500 * SimulationParameters.Ms, 3_500 * SimulationParameters.Ms),
            SimulatorActionKind.Usurp => random.Between(200 * SimulationParameters.Ms, 900 * SimulationParameters.Ms),
            SimulatorActionKind.Relay => random.Between(1_000 * SimulationParameters.Ms, 3_000 * SimulationParameters.Ms),
            SimulatorActionKind.Pause => random.Between(50 * SimulationParameters.Ms, 900 * SimulationParameters.Ms),
            SimulatorActionKind.Wipe => random.Between(100 * SimulationParameters.Ms, 600 * SimulationParameters.Ms),
            SimulatorActionKind.StallDisk => random.Between(100 * SimulationParameters.Ms, 1_200 * SimulationParameters.Ms),
            SimulatorActionKind.Drift or SimulatorActionKind.Noise or SimulatorActionKind.Strays or SimulatorActionKind.Slow =>
                random.Between(500 * SimulationParameters.Ms, 4_000 * SimulationParameters.Ms),
            _ => random.Between(50 * SimulationParameters.Ms, 1_500 * SimulationParameters.Ms),
        };
        return new SimulatorAction(
            random.Between(300 * SimulationParameters.Ms, scene.FaultDuration - (300 * SimulationParameters.Ms)),
            kind,
            target,
            duration,
            random.Next());
    }

    private static SimulatorActionKind Weighted(SplitMixRandom random)
    {
        var total = 0;
        foreach (var (_, weight) in Weights)
            total += weight;
        var left = random.Below(total);
        foreach (var (kind, weight) in Weights)
        {
            left -= weight;
            if (left < 0)
                return kind;
        }

        throw new InvalidOperationException("The weights do not add up.");
    }
}
