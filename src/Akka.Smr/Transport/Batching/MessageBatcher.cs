using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Transport.Batching;

/// <summary>
/// How replicas and proxies send what is frequent: through the <see cref="MessageBatchActor"/> once the node has several groups, and straight until
/// then. One for each actor system; any thread may call.
/// </summary>
internal sealed class MessageBatcher : IExtension
{
    private volatile IActorRef? _actor;

    public static MessageBatcher Of(ActorSystem system) => system.WithExtension<MessageBatcher, Provider>();

    /// <summary>From now on, and for good: what goes straight could overtake what the actor still holds.</summary>
    public void Open(IActorRef actor) => _actor = actor;

    /// <summary>As <see cref="ICanTell.Tell"/>. Order is kept among all that one sender tells one receiver this way.</summary>
    public void Tell(IActorRef to, object message, IActorRef sender)
    {
        if (_actor is { } actor && to is IActorRefScope { IsLocal: false } && GroupPaths.IsOfPlugin(to.Path) && GroupPaths.IsOfPlugin(sender.Path))
            actor.Tell(new SendLetter(to, message), sender);
        else
            to.Tell(message, sender);
    }

    private sealed class Provider : ExtensionIdProvider<MessageBatcher>
    {
        public override MessageBatcher CreateExtension(ExtendedActorSystem system) => new();
    }
}
