using Akka.Smr.Product.Simulation.Checks;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>The manual's remedy for <see cref="ReplicaFault.Superseded"/>, as far as the statuses call for it.</summary>
internal static class SupersededNodes
{
    /// <summary>
    /// Returns true if a status advises a wipe, in one of the documented cases: its node has missed a promotion, or its log of a
    /// region's group is ahead of the recovered one. Any other superseded replica fails the run if it stays unhealthy.
    /// </summary>
    public static bool MustBeWiped(ProductRun run, GroupStatus status) =>
        status.FaultKind == ReplicaFault.Superseded && status.Fault!.Contains("wipe its storage", StringComparison.Ordinal)
        && run.Forks.Exists(fork => fork.StartedAt > run.Fleet[HostOf(run, status)].WipedAt
            && (fork.MayMissNodes || (fork.Kind == ForkKind.Recovery && !run.Groups.Contains(status.Group)
                && fork.Kept.TryGetValue(status.Group, out var kept) && status.LastLogIndex > kept.Index)));

    /// <summary>Returns a server that must be wiped, and that no group needs; null if there is none.</summary>
    public static Host? FindWipeable(ProductRun run, SurveyedGroup[] groups) => groups.SelectMany(static group => group.Seen.Statuses)
        .Where(status => MustBeWiped(run, status)).Select(status => HostOf(run, status))
        .FirstOrDefault(host => WhyNeeded(host, groups) is null);

    /// <summary>Describes a group that could lose its majority with a server; null if there is none.</summary>
    public static string? WhyNeeded(Host server, SurveyedGroup[] groups) =>
        (from one in groups
         where one.Seen.Members.Any(member => member.Name == server.Name)
             && !one.Seen.Statuses.Any(status => status.Node == server.Name && status.FaultKind == ReplicaFault.Superseded)
             && one.Verdict.MayFail < 1
         select $"{one.Name} may need {server}: {one.Verdict.Summary} {one.Seen.Placement}").FirstOrDefault();

    public static void Replace(ProductRun run, Host server)
    {
        run.Count("superseded node wiped");
        run.Fleet.Wipe(server);
        run.Fleet[server].Joins = true;
        run.Fleet.Start(server);
        run.Admin.AddToGroups(server);
    }

    private static Host HostOf(ProductRun run, GroupStatus status) => run.Hosts.First(host => host.Name == status.Node);
}
