using System.ComponentModel;
using Akka.Actor;

namespace Akka.Smr.StateMachines;

/// <content>
/// Disables the actor features that would make replicas diverge. Overridable members are sealed, and callable members throw.
/// </content>
public abstract partial class StateMachineBase
{
    private const string NoSender =
        "A command comes from the log, on every replica and again on replay, and has no sender: return the reply from the handler.";
    private const string NoSelf =
        "A state machine cannot send messages to itself, because each replica would receive them at a different time. "
        + "Do all the work in this command, or schedule another command with Timers.";
    private const string NoContext =
        "A state machine has no context: no children, scheduler or other actors, because each replica would use its own. "
        + "Use Timers for delayed commands and Effects for side effects.";
    private const string NoBecome =
        "A state machine has one behaviour, declared in its constructor. Keep the current mode in the state, and check it in the handler.";
    private const string NoTimeout = "A state machine has no receive timeout. Schedule a command with Timers instead.";

    /// <summary>Throws: return the reply from the handler.</summary>
    [Obsolete(NoSender)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new IActorRef Sender => throw new InvalidOperationException(NoSender);

    /// <summary>Throws: do all the work in one command, or start a timer.</summary>
    [Obsolete(NoSelf)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new IActorRef Self => throw new InvalidOperationException(NoSelf);

    /// <summary>Throws: a state machine has no children, timers, scheduler or other actors.</summary>
    [Obsolete(NoContext)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected static new IActorContext Context => throw new InvalidOperationException(NoContext);

    /// <summary>Throws: keep the current mode in the state and check it in the handler.</summary>
    [Obsolete(NoBecome)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void Become(Receive receive) => throw new InvalidOperationException(NoBecome);

    /// <inheritdoc cref="Become" />
    [Obsolete(NoBecome)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void BecomeStacked(Receive receive) => throw new InvalidOperationException(NoBecome);

    /// <inheritdoc cref="Become" />
    [Obsolete(NoBecome)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void UnbecomeStacked() => throw new InvalidOperationException(NoBecome);

    /// <summary>Throws: use <see cref="Timers"/> to run a command later.</summary>
    [Obsolete(NoTimeout)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void SetReceiveTimeout(TimeSpan? timeout) => throw new InvalidOperationException(NoTimeout);

    /// <summary>Sealed.</summary>
    public sealed override void AroundPreStart()
    {
        Definition.Close();
        base.AroundPreStart();
    }

    /// <summary>Sealed.</summary>
    public sealed override void AroundPostStop()
    {
        _host?.StopPipeline();
        base.AroundPostStop();
    }

    /// <summary>Sealed.</summary>
    public sealed override void AroundPreRestart(Exception cause, object message) => base.AroundPreRestart(cause, message);

    /// <summary>Sealed: a restarted instance has lost the applied state, so its replica must recover again.</summary>
    public sealed override void AroundPostRestart(Exception cause, object message)
    {
        Definition.Close();
        _actor.Parent.Tell(new MachineFailed(default, cause), _actor.Self);
    }

    /// <summary>Sealed: messages come through the log.</summary>
    protected sealed override bool AroundReceive(Receive receive, object message)
    {
        using (_culture.Enter())
            return base.AroundReceive(receive, message);
    }

    /// <summary>Sealed: initialize the state in the constructor.</summary>
    protected sealed override void PreStart()
    {
    }

    /// <summary>Sealed: a state machine holds nothing that would have to be released.</summary>
    protected sealed override void PostStop()
    {
    }

    /// <summary>Sealed.</summary>
    protected sealed override void PreRestart(Exception reason, object message)
    {
    }

    /// <summary>Sealed.</summary>
    protected sealed override void PostRestart(Exception reason)
    {
    }

    /// <summary>Sealed: a state machine has no children.</summary>
    protected sealed override SupervisorStrategy SupervisorStrategy() => base.SupervisorStrategy();

    /// <summary>Rejects Akka.NET's actor interfaces (timers, stashes, mailboxes), which would reorder messages or bypass the log.</summary>
    private static void RejectAkkaInterfaces(Type machine)
    {
        var akka = typeof(ActorBase).Assembly;
        foreach (var implemented in machine.GetInterfaces().Except(typeof(ActorBase).GetInterfaces()))
        {
            if (implemented.Assembly == akka)
                throw new InvalidOperationException(
                    $"A state machine cannot implement {implemented.Name}, because it receives only commands from the log. "
                    + $"Use Timers to run a command later.");
        }
    }
}
