using Akka.Actor;

namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>A payload that contains an actor reference. Serialization fails if its text is <see cref="Unwritable"/>.</summary>
internal sealed record ActorRefPayload(string Text, IActorRef To)
{
    public const string Unwritable = "unwritable";
}
