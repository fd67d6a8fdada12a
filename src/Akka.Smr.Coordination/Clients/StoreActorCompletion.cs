using Akka.Actor;
using Akka.Smr.Clients;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Delivers the outcome of a store request to a local actor.</summary>
internal sealed class StoreActorCompletion<TAnswer>(IActorRef replyTo, object correlation) : RequestCompletion
    where TAnswer : class
{
    public override Type Expected => typeof(TAnswer);

    public override void Answer(in SmrResult<object?> result) =>
        replyTo.Tell(new StoreRequestCompleted(correlation, Results.OfType(result, typeof(TAnswer))), ActorRefs.NoSender);
}
