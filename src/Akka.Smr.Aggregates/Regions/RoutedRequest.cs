using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// A request that is being routed to an aggregate. The shard's proxy completes it directly; it returns to the region only if the shard
/// redirects it.
/// </summary>
/// <param name="region">Receives redirects as <see cref="RequestCompleted"/>.</param>
/// <param name="completion">The caller's completion; null if no reply is expected.</param>
internal sealed class RoutedRequest(IActorRef region, RequestCompletion? completion) : RequestCompletion
{
    // A command in a caller's session may have been executed by the redirecting shard, if its reply was lost and the session has moved
    // since.
    private bool _mayHaveRun;
    private OpenRequests? _countedIn;

    /// <summary>The request's arrival number in this node's region actor.</summary>
    public required long Number { get; init; }

    /// <summary>The aggregate's slice.</summary>
    public required int Slice { get; init; }

    /// <summary>The message for the shard.</summary>
    public required object Message { get; set; }

    /// <summary>The kind of a message without a wrapper, if its caller has stated one.</summary>
    public MessageKind Intent => Message is AggregateMessage { Call: not null } ? MessageKind.Command : MessageKind.None;

    /// <summary>The deadline for finding the request's shard.</summary>
    public required TimeSpan Deadline { get; init; }

    /// <summary>The trace context in which the request was sent.</summary>
    public ActivityContext Span { get; init; }

    /// <summary>
    /// True if the request need not wait for the lookup of its slice. The lookup may itself wait for commands that wait for a lock, and the
    /// request may be the one that ends the lock.
    /// </summary>
    public bool IsUnordered { get; set; }

    /// <summary>True for a query that is sent as a command, so that it waits for a lock.</summary>
    public bool IsQueryAfterLock { get; set; }

    /// <summary>The number of redirects that a query has followed at a site that takes no commands.</summary>
    public int Redirects { get; set; }

    public override bool HasCaller => completion is not null;

    public override Type? Expected => completion?.Expected;

    /// <summary>Binds the request to the route on which it is about to be sent, if it may be a command that has an order.</summary>
    public void EnterRoute(long routeIndex, OpenRequests open)
    {
        if (((Message as SmrCommand)?.Message ?? Message) is not AggregateMessage message)
            return;
        (message.RouteIndex, _countedIn) = (routeIndex, open);
        open.Add(Slice);
    }

    /// <summary>Records that the request has its result, or is back in the region.</summary>
    public void LeaveRoute()
    {
        _countedIn?.Remove(Slice);
        _countedIn = null;
    }

    public override void Answer(in SmrResult<object?> result)
    {
        if (result.Value is WrongShard)
        {
            _mayHaveRun = Message is SmrCommand;
            region.Tell(new RequestCompleted(this, result), ActorRefs.NoSender);
            return;
        }

        LeaveRoute();
        if (IsQueryAfterLock && result is { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.TimedOut })
        {
            completion?.Answer(
                Results.Rejected(
                    SmrRejection.Unavailable,
                    "The aggregate is locked by a transaction, and the query has timed out while it waited. Check that the shard of the "
                    + "transaction's home has a majority; RegionClient.GetTransactions names the home."));
        }
        else if (_mayHaveRun && result.Outcome == SmrOutcome.Rejected)
        {
            completion?.Answer(
                Results.Unknown(
                    UnknownReason.TimedOut,
                    $"The command's session has moved to another shard, which has not reported whether the command was applied: "
                    + $"{result.Detail}"));
        }
        else
        {
            completion?.Answer(result);
        }
    }
}
