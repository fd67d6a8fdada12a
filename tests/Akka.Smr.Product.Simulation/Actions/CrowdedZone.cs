using Akka.Smr.Model;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Leaves one zone without a node, and then adds nodes in all zones. The slots must spread again by themselves.</summary>
internal static class CrowdedZone
{
    private const int Zones = 3;

    public static bool Perform(ProductRun run, SeededRandom random)
    {
        var size = run.Fleet.Primaries.Count;
        var added = Orchestrator.Start(run, 1);
        Orchestrator.AwaitReady(run, added);
        if (random.Shuffle(run.Fleet.Primaries).Find(host => run.Fleet[host].Zone != run.Fleet[added[0]].Zone) is { } other)
            Orchestrator.TerminateTogether(run, random, [other]);
        Orchestrator.Settle(run);
        while (CountZones(run, run.Fleet.Primaries) < Zones)
            Orchestrator.AwaitReady(run, Orchestrator.Start(run, 1));

        // A spare that a fault has hit during its hand-over gets no second one.
        if (random.Chance(0.5))
        {
            var seconds = ZoneRules.SettlingTime(TimeSpan.FromSeconds(Orchestrator.ReadyAfterSeconds)).TotalSeconds;
            run.Wait(seconds / 2);
            run.Faults.MayInterrupt(run.Fleet.Primaries, random, seconds / 2);
            run.Wait(seconds);
        }
        else
        {
            run.Admin.Until("spread the slots", () => run.Parts.Select(part => FindCrowding(run, part)).OfType<string>().FirstOrDefault());
        }

        Orchestrator.TerminateTogether(run, random, [.. random.Shuffle(run.Fleet.Primaries).Skip(size)]);
        return Orchestrator.Settle(run);
    }

    private static string? FindCrowding(ProductRun run, Part part)
    {
        var observer = run.Admin.Any();
        var slots = observer.IsRunning ? FollowReports.Of(observer.Node.System).Find(part.Name)?.Slots ?? [] : [];
        var holders = run.Fleet.Primaries.FindAll(host => slots.Any(slot => slot.Holder == run.Fleet.AddressOf(host)));
        return CountZones(run, holders) == Zones ? null : $"The slots of {part.Name} are on {string.Join(", ", holders)}.";
    }

    private static int CountZones(ProductRun run, List<Host> hosts) => hosts.Select(host => run.Fleet[host].Zone).Distinct().Count();
}
