using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Routing;

/// <summary>An actor of this package that waits for the outcome of a request: it is told so, whatever it is.</summary>
internal sealed class ActorCompletion(IActorRef actor, object about) : RequestCompletion
{
    public override void Answer(in SmrResult<object?> result) => actor.Tell(new RequestCompleted(about, result), ActorRefs.NoSender);
}

/// <summary>The outcome of a request.</summary>
/// <param name="About">The request.</param>
/// <param name="Result">What became of it.</param>
internal sealed record RequestCompleted(object About, SmrResult<object?> Result) : ILocalMessage;
