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
    /// <summary>Returns the plan of a seed.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="only">The kinds of action to choose from; null for all.</param>
    public static Plan Draw(ulong seed, IReadOnlyList<string>? only = null) => new PlanDrawer(seed, only).Draw();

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
