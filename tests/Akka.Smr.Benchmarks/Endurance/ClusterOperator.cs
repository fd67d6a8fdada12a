using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>Pauses, kills, restarts and backs up the nodes. Each operation ends when all nodes are healthy again.</summary>
internal sealed class ClusterOperator(Deployment deployment, RunLog log)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly NodeLink[] _nodes = [.. deployment.Nodes.Select(static node => new NodeLink(node))];

    /// <summary>The links to the current processes. A restart replaces its node's link.</summary>
    public IReadOnlyList<NodeLink> Nodes => _nodes;

    /// <summary>Repeats a check until it returns no problem. Records a violation if that takes too long.</summary>
    public async Task Await(Func<Task<string?>> problemOf)
    {
        var deadline = log.Elapsed + Patience;
        while (await problemOf() is { } problem)
        {
            if (log.Elapsed > deadline)
            {
                log.Violation($"After {Patience.TotalMinutes} minutes, {problem}");
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    public Task AwaitHealth() => Await(async () =>
    {
        foreach (var node in _nodes)
        {
            if (node.HasEnded)
            {
                log.Violation($"{node.Name} has crashed or stopped answering.");
                await node.Process.Kill();
                await Restart(node);
            }

            if (await node.Run(new Call(CallKind.Health)) is { Outcome: not SmrOutcome.Done } result)
                return $"{node.Name} is not healthy: {result.Detail}";
        }

        return null;
    });

    public async Task Pause(TimeSpan time)
    {
        var node = await WithMostLeaders(_nodes, $"Pausing for {time.TotalSeconds:0} s");
        await node.Process.Pause(time);
        await AwaitHealth();
    }

    public async Task Kill(IEnumerable<NodeLink> candidates, TimeSpan downtime)
    {
        var node = await WithMostLeaders(candidates, $"Killing for {downtime.TotalSeconds:0} s");
        await node.Process.Kill();
        await Task.Delay(downtime);
        await Restart(node);
        await AwaitHealth();
    }

    public async Task KillAll()
    {
        log.Note("Killing all nodes.");
        await Task.WhenAll(_nodes.Select(static node => node.Process.Kill()));
        foreach (var node in _nodes)
            await Restart(node);
        await AwaitHealth();
    }

    public async Task RestartInTurn(IEnumerable<NodeLink> nodes)
    {
        foreach (var node in nodes)
        {
            log.Note($"Restarting {node.Name}.");
            await node.Close();
            await node.Process.Leave().WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await node.Process.Kill();
            if (node.Process.ExitCode != 0)
                log.Violation($"{node.Name} did not shut down cleanly. Its exit code is {node.Process.ExitCode}.");
            await Restart(node);
            await AwaitHealth();
        }
    }

    public Task BackUp(int through) => Await(async () =>
    {
        var node = _nodes[through % _nodes.Length];
        var result = await node.Run(new Call(CallKind.Backup));
        Action<string> report = result.Outcome == SmrOutcome.Failed ? log.Violation : log.Note;
        report($"Backup through {node.Name}: {result.Outcome}. {result.Detail}");
        return result.Outcome is SmrOutcome.Done or SmrOutcome.Failed ? null : $"there is no backup: {result.Detail}";
    });

    private async Task<NodeLink> WithMostLeaders(IEnumerable<NodeLink> candidates, string action)
    {
        var all = await Task.WhenAll(candidates.Select(static async node => (node, (await node.Run(new Call(CallKind.Health))).Leads)));
        var (chosen, leads) = all.MaxBy(static one => one.Leads);
        log.Note($"{action}: {chosen.Name}, which leads {leads} groups.");
        return chosen;
    }

    private async Task Restart(NodeLink ended)
    {
        await ended.Close();
        _nodes[Array.IndexOf(_nodes, ended)] = new NodeLink(deployment.Restart(ended.Process));
    }
}
