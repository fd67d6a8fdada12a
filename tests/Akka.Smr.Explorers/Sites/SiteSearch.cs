
namespace Akka.Smr.Explorers.Sites;

/// <summary>Searches all states of a slice breadth first, so that a violation comes with a shortest execution.</summary>
internal sealed class SiteSearch(SiteSlice slice, int maxFaults)
{
    // For each state, the state before it and the step between them.
    private readonly Dictionary<ulong, (ulong Parent, SiteAction Action)> _reached = [];

    public int States => _reached.Count;

    /// <summary>The calls that succeed in some execution. A slice in which a call never does explores too little.</summary>
    public HashSet<int> Succeeded { get; } = [];

    /// <summary>Returns the first violation with its execution; null if there is none.</summary>
    public string? Run()
    {
        var hosts = new SiteHosts(slice);
        var calls = new CallHost(hosts);
        var actions = new SiteActions(hosts, calls, maxFaults);
        var properties = new SiteProperties(hosts, calls, actions);
        var queue = new Queue<SiteWorld>([actions.First()]);
        _reached.Add(queue.Peek().Hash(), default);
        while (queue.TryDequeue(out var world))
        {
            var hash = world.Hash();
            foreach (var action in actions.Enabled(world))
            {
                var next = world.Copy();
                try
                {
                    actions.Apply(next, action);
                    if (!_reached.TryAdd(next.Hash(), (hash, action)))
                        continue;
                    properties.Check(next);
                }
                catch (SafetyViolationException violation)
                {
                    return $"{slice.Name} breaks {violation.Message}\n{Describe(actions, [.. PathTo(hash), action])}";
                }

                if (action.Kind == SiteActionKind.AdvanceCall && next.Calls[action.Subject].Status == CallStatus.Succeeded)
                    Succeeded.Add(action.Subject);
                queue.Enqueue(next);
            }
        }

        return null;
    }

    private static string Describe(SiteActions actions, List<SiteAction> path)
    {
        var (world, lines) = (actions.First(), new List<string>());
        foreach (var action in path[..^1])
        {
            actions.Apply(world, action);
            var roles = world.Machines.Select(static machine => $"{machine.View.Role}@{machine.View.Term % 10_000}");
            var work = world.Calls.Select(static call => call.Work?.Value.GetType().Name ?? $"{call.Status}");
            lines.Add($"{action}: {string.Join(' ', roles)}; {string.Join(' ', work)}");
        }

        return string.Join('\n', [.. lines, $"{path[^1]}"]);
    }

    private Stack<SiteAction> PathTo(ulong state)
    {
        var path = new Stack<SiteAction>();
        for (; _reached[state] is { Parent: not 0 } step; state = step.Parent)
            path.Push(step.Action);
        return path;
    }
}
