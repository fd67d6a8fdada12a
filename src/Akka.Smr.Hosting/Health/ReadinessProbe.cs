using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Hosting.Health;

/// <summary>One readiness test of this node's replicas. It may test many replicas concurrently.</summary>
internal sealed class ReadinessProbe(ActorSystem system, CancellationToken cancellationToken)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    // Quiesced groups share one request to each node.
    private readonly ConcurrentDictionary<string, Lazy<Task<GroupStatus?>>> _nodes = new(StringComparer.Ordinal);

    /// <summary>Returns the reason why the local replica of a group is not ready; null if it is ready.</summary>
    public async Task<string?> FindProblem(string group)
    {
        if (SiteSummary.Of(system, group) is { Kind: SiteRole.Halted } halted)
            return halted.Detail;
        var status = await Ask(group, system.OwnAddress()).ConfigureAwait(false);
        if (status is null)
            return $"The replica of {group} is busy.";
        if (status.Fault is { } fault)
            return $"{status.Node} is {status.Role} in {group}: {fault}";
        if (status.IsStandby())
            return await FindLagOfStandby(status).ConfigureAwait(false);
        if (status.Leader is null)
            return $"{status.Node} is {status.Role}, and knows no leader of {group}: a majority of the members must be up.";

        // A quiesced replica has the whole log, but it does not notice that members are down.
        if (status.IsAsleep && Reached(status) >= status.CommitIndex)
        {
            return await IsMajorityUp(status).ConfigureAwait(false)
                ? null
                : $"{status.Node} cannot reach a majority of the members of {group}.";
        }

        return await FindLag(status).ConfigureAwait(false);
    }

    private async Task<bool> IsMajorityUp(GroupStatus status)
    {
        var voters = status.Members.Where(static member => member.Kind != "learner").ToList();
        var missing = (voters.Count / 2) + 1 - voters.Count(member => member.Name == status.Node);
        if (missing == 0)
            return true;
        var others = voters.Where(member => member.Name != status.Node)
            .Select(member => _nodes.GetOrAdd(member.Address, at => new(() => Ask(status.Group, Address.Parse(at)))).Value);
        await foreach (var reply in Task.WhenEach(others).ConfigureAwait(false))
        {
            if (await reply.ConfigureAwait(false) is not null && --missing == 0)
                return true;
        }

        return false;
    }

    private async Task<string?> FindLag(GroupStatus status)
    {
        var group = status.Group;
        if (status.Members.FirstOrDefault(member => member.Name == status.Leader) is not { } leader)
            return $"{status.Node} does not know the address of {status.Leader}, the leader of {group}.";
        var leaderStatus = leader.Name == status.Node ? status : await Ask(group, Address.Parse(leader.Address)).ConfigureAwait(false);
        if (leaderStatus is null)
            return $"{leader.Name}, the leader of {group}, does not answer.";

        // Under load a follower always lags slightly, so it only has to reach the commit index that the leader reported.
        return await FindLag(status, leaderStatus.CommitIndex, $"{leader.Name}, the leader of {group}").ConfigureAwait(false);
    }

    /// <summary>A standby replica needs only its site's last cut, so that it stays ready when the primary is lost.</summary>
    private async Task<string?> FindLagOfStandby(GroupStatus status) => SiteContext.Of(system).View.Cut?.Find(status.Group) is { } cut
        ? await FindLag(status, cut.Index, $"the standby's last cut of {status.Group}").ConfigureAwait(false)
        : $"{status.Node} has no consistent cut of {status.Group} yet. smr site status shows the standby's progress.";

    private async Task<string?> FindLag(GroupStatus status, long index, string source)
    {
        using var timer = new PeriodicTimer(Interval);
        for (var tries = MaxWait / Interval; ; tries--)
        {
            var reached = Reached(status);
            if (reached >= index)
                return null;
            if (tries <= 0)
                return $"{status.Node} is {index - reached} entries behind {source}.";
            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
            status = await Ask(status.Group, system.OwnAddress()).ConfigureAwait(false) ?? status;
        }
    }

    private Task<GroupStatus?> Ask(string group, Address node) => ReplicaStatusProbe.Ask(system, group, node, cancellationToken);

    // A witness applies nothing.
    private static long Reached(GroupStatus status) =>
        status.Members.Any(member => member.Name == status.Node && member.Kind == "witness") ? status.CommitIndex : status.AppliedIndex;
}
