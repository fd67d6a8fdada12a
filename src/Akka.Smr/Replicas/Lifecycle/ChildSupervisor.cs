using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Storage;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>Watches a replica's children. An unexpected stop is a fault, and the next incarnation waits for the expected ones.</summary>
internal sealed class ChildSupervisor(ReplicaLifecycle replica)
{
    private readonly HashSet<IActorRef> _stopping = [];
    private Exception? _childFailure;

    public bool AreStopping => _stopping.Count > 0;

    private ReplicaContext Host => replica.Host;

    public void Register(MessageRoutes routes)
    {
        routes.On<Terminated>(ended => OnTerminated(ended.ActorRef));

        // A state machine writes nothing to storage itself, so the next incarnation need not wait for it.
        routes.On<HandlerStuck>(_ => StuckActors.Abandon(Host.Me, Host.Sender), when: _ => _stopping.Contains(Host.Sender));
    }

    /// <summary>A failed child is never restarted. Its replacement belongs to the next incarnation and has another name.</summary>
    public Directive OnFailed(Exception cause)
    {
        _childFailure = cause;
        return Directive.Stop;
    }

    public void StopAll()
    {
        foreach (var child in Host.Context.GetChildren())
        {
            _stopping.Add(Host.Context.Watch(child));
            Host.Context.Stop(child);
        }
    }

    private void OnTerminated(IActorRef child)
    {
        // A child that reported its failure before stopping has already ended the incarnation.
        if (_stopping.Remove(child))
            replica.StartIfDue();
        else if (replica.Phase is ReplicaPhase.Starting or ReplicaPhase.Running)
            OnUnexpectedStop(child);
    }

    private void OnUnexpectedStop(IActorRef child)
    {
        var (failure, name) = (_childFailure, child.Path.Name);
        var cause = failure?.GetBaseException().Message ?? "the cause is unknown";
        _childFailure = null;
        if (name.StartsWith(ChildNames.Machine, StringComparison.Ordinal))
        {
            replica.End(ReplicaFault.MachineFailed, $"The state machine's actor ended: {cause}.");
            return;
        }

        var actor = name.StartsWith(ChildNames.Feed, StringComparison.Ordinal) ? "The event feed's actor"
            : name.StartsWith(ChildNames.Tables, StringComparison.Ordinal) ? "The actor of the tables"
            : name.StartsWith(ChildNames.Store, StringComparison.Ordinal) ? "The snapshot store's actor"
            : "The journal's actor";
        var (fault, detail) = StoreFailures.FaultOf(failure, $"{actor} ended: {cause}.");
        replica.End(fault, detail);
    }
}
