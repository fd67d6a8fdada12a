using System.Collections.Immutable;
using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// One subscription to the event stream for the actors of all groups. The stream compares each new subscriber with all earlier ones, so
/// subscribing each group would take quadratic time. Events are forwarded on the publisher's thread. Thread-safe.
/// </summary>
/// <typeparam name="TEvent">The type of the events.</typeparam>
internal sealed class SharedSubscription<TEvent>(IActorRefProvider provider) : MinimalActorRef, IExtension
{
    private ImmutableArray<IActorRef> _subscribers = [];

    public override ActorPath Path { get; } = provider.RootPath / $"smr-{typeof(TEvent).Name}";

    public override IActorRefProvider Provider => provider;

    /// <summary>Subscribes an actor. It must call <see cref="Remove"/> when it stops or restarts.</summary>
    public static void Add(IActorContext actor) =>
        ImmutableInterlocked.Update(ref Of(actor)._subscribers, static (all, self) => all.Add(self), actor.Self);

    public static void Remove(IActorContext actor) => ImmutableInterlocked.Update(
        ref Of(actor)._subscribers, static (all, self) => all.Remove(self, ReferenceEqualityComparer.Instance), actor.Self);

    protected override void TellInternal(object message, IActorRef sender)
    {
        foreach (var subscriber in _subscribers)
            subscriber.Tell(message, sender);
    }

    private static SharedSubscription<TEvent> Of(IActorContext actor) =>
        PerSystem.Get(actor.System, Create);

    private static SharedSubscription<TEvent> Create(ExtendedActorSystem system)
    {
        var subscription = new SharedSubscription<TEvent>(system.Provider);
        system.EventStream.Subscribe(subscription, typeof(TEvent));
        return subscription;
    }
}
