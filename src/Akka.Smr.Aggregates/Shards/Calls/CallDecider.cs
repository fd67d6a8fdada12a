using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards.Calls;

/// <summary>
/// Records the entries of other groups on which a shard acts: the start of a call that it decides, and the outcome of a call whose answer
/// it consumes. It appends that position to the change, whatever the outcome, and gives the caller its own position in the reply.
/// </summary>
internal sealed class CallDecider(ICommandDecider inner, IWorkKeeper keeper, ShardContext shard) : ICommandDecider, IWorkKeeper
{
    private readonly string _group = RegionGroups.NameOf(shard.Options.Region, shard.Options.Number);

    public bool MustDecide(ReadOnlyMemory<byte> command) => inner.MustDecide(command);

    public CommandTarget? TargetOf(object command) => inner.TargetOf(command);

    public object Prepare(object command, object? speculation) => inner.Prepare(command, speculation);

    public object Prepare(object command, object? speculation, ISpeculations others) => inner.Prepare(command, speculation, others);

    public TimeSpan? WaitOf(object command, object prepared) => inner.WaitOf(command, prepared);

    public bool NeedsMemory(object command, object prepared, long clusterTimeTicks) =>
        inner.NeedsMemory(command, prepared, clusterTimeTicks);

    public bool Grows(object command, object? staged) => inner.Grows(command, staged is StagedCall call ? call.Staged : staged);

    public bool IsAsync(object command) => inner.IsAsync(command);

    public IAsyncDecision Start(object command, object prepared, ApplyContext context, CancellationToken cancellationToken) =>
        inner.Start(command, prepared, context, cancellationToken);

    public DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        var draft = inner.Decide(command, prepared, started, out refusal);
        if (draft is null || command is not AggregateEnvelope { Cause: { } cause })
            return draft;
        return draft with
        {
            Change = GroupPositionCodec.Append(draft.Change, cause),
            Staged = draft.Staged is { } staged ? new StagedCall(cause, staged) : null,
            Reply = draft.Reply is TransactionReply reply ? reply with { Position = OwnPosition() } : draft.Reply,
        };
    }

    public byte[] ChangeOfFailure(object command) =>
        command is AggregateEffectResult { Cause: { } cause }
            ? GroupPositionCodec.Append(inner.ChangeOfFailure(command), cause)
            : inner.ChangeOfFailure(command);

    public object Stage(ReadOnlyMemory<byte> change, bool verifies)
    {
        var staged = inner.Stage(change, verifies);
        return GroupPositionCodec.Find(change) is { } cause ? new StagedCall(cause, staged) : staged;
    }

    public void Commit(object staged)
    {
        if (staged is not StagedCall call)
        {
            inner.Commit(staged);
            return;
        }

        inner.Commit(call.Staged);
        shard.Handovers.Calls.Add(call.Cause);
    }

    public KeptWork? Keep(object command, FailedAttempt attempt) =>
        keeper.Keep(command, attempt) is { } kept ? WithCause(kept, command) : null;

    public KeptWork SetAside(object command, object prepared, FailedAttempt attempt) =>
        WithCause(keeper.SetAside(command, prepared, attempt), command);

    public object SpeculationAfter(object prepared, byte[] change) => keeper.SpeculationAfter(prepared, change);

    private static KeptWork WithCause(KeptWork kept, object command) =>
        command is AggregateEnvelope { Cause: { } cause } ? kept with { Change = GroupPositionCodec.Append(kept.Change, cause) } : kept;

    private GroupPosition OwnPosition() =>
        new(_group, IsActor: false, shard.Api.LastForkIndex, shard.Apply.Index - shard.Apply.Shift.Index);

    private sealed record StagedCall(GroupPosition Cause, object Staged);
}
