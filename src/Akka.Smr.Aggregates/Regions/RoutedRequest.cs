using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>A message for an aggregate. Its asker is answered by the ref of the shard; only one that the shard sends elsewhere comes back to the region.</summary>
/// <param name="region">Is told of that, as a <see cref="RequestCompleted"/>.</param>
/// <param name="asker">Who waits; null for nobody.</param>
internal sealed class RoutedRequest(IActorRef region, RequestCompletion? asker) : RequestCompletion
{
    // In a caller's session it may have been run by the shard that has sent it on: the answer was lost, and the session has moved since.
    private bool _mayHaveRun;

    /// <summary>Counts the letters of the region on this node.</summary>
    public required long Number { get; init; }

    /// <summary>The aggregate's.</summary>
    public required int Slice { get; init; }

    /// <summary>What its shard is told.</summary>
    public required object Message { get; set; }

    /// <summary>From when on it does not wait for its shard to be found.</summary>
    public required TimeSpan Until { get; init; }

    /// <summary>In which it was sent.</summary>
    public ActivityContext Span { get; init; }

    public bool HasAsker => asker is not null;

    public override Type? Expected => asker?.Expected;

    public override void Answer(in SmrResult<object?> result)
    {
        if (result.Value is WrongShard)
        {
            _mayHaveRun = Message is SmrCommand;
            region.Tell(new RequestCompleted(this, result), ActorRefs.NoSender);
        }
        else if (_mayHaveRun && result.Outcome == SmrOutcome.Rejected)
        {
            asker?.Answer(Results.Unknown(UnknownReason.TimedOut, $"Its session has moved to another shard, which has not said whether it was done: {result.Detail}"));
        }
        else
        {
            asker?.Answer(result);
        }
    }
}
