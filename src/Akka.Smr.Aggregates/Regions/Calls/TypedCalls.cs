using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Keys;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Calls;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Regions.Calls;

/// <summary>Builds and sends the requests of typed calls, and converts their replies, on the caller's side, outside any actor.</summary>
internal static class TypedCalls
{
    /// <summary>Sends the request that a function prepares from the region's default consistency, and awaits its result.</summary>
    public static Task<AggregateResult<T>> Send<T>(
        Smr smr, string region, string id, Func<ReadConsistency, RequestCompletion, RouteCall?> prepare,
        CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        var running = RegionExtension.Of(smr.System).Find(region)
            ?? throw new InvalidOperationException(RegionExtension.NotStarted(region));
        var (_, caller, result) = smr.Client(RegionGroups.NameOf(region, 0)).NewCall<object?>(cancellationToken);
        if (AggregateIdRules.Excess(id) is { } excess)
            caller.Answer(Results.Rejected(SmrRejection.TooLarge, excess));
        else if (!result.IsCompleted && prepare(running.Settings.Group.Read, caller) is { } call)
            running.Region.Tell(call, ActorRefs.NoSender);
        return Convert();

        async Task<AggregateResult<T>> Convert() => ResultOf<T>(await result.ConfigureAwait(false), smr.System.Serialization);
    }

    /// <summary>Returns the request for a command. If it is invalid, the caller gets the rejection, and the result is null.</summary>
    public static RouteCall? Command(
        ActorSystem system, string region, string id, object command, AggregateCallOptions? options, RequestCompletion caller)
    {
        var metadata = options?.Metadata is { Count: > 0 } own ? CallMetadata.Merge(null, own) : null;
        if (metadata is not null && CallMetadata.ProblemOf(metadata) is var (reason, detail))
            return Reject(caller, Results.Rejected(reason, detail));
        var message = new AggregateMessage(id, command)
        {
            Call = options?.IfVersion is { } expected ? new TypedCall(expected) : TypedCall.Unconditional,
            Metadata = CallMetadata.WithTrace(metadata),
        };
        return options?.Key is { } key ? WithKey(system, region, message, key, caller) : new RouteCall(Slices.Of(id), message, caller);
    }

    /// <summary>Like <see cref="Command"/>, for a command with an idempotency key whose metadata needs no check.</summary>
    public static RouteCall? WithKey(ActorSystem system, string region, AggregateMessage command, string key, RequestCompletion caller)
    {
        object message = new SmrKeyedCommand(command, key);
        var completion = (RequestCompletion?)caller;
        return KeyedCall.Prepare(system, region, ref message, ref completion) is { } rejected
            ? Reject(caller, rejected)
            : new RouteCall(Slices.Of(command.Id), message, completion!);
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
