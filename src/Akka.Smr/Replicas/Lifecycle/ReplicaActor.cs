using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Replicas.Incarnations;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>
/// The actor of one group member. It lives as long as its actor system, so refs to it stay valid. When its storage or state machine fails,
/// only the current <see cref="ReplicaIncarnation"/> ends, and the next one recovers from storage; see <see cref="ReplicaLifecycle"/>.
/// </summary>
internal sealed class ReplicaActor : UntypedActor
{
    private readonly ReplicaLifecycle _replica;

    // The messages that are handled in every phase.
    private readonly MessageRoutes _routes = new();

    public ReplicaActor(GroupSettings settings, Props stateMachine, IActorRef? effectExecutor)
    {
        _replica = new ReplicaLifecycle(new ReplicaContext(Context, settings, effectExecutor), stateMachine);
        _replica.Register(_routes);
        new NodeEvents(_replica).Register(_routes);
        new PhaseResponder(_replica).Register(_routes);
        Host.Replies.Held.Register(_routes);
    }

    private ReplicaContext Host => _replica.Host;

    /// <summary>Creates a group's replica on this node.</summary>
    /// <param name="settings">The completed and validated settings.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="effectExecutor">See <see cref="ReplicaContext.EffectExecutor"/>.</param>
    public static Props Props(GroupSettings settings, Props stateMachine, IActorRef? effectExecutor = null) =>
        Akka.Actor.Props.Create(() => new ReplicaActor(settings, stateMachine, effectExecutor));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_replica.Children.OnFailed);

    protected override void PreStart()
    {
        SharedSubscription<DisassociatedEvent>.Add(Context);
        SharedSubscription<ThisActorSystemQuarantinedEvent>.Add(Context);
        if (Host.IsFollowed)
            Context.System.EventStream.Subscribe(Self, typeof(SiteView));
        _replica.Start();
    }

    protected override void PostStop()
    {
        Host.ReportToSite(null);
        SharedSubscription<DisassociatedEvent>.Remove(Context);
        SharedSubscription<ThisActorSystemQuarantinedEvent>.Remove(Context);
        Context.System.EventStream.Unsubscribe(Self);
        Host.Timers.CancelAll();
        _replica.Incarnation?.Shutdown();
        Host.Replies.Held.Clear();
        Host.Metrics.Dispose();
    }

    protected override bool AroundReceive(Receive receive, object message) =>
        !Host.Timers.Admit(ref message) || !SlotGate.Admit(Host, ref message) || _replica.CopyCheck.TryHandle(message)
        || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        var phase = _replica.Phase;
        if (phase.Receive(message))
            return;
        if (message is IReplicaRequest request && phase.Stage is { } stage)
        {
            request.Refuse(RefusingReplica.WithoutCore(Host, stage));
            return;
        }

        // A known message may be meant for a past or future incarnation, or for another role. The sender retries if it needs a reply.
        if (_routes.TryHandle(message) || message is ILocalMessage or ISmrMessage or DisassociatedEvent)
            return;

        // The signal of a timer that an earlier phase has started.
        if (message is Enum && Sender.Equals(Self))
            return;
        Host.Metrics.Drop("unknown");
        Unhandled(message);
    }
}
