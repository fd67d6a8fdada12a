using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit.Regions;

/// <summary>The script's rules over all aggregates. Each check reads them at one stamp, so it sees whole transactions.</summary>
internal sealed class Invariants(RegionParts parts)
{
    // A check during faults is skipped if a read takes longer.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private readonly SeededRandom _random = parts.World.RandomOf("invariants");
    private readonly List<Rule> _rules = [];

    /// <summary>Adds a rule. Its check returns false or throws if the rule is violated.</summary>
    public void Add(string name, bool holdsAlways, Func<AllAggregates, bool> check) => _rules.Add(new Rule(name, holdsAlways, check));

    /// <summary>Checks the rules that always hold, unless a fault prevents a prompt read.</summary>
    public void CheckIfReadable()
    {
        foreach (var rule in _rules.Where(static rule => rule.HoldsAlways))
        {
            parts.Applications.RunIntoOperation(RegionClients.MaxThinkTime);
            FindObstacle(rule, Patience);
        }
    }

    /// <summary>Checks all rules. One that holds only eventually gets time for the timers and effects that it depends on.</summary>
    public void CheckAtEnd()
    {
        foreach (var rule in _rules)
        {
            var otherwise = rule.HoldsAlways
                ? $"\"{rule.Name}\" cannot be checked"
                : $"\"{rule.Name}\" does not hold {RegionParts.RecoveryTimeout.TotalMinutes} minutes after all faults have ended";
            parts.Poll(otherwise, () => FindObstacle(rule, NodeParts.DefaultTimeout));
        }
    }

    /// <summary>Returns why a rule is not known to hold now, or null. Throws if it is violated although it must always hold.</summary>
    private string? FindObstacle(Rule rule, TimeSpan patience)
    {
        if (parts.PickRunning(_random) is not { } node)
            return "No node is running.";
        var aggregates = new AllAggregates(parts, node, patience);
        var (startedAt, running) = (parts.World.Now, parts.Applications.Running.ToList());
        Exception? failure = null;
        try
        {
            if (rule.Check(aggregates))
                return null;
        }
        catch (Exception thrown) when (thrown is not SimulationException)
        {
            failure = thrown;
        }

        if (aggregates.Obstacle is { } obstacle)
            return obstacle;
        var violation = $"{failure?.Message.TrimEnd() ?? "Its check has returned false."}{aggregates.Describe()}";
        return rule.HoldsAlways
            ? throw new SimulationException(
                $"\"{rule.Name}\" is violated at {Timeline.Show(startedAt)}. {violation}{AdviceFor(running)}", failure)
            : violation;
    }

    private string AdviceFor(List<string> running)
    {
        var unfinished = running.Union(parts.Applications.Running).ToList();
        var inProgress = unfinished.Count > 0 ? $"\nOperations in progress: {string.Join(", ", unfinished)}." : "";
        var interrupted = parts.Applications.Interrupted is > 0 and var count ? $"\nOperations that ended with their node: {count}." : "";
        return $"{inProgress}{interrupted}\nCommands to different aggregates take effect one by one, and a node can stop between them. Put "
            + "changes that belong together into one smr.Transaction(). If timers or effects complete them later, use Eventually.";
    }

    private sealed record Rule(string Name, bool HoldsAlways, Func<AllAggregates, bool> Check);
}
