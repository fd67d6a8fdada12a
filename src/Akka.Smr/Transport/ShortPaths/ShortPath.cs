using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Transport.ShortPaths;

/// <summary>
/// Sends the plugin's frequent messages on Akka.Remote's connections, but past its actors. The sender writes a frame on its own thread, and
/// the socket transport joins the writes of one round of its event loop. There is one instance per actor system. Thread-safe.
/// </summary>
internal sealed class ShortPath : IExtension
{
    // For each peer, the connections on which Akka.Remote has written. An entry ends with its connection. Akka.Remote sends its messages
    // on an inbound connection only if it has no outbound one, but it writes acknowledgements on both.
    private readonly ConcurrentDictionary<Address, ShortPathLink> _outbound = new();
    private readonly ConcurrentDictionary<Address, ShortPathLink> _inbound = new();

    public static ShortPath Of(ActorSystem system) => PerSystem.Get(system, static _ => new ShortPath());

    /// <summary>Sends a message between two plugin actors; see <see cref="GroupPaths.IsPluginActor"/>.</summary>
    /// <returns>False if the caller must pass the message to Akka.Remote instead.</returns>
    public bool TryTell(IActorRef to, object message, IActorRef sender) =>
        (_outbound.TryGetValue(to.Path.Address, out var link) || _inbound.TryGetValue(to.Path.Address, out link))
        && link.TryTell(to, message, sender);

    public void Add(ShortPathLink link) => LinksLike(link)[link.Peer] = link;

    public void Remove(ShortPathLink link) => LinksLike(link).TryRemove(KeyValuePair.Create(link.Peer, link));

    private ConcurrentDictionary<Address, ShortPathLink> LinksLike(ShortPathLink link) => link.IsOutbound ? _outbound : _inbound;
}
