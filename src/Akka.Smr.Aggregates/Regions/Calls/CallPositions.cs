using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Calls;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions.Calls;

/// <summary>
/// Tells the target of one attempt of a call where the call has started, and the caller where it was decided. Within a region neither is
/// needed, because its shards are restored together.
/// </summary>
internal sealed class CallPositions(EffectCall effect, AggregateCall call) : RequestCompletion
{
    private readonly string? _caller = effect.StartedAt is { } start ? CallRecords.OwnerOf(start) : null;
    private RequestCompletion? _completion;
    private GroupPosition? _decidedAt;

    private GroupPosition? Cause => effect.StartedAt is { IsActor: false } && _caller == call.Region ? null : effect.StartedAt;

    /// <summary>Returns the request with its cause. Its key also names the calling aggregate, whose purge then removes the reply.</summary>
    public RouteCall? AddTo(RouteCall? request)
    {
        if (request is not { Message: AggregateMessage { Key: { } key } command })
            return request;
        _completion = request.Completion;
        if (effect.CallerId is { } id && _caller is not null)
            key = key with { Subjects = [.. key.Subjects, RequestKey.SubjectOf(_caller, id)] };
        return request with { Message = command with { Key = key, Cause = Cause }, Completion = this };
    }

    /// <summary>Returns the answer with its cause. Without the target's position, the caller still records the target's region.</summary>
    public object AddTo(CommandAnswered answer) => Cause is null
        ? answer
        : new CausedReply(answer, _decidedAt ?? new(RegionGroups.NameOf(call.Region, 0), IsActor: false, Fork: 0, Index: 0));

    public override void Answer(in SmrResult<object?> result)
    {
        _decidedAt = (result.Value as TransactionReply)?.Position;
        _completion!.Answer(result);
    }
}
