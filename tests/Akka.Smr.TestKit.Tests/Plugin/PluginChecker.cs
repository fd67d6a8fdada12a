using Akka.Smr.Protocol.Messages;
using Akka.Smr.Simulation.Linearizability;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// Checks the replies that clients received and the final state of the replicas. Returns a description of the first violation, or null.
/// </summary>
internal static class PluginChecker
{
    public static string? Check(PluginWorld world) =>
        CheckLinearizability(world.History) ?? world.Counter.Violation ?? CheckDigests(world) ?? CheckExecutionCounts(world)
            ?? CheckHistoricalQueries(world);

    private static string? CheckLinearizability(History history)
    {
        foreach (var key in history.Operations.Select(operation => operation.Key).Distinct().Order())
        {
            var verdict = LinearizabilityChecker.Check(history.Operations.Where(operation => operation.Key == key), 0UL);
            if (verdict != Verdict.Linearizable)
                return $"the history of key {key} is {verdict}";
        }

        return null;
    }

    private static string? CheckDigests(PluginWorld world)
    {
        var digests = PluginWorld.Members.Select(name => world.AskReplica<DigestAnswer>(name, GetDigest.Instance).Digest).ToList();
        return digests.Distinct().Count() > 1 ? $"the digests differ: {string.Join("; ", digests)}" : null;
    }

    /// <summary>Checks that every node answers historical queries correctly, as far back as it claims to retain state.</summary>
    private static string? CheckHistoricalQueries(PluginWorld world)
    {
        foreach (var name in PluginWorld.Names)
        {
            foreach (var (index, value) in world.Counter.Past)
            {
                var result = world.AskPast(name, index);
                var isGone = result.Rejection == SmrRejection.StateGone && result.Index > index;
                if (!isGone && result.Value?.Value != value)
                    return $"the counter was {value} at index {index}, and {name} says {result}";
                world.Counter.Checked[isGone ? "past state gone" : "past state read"]++;
            }
        }

        return null;
    }

    /// <summary>
    /// Checks that successful commands ran exactly once, rejected commands never, and commands with an unknown outcome at most once.
    /// </summary>
    private static string? CheckExecutionCounts(PluginWorld world)
    {
        var runs = world.AskGroup<StoreRunsReply>(PluginWorld.Names[0], new StoreRuns()).Ids.GroupBy(id => id).ToDictionary(
            group => group.Key, group => group.Count());
        foreach (var operation in world.History.Operations.Where(operation => operation.Kind != OperationKind.Get))
        {
            var count = runs.GetValueOrDefault(operation.Id);
            var max = operation.Outcome == Outcome.Refused ? 0 : 1;
            var min = operation.Outcome == Outcome.Done ? 1 : 0;
            if (count < min || count > max)
                return $"{operation} was run {count} times";
        }

        foreach (var id in world.History.Failed.Where(runs.ContainsKey))
            return $"command {id} has failed, and its trace is still in the state";
        return null;
    }
}
