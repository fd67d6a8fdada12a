using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Side effects of a replicated actor outside its group, such as charging a card, sending mail or messaging another actor. A handler only
/// requests an effect. The leader alone executes it, after the command is committed.
/// </summary>
public sealed class ReplicatedEffects
{
    private readonly MachineDefinition _machine;

    internal ReplicatedEffects(MachineDefinition machine) => _machine = machine;

    /// <summary>
    /// Requests a side effect. The leader passes it to its <see cref="IEffectHandler{TEffect}"/>, or as an <see cref="EffectCall"/> to the
    /// group's effect actor. A reply is submitted as a command of this state machine. Effects run concurrently, in any order.
    /// </summary>
    /// <remarks>
    /// Execution is at least once: the effect is retried after a failure or a leader change, always with the same
    /// <see cref="EffectCall.Key"/>, until a reply is in the log. The reply is applied once. After <c>effects.max-attempts</c> attempts the
    /// state machine receives <see cref="EffectGivenUp"/> instead. Without a handler for that, the attempts continue, and the health is
    /// degraded meanwhile.
    /// </remarks>
    /// <param name="message">The description of the effect. It is part of the state until a reply is applied.</param>
    public void Run(object message) =>
        _machine.WorkOfHandler.StartEffect(message, needsGivenUpHandler: _machine.Runner?.Level.Has(Feature.KeptWork) == false);

    /// <summary>Like <see cref="Run"/>, but the effect starts only when this actor's earlier ordered effects have ended.</summary>
    /// <remarks>A former leader's attempt may still arrive after its successor. It has a key that the external system has seen.</remarks>
    /// <param name="message">The description of the effect.</param>
    public void RunInOrder(object message)
    {
        Require(Feature.OrderedEffects);
        _machine.WorkOfHandler.StartEffect(message, needsGivenUpHandler: false, isOrdered: true);
    }

    /// <summary>
    /// Sends a command to an aggregate once this command is committed. Its reply or refusal arrives as the command
    /// <see cref="CommandAnswered"/>, which needs a handler.
    /// </summary>
    /// <remarks>
    /// The command takes effect once, because all attempts have the same idempotency key. It is never given up: after an exception or a
    /// rejection, the attempts continue. Calls to one aggregate keep their order, so one that fails holds back the later ones.
    /// </remarks>
    /// <param name="region">The aggregate's region, which each of the caller's nodes must start, at least as a proxy.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="command">A command of that aggregate, without an envelope.</param>
    public void Execute(string region, string id, object command)
    {
        var call = AggregateCall.Create(region, id, command, _machine.ScheduledWork.IsCommand(typeof(CommandAnswered)));
        Require(Feature.AggregateCalls);
        Run(call);
    }

    /// <summary>
    /// Sends a message to an actor without expecting a reply. The message may be lost if the leader fails at that moment, and it may be
    /// delivered twice. Use <see cref="Run"/> for messages that must arrive.
    /// </summary>
    /// <param name="target">The recipient.</param>
    /// <param name="message">The message. It must not be modified afterwards.</param>
    public void Tell(IActorRef target, object message)
    {
        ArgumentNullException.ThrowIfNull(target);
        _machine.WorkOfHandler.Tell(new PendingTell(target, null, message));
    }

    /// <inheritdoc cref="Tell(IActorRef, object)" path="/*[not(self::param)]" />
    /// <param name="path">The recipient's path: either local to the leader's node, such as <c>/user/mailer</c>, or with an address.</param>
    /// <param name="message">The message. It must not be modified afterwards.</param>
    public void Tell(string path, object message)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        _machine.WorkOfHandler.Tell(new PendingTell(null, path, message));
    }

    private void Require(Feature feature)
    {
        if (_machine.Runner?.Level.Has(feature) == false)
            throw new InvalidOperationException($"{feature.Name} needs feature level {feature.Level}. Finish the upgrade first.");
    }
}
