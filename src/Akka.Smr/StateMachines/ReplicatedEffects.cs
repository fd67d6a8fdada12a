using Akka.Actor;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>
/// What a replicated actor has done outside of the group: cards charged, mails sent, other actors told. A handler only says what; it is done once
/// the command is committed, by the member that leads, and never by all of them.
/// </summary>
public sealed class ReplicatedEffects
{
    private readonly MachineDefinition _machine;

    internal ReplicatedEffects(MachineDefinition machine) => _machine = machine;

    /// <summary>
    /// Has something done that needs an answer. The member that leads gives it, as an <see cref="EffectCall"/>, to an ordinary actor of the
    /// user's, which was named when the group was started; what that answers is a command of this state machine.
    /// </summary>
    /// <remarks>
    /// It is done at least once: again after a failure, and by the next leader after a fail-over, until an answer is in the log, always under the
    /// same <see cref="EffectCall.Key"/>. The answer is applied once. After <c>effects.max-attempts</c> the state machine is given
    /// <see cref="EffectGivenUp"/> instead, which it must declare.
    /// </remarks>
    /// <param name="message">What is to be done. It becomes part of the state until it is answered.</param>
    public void Run(object message) => _machine.Agenda.Call(message);

    /// <summary>
    /// Tells an actor something, without an answer. It may be lost, when the leader fails at that moment, and come twice: what must arrive uses
    /// <see cref="Run"/>.
    /// </summary>
    /// <param name="target">The actor.</param>
    /// <param name="message">What it is told; never changed afterwards.</param>
    public void Tell(IActorRef target, object message)
    {
        ArgumentNullException.ThrowIfNull(target);
        _machine.Agenda.Tell(new PendingTell(target, null, message));
    }

    /// <inheritdoc cref="Tell(IActorRef, object)" />
    /// <param name="path">The actor's path, such as <c>/user/mailer</c> on the node that leads, or with an address.</param>
    /// <param name="message">What it is told; never changed afterwards.</param>
    public void Tell(string path, object message)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        _machine.Agenda.Tell(new PendingTell(null, path, message));
    }
}
