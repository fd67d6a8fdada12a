using Akka.Actor;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Transport.ShortPaths;

namespace Akka.Smr.Transport.Batching;

/// <summary>
/// Sends the frequent messages of replicas and proxies, on the <see cref="ShortPath"/> if possible. Otherwise they go through the
/// <see cref="MessageBatchActor"/> once the node has several groups, and directly to Akka.Remote until then. There is one instance per
/// actor system. Thread-safe.
/// </summary>
internal sealed class MessageBatcher(MessageCompressor? compressor = null, ShortPath? shortPath = null) : IExtension
{
    private volatile IActorRef? _actor;

    public static MessageBatcher Of(ActorSystem system) => PerSystem.Get(system, Create);

    /// <summary>
    /// Enables batching permanently. If it were disabled again, direct messages could overtake those that the actor still holds.
    /// </summary>
    public void Enable(IActorRef actor) => _actor = actor;

    /// <summary>
    /// Sends like <see cref="ICanTell.Tell"/>. Order is preserved among the messages that one sender sends to one receiver through this
    /// method, except at the moment at which their connection takes up the short path.
    /// </summary>
    public void Tell(IActorRef to, object message, IActorRef sender)
    {
        var isRemote = to is IActorRefScope { IsLocal: false };
        var isBetweenPlugins = isRemote && GroupPaths.IsPluginActor(to.Path) && GroupPaths.IsPluginActor(sender.Path);
        var isDistant = isRemote && compressor?.IsDistant(to) == true;
        if (isBetweenPlugins && !isDistant && shortPath?.TryTell(to, message, sender) == true)
            return;
        if (isBetweenPlugins && _actor is { } actor)
            actor.Tell(new SendBatched(to, message), sender);
        else if (message is Raft.Messages.Envelope { Body: Raft.Messages.AppendEntries append } && isDistant)
            compressor!.Tell(to, message, sender, Traffic.Entries, CoreFields.SizeOf(append.Entries.Span));
        else
            to.Tell(message, sender);
    }

    private static MessageBatcher Create(ExtendedActorSystem system) =>
        new(MessageCompressor.Of(system), ShortPath.Of(system));
}
