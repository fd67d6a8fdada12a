using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Keys;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Calls;

/// <summary>Builds the requests of typed calls, and converts their replies. Both run on the caller's side, outside any actor.</summary>
internal static class TypedCalls
{
    /// <summary>Returns the request for a command. If it is invalid, the caller gets the rejection, and the result is null.</summary>
    public static RouteCall? Command(
        ActorSystem system, string region, string id, object command, AggregateCallOptions? options, RequestCompletion caller)
    {
        var metadata = options?.Metadata is { Count: > 0 } own ? CallMetadata.Merge(null, own) : null;
        if (metadata is not null && CallMetadata.ProblemOf(metadata) is var (reason, detail))
            return Reject(caller, Results.Rejected(reason, detail));
        object message = new AggregateMessage(id, command)
        {
            Call = options?.IfVersion is { } expected ? new TypedCall(expected) : TypedCall.Unconditional,
            Metadata = CallMetadata.WithTrace(metadata),
        };
        if (options?.Key is not { } key)
            return new RouteCall(Slices.Of(id), message, caller);

        message = new SmrKeyedCommand(message, key);
        var completion = (RequestCompletion?)caller;
        return KeyedCall.Prepare(system, region, ref message, ref completion) is { } rejected
            ? Reject(caller, rejected)
            : new RouteCall(Slices.Of(id), message, completion!);
    }

    public static RouteCall Query(string id, object query, ReadConsistency consistency, RequestCompletion caller) =>
        new(Slices.Of(id), new SmrQuery(new AggregateMessage(id, query) { Call = TypedCall.Unconditional }, consistency), caller);

    public static AggregateResult<T> ResultOf<T>(in SmrResult<object?> answer, Akka.Serialization.Serialization serialization)
    {
        var steps = answer.Value is TransactionReply reply ? TransactionResults.Of(reply, steps: 1, serialization) : null;
        var result = steps switch
        {
            { IsDone: true } => Results.OfType(new SmrResult<object?> { Value = steps.Replies[0] }, typeof(T)),
            not null => TransactionResults.AsSingle(steps),

            // Only an outdated replica answers a query without the version.
            null when answer.IsDone => Results.Rejected(SmrRejection.NotYetHandled, FeatureLevels.DescribeOutdated("the shard's replica")),
            null => answer,
        };
        return new AggregateResult<T>
        {
            Outcome = result.Outcome,
            Value = result.Value is T value ? value : default!,
            Version = steps is { IsDone: true } ? steps.Versions[0] : AggregateVersion.None,
            Failure = result.Failure,
            RefusalValue = result.RefusalValue,
            Rejection = result.Rejection,
            Unknown = result.Unknown,
            Detail = result.Detail,
            RetryAfter = result.RetryAfter,
            FirstOutcome = result.FirstOutcome,
        };
    }

    private static RouteCall? Reject(RequestCompletion caller, in SmrResult<object?> rejection)
    {
        caller.Answer(rejection);
        return null;
    }
}
