namespace Akka.Smr.StateMachines;

/// <summary>Executes the effects of one type, on the leader. It is an ordinary class, which may do I/O.</summary>
/// <typeparam name="TEffect">The type of the message that was passed to <c>Effects.Run</c>, or a base type of it.</typeparam>
public interface IEffectHandler<in TEffect>
{
    /// <summary>Makes one attempt. If it throws, the effect is retried with the same <see cref="EffectCall.Key"/>.</summary>
    /// <param name="effect">The effect's message.</param>
    /// <param name="call">The idempotency key, the number of the attempt and the metadata.</param>
    /// <param name="cancellationToken">
    /// Cancelled when the result is no longer awaited: the attempt has timed out, leadership is lost, or the effect has moved or ended.
    /// </param>
    /// <returns>A command for the state machine or aggregate that has started the effect; null if no command follows.</returns>
    Task<object?> Handle(TEffect effect, EffectCall call, CancellationToken cancellationToken);
}
