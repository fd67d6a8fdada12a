using Akka.Smr.Aggregates.Placement;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>Identifies nodes by the names of their pods, which are known before a node has registered.</summary>
internal static class Pods
{
    /// <summary>The maximum length of <see cref="PlanState.DrainedPods"/>.</summary>
    public const int MaxDrained = 1000;

    private const int MaxNameLength = 63;

    /// <summary>Returns true for a DNS label. A number is refused, because it would match the start of IP addresses.</summary>
    public static bool IsName(string? pod) =>
        pod is { Length: <= MaxNameLength } && pod.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-') && !pod.All(char.IsAsciiDigit);

    /// <summary>Returns the names that a node's pod can have: the first label of its host and of its name.</summary>
    public static string[] NamesOf(RegionNode node) => [FirstLabel(node.Address.Split('@')[^1]), FirstLabel(node.Name)];

    /// <summary>Marks the registered nodes of some pods, and records the pods for later registrations.</summary>
    public static PlanState Dismiss(PlanState state, DismissPods command)
    {
        var nodes = state.Plan.Nodes.Select(
            node => NamesOf(node).Any(command.Pods.Contains) ? node with { IsLeaving = command.IsLeaving } : node);
        var drained = command.IsLeaving ? state.DrainedPods.Union(command.Pods) : state.DrainedPods.Except(command.Pods);
        return state.WithNextPlan(state.Plan with { Nodes = [.. nodes] }) with { DrainedPods = [.. drained] };
    }

    private static string FirstLabel(string host) => host.Split('.', ':')[0];
}
