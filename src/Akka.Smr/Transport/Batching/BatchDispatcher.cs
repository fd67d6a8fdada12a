using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Transport.Batching;

/// <summary>Delivers a message from a batch to its recipient, as if the sender had sent it directly.</summary>
internal sealed class BatchDispatcher(ExtendedActorSystem system)
{
    // The cache is bounded because every restart of a node creates new senders.
    private const int MaxCachedRefs = 16_384;

    private readonly Dictionary<(Address Node, ActorEndpoint From, ActorEndpoint To), (IActorRef From, IActorRef To)> _known = [];

    public void Dispatch(in BatchedMessage item, object message, IActorRef remoteBatcher)
    {
        var key = (remoteBatcher.Path.Address, item.From, item.To);
        if (!_known.TryGetValue(key, out var pair))
        {
            pair = (system.Provider.ResolveActorRef(
                (remoteBatcher.Path.Parent / item.From.Name).WithUid(item.From.Uid)), system.SystemGuardian.GetChild([item.To.Name]));

            // A missing recipient is not cached, because it may start later. An existing one lives as long as the actor system.
            if (!GroupPaths.IsPluginActor(pair.To.Path) || (item.To.Uid != 0 && item.To.Uid != pair.To.Path.Uid))
            {
                system.DeadLetters.Tell(new DeadLetter(message, pair.From, system.DeadLetters), pair.From);
                return;
            }

            if (_known.Count >= MaxCachedRefs)
                _known.Clear();
            _known[key] = pair;
        }

        pair.To.Tell(message, pair.From);
    }
}
