using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Serialization;

namespace Akka.Smr.Protocol.Compressing;

/// <summary>
/// Sends large messages in compressed form where that pays. It compresses on the caller's thread, so messages keep their order and
/// Akka.Remote's writer is not delayed. There is one instance per actor system. Thread-safe.
/// <para>Only a node that runs the actor <see cref="GroupPaths.Compression"/> can decompress. A peer is probed with Akka.NET's
/// <see cref="Identify"/>, which every version answers. It is probed again after a disconnect, because an older version may have replaced
/// it. Until it has replied, messages are sent uncompressed.</para>
/// </summary>
internal sealed class MessageCompressor(ExtendedActorSystem system) : IExtension
{
    private const int MaxLinks = 4096;

    private readonly SmrSerializer _serializer = new(system);
    private readonly ConcurrentDictionary<Address, CompressionLink> _links = new();
    private ImmutableHashSet<Address> _distant = [];
    private volatile Setup? _setup;
    private long _lastLinkId;

    public static MessageCompressor Of(ActorSystem system) => PerSystem.Get(system, static system => new MessageCompressor(system));

    /// <summary>Applies the node's settings. Until then nothing is compressed.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="negotiator">The actor that receives the replies to probes.</param>
    /// <param name="observer">Receives the outcomes.</param>
    public void Start(SmrSettings settings, IActorRef negotiator, ICompressionObserver observer)
    {
        if (settings.Compression != CompressionPolicy.Off)
            _setup = new Setup(settings.Compression == CompressionPolicy.On, settings.CompressionMinBytes, negotiator, observer);
    }

    /// <summary>Treats a node as <see cref="CompressionPolicy.On"/> treats all nodes, for as long as this actor system runs.</summary>
    public void MarkDistant(Address node) => ImmutableInterlocked.Update(ref _distant, static (set, added) => set.Add(added), node);

    /// <summary>Returns true if entries for this actor are compressed. Lets a sender avoid computing their size.</summary>
    public bool IsDistant(IActorRef to) => _setup is { } setup && IsDistant(setup, to);

    /// <summary>Sends like <see cref="ICanTell.Tell"/>. The recipient gets the original message.</summary>
    /// <param name="to">The recipient.</param>
    /// <param name="message">A message of <see cref="SmrSerializer"/>.</param>
    /// <param name="sender">The sender.</param>
    /// <param name="traffic">The kind of message.</param>
    /// <param name="bytes">The approximate size of the message.</param>
    public void Tell(IActorRef to, object message, IActorRef? sender, Traffic traffic, int bytes)
    {
        if (_setup is { } setup && bytes >= setup.MinBytes && to is IActorRefScope { IsLocal: false })
            message = CompressIfSupported(setup, to, message, traffic, bytes);
        to.Tell(message, sender);
    }

    /// <summary>Sends to a standby. Every version that has standbys can decompress, so the recipient's node is not probed.</summary>
    public void TellCompressed(IActorRef to, object message, IActorRef? sender)
    {
        if (_setup is { } setup && to is IActorRefScope { IsLocal: false } && Serialize(message) is { } plain
            && plain.Length >= setup.MinBytes)
        {
            var link = LinkTo(to.Path.Address);
            if (link.TryStartAttempt(Traffic.Standby))
                message = Compress(setup, link, message, plain, Traffic.Standby, Compression.Dense);
            else
                setup.Observer.OnIncompressible(Traffic.Standby, plain.Length);
        }

        to.Tell(message, sender);
    }

    /// <summary>Handles a node's reply to a probe.</summary>
    public void Confirm(Address node, long probeId)
    {
        if (_links.TryGetValue(node, out var link) && link.Id == probeId)
            link.Confirm();
    }

    /// <summary>Handles the end of a connection to a node.</summary>
    public void Forget(Address node) => _links.TryRemove(node, out _);

    private bool IsDistant(Setup setup, IActorRef to) =>
        setup.AreAllDistant || (Volatile.Read(ref _distant) is { IsEmpty: false } distant && distant.Contains(to.Path.Address));

    private object CompressIfSupported(Setup setup, IActorRef to, object message, Traffic traffic, int bytes)
    {
        var isDistant = IsDistant(setup, to);
        if (!isDistant && traffic is Traffic.Entries or Traffic.Events)
            return message;

        var link = LinkTo(to.Path.Address);
        if (!link.IsSupported)
        {
            if (link.TryStartProbe(system.Scheduler.MonotonicClock))
                system.ActorSelection(GroupPaths.CompressionAt(to.Path.Address)).Tell(new Identify(link.Id), setup.Negotiator);
            setup.Observer.OnUnsupported(traffic, bytes);
            return message;
        }

        if (link.TryStartAttempt(traffic) && Serialize(message) is { } plain)
            return Compress(setup, link, message, plain, traffic, isDistant ? Compression.Dense : Compression.Fast);
        setup.Observer.OnIncompressible(traffic, bytes);
        return message;
    }

    private object Compress(Setup setup, CompressionLink link, object message, byte[] plain, Traffic traffic, int quality)
    {
        // The receiver would report this length as corrupt. Akka.Remote reports the real cause.
        if (plain.Length > _serializer.MaxPlainBytes)
            return message;

        var hasShrunk = Compression.TryCompress(plain, out var compressed, quality);
        link.EndAttempt(traffic, hasShrunk);
        if (!hasShrunk)
        {
            setup.Observer.OnIncompressible(traffic, plain.Length);
            return message;
        }

        setup.Observer.OnCompressed(traffic, plain.Length, compressed.Length);
        return new CompressedMessage(_serializer.Manifest(message), plain.Length, compressed);
    }

    private byte[]? Serialize(object message)
    {
        try
        {
            return _serializer.ToBinary(message);
        }
        catch (SerializationException)
        {
            // Akka.Remote fails in the same way and logs it. The sender must not stop.
            return null;
        }
    }

    private CompressionLink LinkTo(Address node)
    {
        if (_links.TryGetValue(node, out var link))
            return link;
        if (_links.Count >= MaxLinks)
            _links.Clear();
        return _links.GetOrAdd(node, new CompressionLink(Interlocked.Increment(ref _lastLinkId)));
    }

    private sealed record Setup(bool AreAllDistant, int MinBytes, IActorRef Negotiator, ICompressionObserver Observer);
}
