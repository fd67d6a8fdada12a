using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Requests side effects for an aggregate, such as charging a card, sending mail or messaging another actor. A handler only describes the
/// effect. The leader alone executes it, after the command is committed.
/// </summary>
public sealed class AggregateEffects
{
    private readonly AggregateContext _context;

    internal AggregateEffects(AggregateContext context) => _context = context;

    /// <summary>
    /// Runs an effect. The leader passes it to its <see cref="IEffectHandler{TEffect}"/>, or as an <see cref="EffectCall"/> to the region's
    /// effect actor. A reply becomes a command of this aggregate. Effects run concurrently, in any order.
    /// </summary>
    /// <remarks>
    /// Execution is at least once: the effect is retried after a failure or a leader change, with the same <see cref="EffectCall.Key"/>,
    /// until a reply is in the log. The reply is applied once. After <c>effects.max-attempts</c> the aggregate receives
    /// <see cref="EffectGivenUp"/> instead. If its handler neither changes anything nor refuses, the effect is set aside for an operator.
    /// Without a handler, the attempts continue. See <see cref="Decision{TState}.End"/> for an aggregate that ends in the meantime.
    /// </remarks>
    /// <param name="message">Describes the effect. It is stored until the reply arrives.</param>
    public void Run(object message) => _context.StartEffect(message);

    /// <summary>Like <see cref="Run"/>, but the effect starts only when this aggregate's earlier ordered effects have ended.</summary>
    /// <remarks>
    /// It is never set aside: it is retried until it succeeds, or until the handler of <see cref="EffectGivenUp"/> changes something or
    /// refuses. A former leader's attempt may still arrive after its successor. It has a key that the external system has seen.
    /// </remarks>
    /// <param name="message">Describes the effect.</param>
    public void RunInOrder(object message) => _context.StartEffect(message, isOrdered: true);

    /// <summary>
    /// Sends a command to an aggregate once this command is committed. Its reply or refusal arrives as the command
    /// <see cref="CommandAnswered"/>, which needs a handler.
    /// </summary>
    /// <remarks>
    /// The command takes effect once, because all attempts have the same idempotency key. It is never given up: after an exception or a
    /// rejection, the attempts continue. Calls to one aggregate keep their order, so one that fails holds back the later ones.
    /// Each has the metadata of this command. It continues if this aggregate ends or is erased, and its refusal is then set aside.
    /// </remarks>
    /// <param name="region">The aggregate's region, which each of the caller's nodes must start, at least as a proxy.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="command">A command of that aggregate, without an envelope.</param>
    public void Execute(string region, string id, object command) => _context.StartCall(region, id, command);

    /// <summary>
    /// Sends a message to an actor without expecting a reply. The message may be lost if the leader fails at that moment, and may arrive
    /// twice.
    /// </summary>
    /// <param name="target">The actor.</param>
    /// <param name="message">The message. It must not be mutated afterwards.</param>
    public void Tell(IActorRef target, object message)
    {
        ArgumentNullException.ThrowIfNull(target);
        _context.Tell(new PendingTell(target, null, message));
    }

    /// <inheritdoc cref="Tell(IActorRef, object)" path="/*[not(self::param)]" />
    /// <param name="path">The actor's path, either local to the leader, such as <c>/user/mailer</c>, or with an address.</param>
    /// <param name="message">The message. It must not be mutated afterwards.</param>
    public void Tell(string path, object message)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        _context.Tell(new PendingTell(null, path, message));
    }
}
