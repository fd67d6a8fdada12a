using Akka.Actor;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Routing;

/// <summary>Delivers the outcome of a request, successful or not, to an actor of this package as a message.</summary>
internal sealed class ActorCompletion(IActorRef actor, object about) : RequestCompletion
{
    public override void Answer(in SmrResult<object?> result) => actor.Tell(new RequestCompleted(about, result), ActorRefs.NoSender);
}

/// <summary>The outcome of a request.</summary>
/// <param name="About">The request.</param>
/// <param name="Result">The outcome.</param>
internal sealed record RequestCompleted(object About, SmrResult<object?> Result) : INoSerializationVerificationNeeded;
