using System.Globalization;
using Akka.Smr.Product.Simulation.Workloads;

namespace Akka.Smr.Product.Simulation.Plans;

/// <summary>One action of a plan. Its details depend on its own number, so removing other actions does not change them.</summary>
internal sealed record PlannedAction(string Name, ulong Number)
{
    public override string ToString() => $"{Name}:{Number}";
}

/// <summary>Everything that determines a run. As text: <c>7/3+1/actor,journal/crash:12,promote:40</c>.</summary>
/// <param name="Seed">Determines the settings, the clients' operations and all timing.</param>
/// <param name="Layout">The nodes.</param>
/// <param name="Workloads">Names from <see cref="WorkloadCatalog"/>.</param>
/// <param name="Actions">Faults, operations and mistakes, in order. A fault lasts into the actions after it.</param>
internal sealed record Plan(ulong Seed, Layout Layout, IReadOnlyList<string> Workloads, IReadOnlyList<PlannedAction> Actions)
{
    /// <summary>Draws a few kinds of action first, and then the list from those, so that rare pairs meet often.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="only">The kinds of action to choose from; null for all.</param>
    public static Plan Draw(ulong seed, IReadOnlyList<string>? only = null)
    {
        var random = new SeededRandom(seed, "plan");
        var allowed = ActionCatalog.All.Where(kind => only?.Contains(kind.Name) != false).ToList();
        var layout = Layout.Draw(random);
        while (allowed.Count > 0 && !allowed.Exists(kind => kind.Fits(layout)))
            layout = Layout.Draw(random);

        var (faults, changes, runbooks) = (Subset(ActionClass.Fault, 4), Subset(ActionClass.Change, 2), Subset(ActionClass.Runbook, 3));
        List<PlannedAction> actions = [];
        for (var rounds = random.Pick([1, 2, 2, 3]); rounds > 0; rounds--)
        {
            for (var small = 1 + random.Next(4); small > 0; small--)
                Add(random.Chance(0.65) ? faults : changes);
            Add(runbooks);
        }

        if (only is not null || random.Chance(0.15))
            Add(Subset(ActionClass.Destruction, 1));

        // A run's cost is about the product of its nodes and its groups.
        var workloads = new SeededRandom(seed, "workloads");
        var count = layout.East + layout.West > 3 ? workloads.Pick([1, 1, 1, 1, 1, 2]) : workloads.Pick([1, 1, 1, 2, 2, 3]);
        var names = workloads.Shuffle(WorkloadCatalog.All.Select(static workload => workload.Name)).Take(count);
        return new Plan(seed, layout, [.. names.Order(StringComparer.Ordinal)], actions);

        List<string> Subset(ActionClass of, int size) =>
        [
            .. random.Shuffle(allowed.Where(kind => kind.Class == of && kind.Fits(layout))
                .SelectMany(static kind => Enumerable.Repeat(kind.Name, kind.Weight))).Take(size),
        ];

        void Add(List<string> kinds)
        {
            if (kinds.Count > 0)
                actions.Add(new PlannedAction(random.Pick(kinds), (ulong)random.Next(1000)));
        }
    }

    public static Plan Parse(string text)
    {
        if (text.Split('/') is not [var seed, var layout, var workloads, var actions])
            throw new FormatException($"The plan '{text}' does not have the form SEED/LAYOUT/WORKLOAD,.../ACTION:NUMBER,...");
        return new Plan(Number(seed), Layout.Parse(layout), Items(workloads), [.. Items(actions).Select(ActionOf)]);

        static string[] Items(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries);
        static ulong Number(string number) => ulong.Parse(number, CultureInfo.InvariantCulture);
        static PlannedAction ActionOf(string item) => item.Split(':') is [var name, var number]
            ? new PlannedAction(ActionCatalog.Find(name).Name, Number(number))
            : throw new FormatException($"The action '{item}' does not have the form NAME:NUMBER.");
    }

    public override string ToString() => $"{Seed}/{Layout}/{string.Join(',', Workloads)}/{string.Join(',', Actions)}";
}
