using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>From one of the plugin's actors to its node's post: to be told in its name to one on another node.</summary>
internal sealed record SendLetter(IActorRef To, object Message) : ILocalMessage;

/// <summary>One of the plugin's actors directly below "system".</summary>
/// <param name="Name">The last element of its path.</param>
/// <param name="Uid">Its incarnation; zero for whichever has the name. What answers a proxy must never reach that of its node's next start.</param>
internal readonly record struct ActorEndpoint(string Name, long Uid)
{
    public static ActorEndpoint Of(IActorRef actor) => new(actor.Path.Name, actor.Path.Uid);
}

/// <summary>A message as it would travel alone, and between whom.</summary>
internal readonly record struct BatchedMessage(ActorEndpoint To, ActorEndpoint From, string Manifest, byte[] Message);

/// <summary>From post to post: letters of any groups, in the order in which they were sent.</summary>
internal sealed record MessageBatch(IReadOnlyList<BatchedMessage> Letters) : ISmrMessage;
