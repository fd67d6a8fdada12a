using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>The manual's remedy for <see cref="ReplicaFault.Superseded"/>, as far as the statuses call for it. It wipes no node.</summary>
internal static class SupersededNodes
{
    /// <summary>
    /// Returns true if a replica has compared its log and keeps it, in one of the documented cases: its node has missed a promotion, or a
    /// recovery is not known to have kept that log. Any other superseded replica fails the run if it stays unhealthy.
    /// </summary>
    public static bool MustBeDiscarded(ProductRun run, GroupStatus status)
    {
        if (!Advises(status, nameof(SmrClient.DiscardSupersededReplica)) || Advises(status, "drops that data if"))
            return false;
        var host = HostOf(run, status);
        var mayKeepPrefix = Advises(status, "published events");
        return run.Forks.Exists(fork => fork.StartedAt > run.Fleet[host].WipedAt
            && (fork.MayMissNodes || (fork.Kind == ForkKind.Recovery && (mayKeepPrefix || !run.Logs.IsKnownToBeKept(host, status.Group)))));
    }

    /// <summary>Returns the status of a replica that must be discarded or added again; null if there is none.</summary>
    public static GroupStatus? FindWaiting(ProductRun run, SurveyedGroup[] groups) => groups.SelectMany(static group => group.Seen.Statuses)
        .FirstOrDefault(status => MustBeDiscarded(run, status) || Advises(status, "Add it as a member again"));

    public static void Readmit(ProductRun run, GroupStatus status)
    {
        if (run.Groups.Contains(status.Group))
            run.Admin.AddToGroups(HostOf(run, status));
        else
            DiscardAll(run, status.Group.Split('.')[0], HostOf(run, status));
    }

    /// <summary>Returns null, or the reason why the call has failed.</summary>
    public static string? TryDiscard(ProductRun run, GroupStatus status)
    {
        var server = HostOf(run, status);
        run.Logs.GiveUp([server], status.Group);
        var refusal = run.Admin.Try(
            server, host => host.Smr.Client(status.Group).DiscardSupersededReplica(run.Fleet.AddressOf(server), true), out var result);
        run.Count(result.Value ? "superseded replica discarded" : "superseded replica not discarded");
        return refusal ?? (result.IsDone || result.Rejection == SmrRejection.InvalidChange ? null : result.Detail);
    }

    private static void DiscardAll(ProductRun run, string region, Host server)
    {
        run.Logs.GiveUp([server], region);
        var discarded = run.Admin.Done("discard replicas", host => host.Smr.Region(region).DiscardSupersededReplicas(server.Name, true));
        run.Count(discarded.Count > 0 ? "superseded replicas of a region discarded" : "superseded replica not discarded");
    }

    private static bool Advises(GroupStatus status, string text) =>
        status.FaultKind == ReplicaFault.Superseded && status.Fault!.Contains(text, StringComparison.Ordinal);

    private static Host HostOf(ProductRun run, GroupStatus status) => run.Hosts.First(host => host.Name == status.Node);
}
