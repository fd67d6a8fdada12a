using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;

namespace Akka.Smr.Replicas;

/// <summary>The routes of one incarnation, which may also depend on the sender and on the replica's role.</summary>
internal sealed class ComponentRoutes(IReplicaIncarnation incarnation) : MessageRoutes
{
    private readonly ReplicaContext _host = incarnation.Host;

    /// <summary>Registers a child's report. The sender is checked, because the children of an ended incarnation may still report.</summary>
    public void From<T>(IActorRef child, Action<T> handle)
        where T : class => On(handle, _ => _host.Sender.Equals(child));

    /// <summary>Registers the report of a child that is created on demand.</summary>
    public void From<T>(Func<IActorRef, bool> isChild, Action<T> handle)
        where T : class => On(handle, _ => isChild(_host.Sender));

    /// <summary>Registers an administrative request that only the leader serves. Any other replica redirects its sender.</summary>
    public void OnLeader<T>(Action<T> handle)
        where T : ILeaderRequest => On<T>(request =>
    {
        if (incarnation.Role == RoleKind.Leader)
            handle(request);
        else
            RedirectToLeader();
    });

    /// <summary>Redirects the sender to the leader, or reports that there is none.</summary>
    private void RedirectToLeader()
    {
        var leader = incarnation.Leader?.Leader;
        var why = leader is null
            ? "The group has no leader. Make sure that a majority of its members are running and can reach each other, then try again. "
                + RecoveryAdvice.Text
            : "This replica is not the leader.";
        _host.Sender.Tell(new AdministrationDone(false, false, why, leader) { IsRetryable = true }, _host.Me);
    }
}
