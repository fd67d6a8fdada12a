using Akka.Smr.Extensibility;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit.Regions;

/// <summary>
/// Runs after a script with regions: ends all faults, waits until the cluster is at rest, and then checks replicas, events and rules.
/// </summary>
internal sealed class RegionVerification(RegionParts parts)
{
    private const string AfterFaults = "after all faults have ended";

    /// <summary>Throws for the first violated guarantee.</summary>
    public void Verify()
    {
        parts.Nemesis.Stop();
        parts.StopClients();
        parts.Operator.Heal();
        parts.Poll($"the deployment does not complete {AfterFaults}", () => parts.Deployer.IsBusy ? "A node is not ready." : null);
        if (parts.Deployer is { IsFaultExpected: true, Fault: { } fault })
            throw new SimulationException($"the script has ended without calling RollBack after a failed deployment: {fault}");
        AwaitReplicas();
        parts.Poll($"a call is not answered {AfterFaults}", () => parts.Clients.OldestOpen);
        parts.Poll(
            $"an operation does not end {AfterFaults}",
            () => parts.Applications.Running.FirstOrDefault() is { } running ? $"{running}. {RegionParts.AwaitAdvice}" : null);
        parts.Poll($"a lost disk is not replaced {AfterFaults}", () => parts.Operator.Lost);
        foreach (var region in parts.Releases.Regions)
        {
            parts.SettledGroupsOf(region);
            AwaitSubscribers(region);
        }

        CheckStatuses(AwaitReplicas());
        foreach (var region in parts.Releases.Regions)
        {
            foreach (var group in parts.SettledGroupsOf(region))
                CheckDigests(group);
            CheckCalls(region);
        }

        parts.Invariants.CheckAtEnd();
    }

    private static void CheckStatuses(List<GroupStatus> statuses)
    {
        if (statuses.Find(static status => status.SerializationLoss is not null) is { } lossy)
            throw new SimulationException($"data is lost in serialization: {lossy.SerializationLoss}");
        if (statuses.Find(static status => status.UpgradeWarning is not null) is { } outdated)
            throw new SimulationException($"{outdated.Group} cannot switch to the new version: {outdated.UpgradeWarning}");
    }

    private static async Task<SmrResult<T>> Attempt<T>(Task<T> read)
    {
        try
        {
            return new SmrResult<T> { Value = await read.ConfigureAwait(false) };
        }
        catch (SmrRejectedException rejected)
        {
            return new SmrResult<T> { Outcome = SmrOutcome.Rejected, Rejection = rejected.Reason, Detail = rejected.Message };
        }
    }

    /// <summary>Runs until every replica is healthy and has caught up, and returns their statuses.</summary>
    private List<GroupStatus> AwaitReplicas()
    {
        var probes = parts.World.Nodes.Select(node => new ReadinessProbe(node, parts.Operator)).ToList();
        parts.Poll($"the replicas do not converge {AfterFaults}", () =>
        {
            probes.ForEach(static probe => probe.Poll());
            if (probes.Find(static probe => probe.Fault is not null) is { } stopped)
                throw new SimulationException(stopped.Fault!);
            return probes.TrueForAll(static probe => probe.IsReady) ? null : string.Concat(
                from status in probes.Where(static probe => !probe.IsReady).SelectMany(static probe => probe.Statuses)
                select $"\n  {status.Group} on {status.Node}: {status.Role}, applied {status.AppliedIndex} of {status.LastLogIndex}. "
                    + status.Fault);
        });
        return [.. probes.SelectMany(static probe => probe.Statuses)];
    }

    private void AwaitSubscribers(TestedRegion region) => parts.Poll($"a subscriber does not catch up {AfterFaults}", () =>
    {
        var node = parts.World.Nodes[0];
        var lagging = region.FindLaggingSubscriber(Smr.Get(node.System));
        return lagging.IsCompleted || parts.TryAwait(node, lagging, NodeParts.DefaultTimeout)
            ? lagging.GetAwaiter().GetResult()
            : $"{node.Name} does not answer.";
    });

    private void CheckDigests(TestedGroup group) => parts.Poll($"the replicas of {group.Name} cannot be compared", () =>
    {
        var nodes = group.Members.Select(member => parts.World[member]).ToList();
        if (nodes.Find(node => NodeOperator.ReplicaOn(node, group.Name) is null) is { } lacking)
            return $"{lacking.Name} has no replica.";
        var read = Attempt(Task.WhenAll(nodes.Select(node => Smr.Get(node.System).Client(group.Name).Digest())));
        if (!parts.TryRunUntil(() => read.IsCompleted, NodeParts.DefaultTimeout) || read.Result is not { IsDone: true, Value: { } digests })
            return "A replica does not answer.";
        if (!Digests.Agree(digests))
            throw parts.DivergenceError();
        return Digests.AreComparable(digests) ? null : "No two of them are at one index.";
    });

    private void CheckCalls(TestedRegion region)
    {
        var calls = parts.Clients.CallsTo(region.Name);
        var contradiction = parts.Insist(
            $"the events of \"{region.Name}\" cannot be read", smr => Attempt(region.FindContradiction(smr, calls)));
        if (contradiction is not null)
            throw new SimulationException($"the events of \"{region.Name}\" contradict the replies. {contradiction}");
    }
}
