using System.Collections.Immutable;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Replicas.Effects;

/// <summary>The handlers and the actor that execute a group's effects. They travel through the public API inside Props.</summary>
[ExtensionApi]
internal sealed record EffectWorkers : INoSerializationVerificationNeeded
{
    public static EffectWorkers None { get; } = new();

    public ImmutableList<EffectRoute> Routes { get; private init; } = [];

    /// <summary>Creates the user's actor, which gets the effects without a route; null for none.</summary>
    public Props? Actor { get; init; }

    /// <summary>
    /// Returns the entity within which a serialized effect is ordered; null if it is not ordered. It must not need the message's type,
    /// because an effect that this node cannot read must still hold back its successors.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, string?>? OrderOf { get; init; }

    /// <summary>Like <see cref="OrderOf"/>, for a call of <c>Effects.Execute</c>. It returns null for any other effect.</summary>
    public Func<ReadOnlyMemory<byte>, CallPair?> CallOf { get; init; } = static effect => CallPair.Of("", effect);

    /// <summary>Returns the result that ends a serialized effect without a command. It must not need the message's type.</summary>
    public Func<ReadOnlyMemory<byte>, object> CompletionOf { get; init; } = static _ => EffectCompleted.Instance;

    private Deploy Deploy { get; init; } = Deploy.Local;

    /// <summary>Returns the workers inside the result of <see cref="ToProps"/>. Any other Props are those of the user's actor.</summary>
    public static EffectWorkers Of(Props? effects) => effects?.Type == typeof(HandlerAttempt)
        ? (EffectWorkers)effects.Arguments[0] with { Deploy = effects.Deploy }
        : new EffectWorkers { Actor = effects };

    public EffectWorkers With(EffectRoute route) => Routes.Exists(other => other.EffectType == route.EffectType)
        ? throw new ArgumentException($"The effect {route.EffectType} has two handlers. Remove one, or start two types of effects.")
        : this with { Routes = Routes.Add(route) };

    /// <summary>
    /// Returns the route of a type, or else of its nearest base type, or else of its union; null for none. Of unrelated types, the first
    /// wins. The actor precedes a union, as a handler of <see cref="object"/> does.
    /// </summary>
    public EffectRoute? Find(Type effect)
    {
        EffectRoute? nearest = null;
        foreach (var route in Routes)
        {
            if (route.EffectType.IsAssignableFrom(effect) && nearest?.EffectType.IsAssignableFrom(route.EffectType) != false)
                nearest = route;
        }

        return nearest ?? (Actor is null ? Routes.Find(route => UnionType.IsCaseOf(route.EffectType, effect)) : null);
    }

    /// <summary>Returns the type by which a message is routed: its own, unless only the value of a union has a route.</summary>
    public Type RoutedTypeOf(object effect) => Actor is null && UnionType.Of(effect.GetType()) is not null
        ? UnionType.FormsOf(effect).Select(static form => form.GetType()).FirstOrDefault(type => Find(type) is not null, effect.GetType())
        : effect.GetType();

    /// <summary>Returns the Props that carry these workers through the public API.</summary>
    public Props ToProps() => Props.Create<HandlerAttempt>(this).WithDeploy(Deploy);

    /// <summary>Returns the Props of the attempts with a route, or without one; null if nothing executes those.</summary>
    public Props? AttemptWith(EffectRoute? route, string dispatcher)
    {
        var attempt = route is not null ? Props.Create<HandlerAttempt>(this) : Actor is null ? null : Props.Create<ActorAttempt>(Actor);
        return attempt?.OnDispatcher(dispatcher);
    }

    /// <summary>Returns the dispatcher that runs the routes' handlers.</summary>
    public MessageDispatcher DispatcherIn(ActorSystem system) =>
        Deploy.Dispatcher is { Length: > 0 } name ? system.Dispatchers.Lookup(name) : system.Dispatchers.DefaultGlobalDispatcher;
}

/// <summary>The handler of a type of effect, with the rules for its attempts.</summary>
/// <param name="EffectType">The type of the effect's message, or a base type.</param>
/// <param name="Handle">Makes one attempt, as <see cref="IEffectHandler{TEffect}.Handle"/> does.</param>
[ExtensionApi]
internal sealed record EffectRoute(Type EffectType, Func<EffectCall, CancellationToken, Task<object?>> Handle)
{
    public EffectLimits Limits { get; init; } = new();

    /// <summary>False to continue the attempts even if the state machine handles <see cref="EffectGivenUp"/>.</summary>
    public bool GivesUp { get; init; } = true;

    /// <summary>Names the system that a message calls, so that each has a queue of its own; null for one queue.</summary>
    public Func<object, string>? PartnerOf { get; init; }
}
