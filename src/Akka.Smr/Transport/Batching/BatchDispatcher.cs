using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Transport.Batching;

/// <summary>Delivers a message from a batch to its recipient, as if the sender had sent it directly.</summary>
internal sealed class BatchDispatcher(ExtendedActorSystem system)
{
    // The cache is bounded because every restart of a node creates new senders.
    private const int MaxRemembered = 16_384;

    private readonly Dictionary<(Address Node, ActorEndpoint From, ActorEndpoint To), (IActorRef From, IActorRef To)> _known = [];

    public void Hand(in BatchedMessage letter, object message, IActorRef post)
    {
        var key = (post.Path.Address, letter.From, letter.To);
        if (!_known.TryGetValue(key, out var pair))
        {
            pair = (system.Provider.ResolveActorRef((post.Path.Parent / letter.From.Name).WithUid(letter.From.Uid)), system.SystemGuardian.GetChild([letter.To.Name]));

            // A missing recipient is not cached, because it may start later. An existing one lives as long as the actor system.
            if (!GroupPaths.IsOfPlugin(pair.To.Path) || (letter.To.Uid != 0 && letter.To.Uid != pair.To.Path.Uid))
            {
                system.DeadLetters.Tell(new DeadLetter(message, pair.From, system.DeadLetters), pair.From);
                return;
            }

            if (_known.Count >= MaxRemembered)
                _known.Clear();
            _known[key] = pair;
        }

        pair.To.Tell(message, pair.From);
    }
}
