using Akka.Actor;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Collects the handlers of the effects of a replicated actor or a region. Pass <see cref="ToProps"/> wherever the Props of an effect actor
/// are expected, also in a simulation. With Akka.Hosting, call the options' <c>WithEffect</c> instead.
/// </summary>
/// <remarks>
/// An effect goes to the handler of its own type, or else to that of its nearest base type, or else to the actor. Without an actor, it goes
/// to the handler of a union that has it as a case, and a union goes to the handler of its value.
/// </remarks>
public sealed class EffectHandlers
{
    private EffectWorkers _workers = EffectWorkers.None;

    /// <summary>Adds the handler of a type. This one instance gets all attempts, also concurrently.</summary>
    /// <typeparam name="TEffect">The type of the effects.</typeparam>
    /// <param name="handler">The handler.</param>
    /// <param name="limits">Sets the limits of this type; null for those in the settings.</param>
    /// <returns>This collection.</returns>
    /// <exception cref="ArgumentException">The type has a handler already.</exception>
    public EffectHandlers Add<TEffect>(IEffectHandler<TEffect> handler, Action<EffectLimits>? limits = null)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Add<TEffect>(handler.Handle, limits);
    }

    /// <summary>Adds a function as the handler of a type.</summary>
    /// <typeparam name="TEffect">The type of the effects.</typeparam>
    /// <param name="handle">Makes one attempt, as <see cref="IEffectHandler{TEffect}.Handle"/> does.</param>
    /// <param name="limits">Sets the limits of this type; null for those in the settings.</param>
    /// <returns>This collection.</returns>
    /// <exception cref="ArgumentException">The type has a handler already.</exception>
    public EffectHandlers Add<TEffect>(
        Func<TEffect, EffectCall, CancellationToken, Task<object?>> handle, Action<EffectLimits>? limits = null)
    {
        ArgumentNullException.ThrowIfNull(handle);
        var route = new EffectRoute(
            typeof(TEffect), (call, cancellationToken) => handle(UnionType.Cast<TEffect>(call.Message), call, cancellationToken));
        limits?.Invoke(route.Limits);
        _workers = _workers.With(route);
        return this;
    }

    /// <summary>Sets the actor that gets the effects without a handler. Each attempt has its own instance.</summary>
    /// <param name="actor">Creates an ordinary actor, which receives an <see cref="EffectCall"/> and replies with a command.</param>
    /// <returns>This collection.</returns>
    public EffectHandlers WithActor(Props actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        var other = EffectWorkers.Of(actor);
        _workers = other.Routes.Aggregate(_workers with { Actor = other.Actor }, static (all, route) => all.With(route));
        return this;
    }

    /// <summary>Returns the Props that execute effects with the handlers added so far.</summary>
    /// <returns>The Props.</returns>
    public Props ToProps() => _workers.ToProps();
}
