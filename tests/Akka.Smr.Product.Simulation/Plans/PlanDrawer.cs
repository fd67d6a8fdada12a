using Akka.Smr.Product.Simulation.Actions;
using Akka.Smr.Product.Simulation.Workloads;
using Akka.Smr.Product.Simulation.Workloads.Money;

namespace Akka.Smr.Product.Simulation.Plans;

/// <summary>
/// Draws the plan of a seed. Chance alone needs thousands of seeds to pair each workload with each action, so one workload and the actions
/// of the first round are taken in turn. The later rounds draw from a few kinds of action, so that rare combinations repeat.
/// </summary>
internal sealed class PlanDrawer(ulong seed, IReadOnlyList<string>? only)
{
    private const int LayoutAttempts = 200;
    private const int SeedsPerValidatorRun = 20;

    // A new workload does not change the plans of the regular run. It joins that run through Regressions.txt.
    private const int FixedSeeds = 30;
    private const int WorkloadsOfFixedSeeds = 7;

    // The regular run must be short. The soak looks for faults that need the remains of earlier runbooks.
    private static readonly int[] LaterRoundsOfFixedSeeds = [0, 0, 0, 0, 1, 2];
    private static readonly int[] LaterRounds = [0, 1, 1, 2, 3, 5];

    private static readonly string[] WorkloadsWithRegions = ["decisions", "erasure", "transactions"];

    private readonly SeededRandom _random = new(seed, "plan");
    private readonly List<ActionKind> _allowed =
        [.. ActionCatalog.All.Where(kind => only?.Contains(kind.Name) ?? (seed > FixedSeeds || kind.IsInFixedSeeds))];

    private string[] Workloads { get; } =
        [.. WorkloadCatalog.All.Take(seed <= FixedSeeds ? WorkloadsOfFixedSeeds : int.MaxValue).Select(static workload => workload.Name)];

    public Plan Draw()
    {
        List<ActionKind> first =
            [.. _random.Shuffle(InTurn(2, ActionClass.Fault, ActionClass.Change)), .. InTurn(1, ActionClass.Runbook)];
        var layout = DrawLayout(first.Count > 0 ? first : _allowed).WithProtocolOptions(new SeededRandom(seed, "protocol"));
        first.RemoveAll(kind => !kind.TakesEffectIn(layout));
        List<ActionKind> kinds = [.. Subset(layout, ActionClass.Fault, _random.Next(2)), .. first, .. DrawLaterRounds(layout, first)];
        if (only is not null || _random.Chance(0.15))
            kinds.AddRange(Subset(layout, ActionClass.Destruction, 1));
        var workloads = DrawWorkloads(layout, first.Exists(static kind => kind.NeedsRegion));
        if (seed > FixedSeeds && seed % SeedsPerValidatorRun == 0)
            workloads.Add(WorkloadCatalog.Validators.Name);
        if (only is null && workloads is [MoneyWorkload.Name] && ActionCatalog.RestoreRegions.Fits(layout))
            kinds.Add(ActionCatalog.RestoreRegions);
        var actions = kinds.ConvertAll(kind => new PlannedAction(kind.Name, (ulong)_random.Next(1000)));
        return DrawHold(new Plan(seed, layout, workloads, actions));
    }

    /// <summary>Holds the feature level in some plans, and inserts up to two releases. The rest of the plan stays the same.</summary>
    private Plan DrawHold(Plan plan)
    {
        var (random, actions) = (new SeededRandom(seed, "hold"), plan.Actions.ToList());
        if (!(only?.Contains(HoldRelease.Name) ?? random.Chance(0.25)))
            return plan;
        for (var releases = random.Pick([0, 1, 1, 2, 2]); releases > 0; releases--)
            actions.Insert(random.Next(actions.Count + 1), new PlannedAction(HoldRelease.Name, (ulong)random.Next(1000)));
        return plan with { Layout = plan.Layout with { IsHeld = true }, Actions = actions };
    }

    /// <summary>Each workload starts at another kind, so a few consecutive seeds have all kinds. Each pass has other neighbors.</summary>
    private IEnumerable<ActionKind> InTurn(ulong count, params ActionClass[] classes)
    {
        var kinds = _allowed.FindAll(kind => classes.Contains(kind.Class));
        var (length, (turn, workload)) = ((ulong)kinds.Count, Math.DivRem(seed, (ulong)Workloads.Length));
        for (var at = turn * count; length > 0 && at < (turn + 1) * count; at++)
        {
            var order = new SeededRandom(at / length, "order").Shuffle(kinds);
            yield return order[(int)((at + (workload * length / (ulong)Workloads.Length)) % length)];
        }
    }

    /// <summary>Returns a layout for the last of some kinds, and for as many of the others as possible.</summary>
    private Layout DrawLayout(List<ActionKind> kinds) => Enumerable.Range(0, LayoutAttempts).Select(_ => Layout.Draw(_random))
        .MaxBy(layout => (kinds.LastOrDefault()?.TakesEffectIn(layout), kinds.Count(kind => kind.TakesEffectIn(layout))))!;

    private IEnumerable<ActionKind> DrawLaterRounds(Layout layout, List<ActionKind> first)
    {
        var (faults, changes) = (Subset(layout, ActionClass.Fault, 4), Subset(layout, ActionClass.Change, 2));
        List<ActionKind> runbooks = [.. Subset(layout, ActionClass.Runbook, 4), .. first.Where(kind => kind.Class == ActionClass.Runbook)];
        List<List<ActionKind>> choices = [];
        for (var rounds = _random.Pick(seed <= FixedSeeds ? LaterRoundsOfFixedSeeds : LaterRounds); rounds > 0; rounds--)
        {
            for (var small = 1 + _random.Next(4); small > 0; small--)
                choices.Add(_random.Chance(0.65) ? faults : changes);
            choices.Add(runbooks);
        }

        return choices.Where(static kinds => kinds.Count > 0).Select(kinds => _random.Pick(kinds));
    }

    private List<ActionKind> Subset(Layout layout, ActionClass of, int size) =>
    [
        .. _random.Shuffle(_allowed.Where(kind => kind.Class == of && kind.Fits(layout))
            .SelectMany(static kind => Enumerable.Repeat(kind, kind.Weight))).Take(size),
    ];

    private List<string> DrawWorkloads(Layout layout, bool needsRegion)
    {
        List<string> names = [Workloads[seed % (ulong)Workloads.Length]];
        if (needsRegion && !WorkloadsWithRegions.Contains(names[0]))
            names.Add(_random.Pick(WorkloadsWithRegions));

        // A run's cost is about the product of its nodes and its groups.
        var count = layout.East + layout.West > 3 ? (_random.Chance(0.1) ? 2 : 1) : _random.Pick([1, 1, 1, 1, 1, 2, 2, 3]);
        return [.. names.Union(_random.Shuffle(Workloads)).Take(Math.Max(count, names.Count)).Order(StringComparer.Ordinal)];
    }
}
