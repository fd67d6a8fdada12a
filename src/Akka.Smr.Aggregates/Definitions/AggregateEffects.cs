using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>
/// What an aggregate has done outside: cards charged, mails sent, other actors told. A handler only says what; it is done once the command is committed,
/// by the node that leads, and never by all of them.
/// </summary>
public sealed class AggregateEffects
{
    private readonly AggregateContext _turn;

    internal AggregateEffects(AggregateContext turn) => _turn = turn;

    /// <summary>
    /// Has something done that needs an answer. An ordinary actor of the user's, which was named when the aggregates were started, is given it as an
    /// <see cref="EffectCall"/>; what that answers is a command of this aggregate.
    /// </summary>
    /// <remarks>
    /// It is done at least once: again after a failure, and by the next leader after a fail-over, until an answer is in the log, always under the same
    /// <see cref="EffectCall.Key"/>. The answer is applied once. After <c>effects.max-attempts</c> the aggregate is given <see cref="EffectGivenUp"/> instead,
    /// which it must declare. An aggregate that has ended meanwhile hears no answer.
    /// </remarks>
    /// <param name="message">What is to be done. It is kept until it is answered.</param>
    public void Run(object message) => _turn.Call(message);

    /// <summary>Tells an actor something, without an answer. It may be lost, when the leader fails at that moment, and come twice.</summary>
    /// <param name="target">The actor.</param>
    /// <param name="message">What it is told; never changed afterwards.</param>
    public void Tell(IActorRef target, object message) => _turn.Effects.Tell(target, message);

    /// <inheritdoc cref="Tell(IActorRef, object)" />
    /// <param name="path">The actor's path, such as <c>/user/mailer</c> on the node that leads, or with an address.</param>
    /// <param name="message">What it is told; never changed afterwards.</param>
    public void Tell(string path, object message) => _turn.Effects.Tell(path, message);
}
