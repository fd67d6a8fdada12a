using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// The readiness check. It passes if this node can serve requests and another node may safely be stopped: there is a leader, and this
/// replica has applied everything that the leader had committed when it was queried. It cannot pass before a majority is up, so no member's
/// start may wait for another member's readiness.
/// </summary>
internal sealed class ReadinessCheck(string group) : IAkkaHealthCheck
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration For(string group) =>
        new($"akka.smr.{group}.ready", new ReadinessCheck(group), HealthStatus.Unhealthy, ["akka", "smr", "ready"]);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var problem = await FindProblem(context.ActorSystem, cancellationToken).ConfigureAwait(false);
        return problem is null
            ? HealthCheckResult.Healthy($"{group} has a leader, and this node is up to date.")
            : new HealthCheckResult(context.Registration.FailureStatus, problem);
    }

    private async Task<string?> FindProblem(ActorSystem system, CancellationToken cancellationToken)
    {
        if (system.WhenTerminated.IsCompleted || !system.TryGetExtension<Smr>(out var smr))
            return $"{group} has not started.";
        if (!smr.HasReplica(group))
            return await FindProblemAsProxy(smr, cancellationToken).ConfigureAwait(false);

        var status = await ReplicaStatusProbe.Ask(system, group, system.OwnAddress(), cancellationToken).ConfigureAwait(false);
        if (status is null)
            return $"The replica of {group} is busy.";
        if (status.Fault is { } fault)
            return $"{status.Node} is {status.Role}: {fault}";
        if (status.Leader is null)
            return $"{status.Node} is {status.Role}, and knows no leader of {group}: a majority of the members must be up.";
        return await FindLag(system, status, cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> FindProblemAsProxy(Smr smr, CancellationToken cancellationToken)
    {
        try
        {
            var status = await smr.Status(group).WaitAsync(MaxWait, cancellationToken).ConfigureAwait(false);
            return status.Leader is null ? $"{status.Node} knows no leader of {group}: a majority of the members must be up." : null;
        }
        catch (InvalidOperationException)
        {
            return $"{group} has not started.";
        }
        catch (Exception failed) when (failed is TimeoutException or SmrRejectedException)
        {
            return $"No member of {group} answers. This node is not a member; check akka.smr.groups.{group}.members.";
        }
    }

    private async Task<string?> FindLag(ActorSystem system, GroupStatus status, CancellationToken cancellationToken)
    {
        if (status.Members.FirstOrDefault(member => member.Name == status.Leader) is not { } leader)
            return $"{status.Node} does not know the address of {status.Leader}, the leader of {group}.";
        var leaderStatus = leader.Name == status.Node
            ? status
            : await ReplicaStatusProbe.Ask(system, group, Address.Parse(leader.Address), cancellationToken).ConfigureAwait(false);
        if (leaderStatus is null)
            return $"{leader.Name}, the leader of {group}, does not answer.";

        // Under load a follower always lags slightly, so it only has to reach the commit index that the leader reported.
        using var timer = new PeriodicTimer(Interval);
        for (var tries = MaxWait / Interval; ; tries--)
        {
            var reached = Reached(status);
            if (reached >= leaderStatus.CommitIndex)
                return null;
            if (tries <= 0)
                return $"{status.Node} is {leaderStatus.CommitIndex - reached} entries behind {leader.Name}, the leader of {group}.";
            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
            status = await ReplicaStatusProbe.Ask(system, group, system.OwnAddress(), cancellationToken).ConfigureAwait(false) ?? status;
        }
    }

    // A witness applies nothing.
    private static long Reached(GroupStatus status) =>
        status.Members.Any(member => member.Name == status.Node && member.Kind == "witness") ? status.CommitIndex : status.AppliedIndex;
}
