using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>Decides a single command whose reply is a <see cref="TransactionReply"/>: a typed call, or a command with a key.</summary>
internal sealed class CallRunner(ICommandDecider inner, KeyContext shard, Akka.Serialization.Serialization serialization)
{
    private static readonly CommandFailure WasPurged =
        new("The call was pending in a restored backup, and its target was purged after that backup.");

    /// <summary>Returns the failure of a command that expects another version, or would undo a purge; otherwise null.</summary>
    /// <remarks>A shard lists a repeated erasure until a later purge is complete, and no purge is while such a call is pending.</remarks>
    public CommandFailure? ConflictOf(object command, object prepared) => command switch
    {
        AggregateCommand { Call.IfVersion: { } expected } call =>
            StepRunner.ConflictOf(shard.Slices, call.Id, ((Prepared)prepared).After, expected),
        AggregateCommand { Call.PredatesRestore: true } call =>
            shard.Store.Erasures.HasRepeated(call.Id, after: shard.Slices.Past.Clock.ForkedAt) ? WasPurged : null,
        _ => null,
    };

    /// <summary>Compares the version, and then runs the handler. Returns null and a reason if the command fails.</summary>
    public DecisionDraft? Decide(AggregateCommand command, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        refusal = ConflictOf(command, prepared);
        if (refusal is not null || inner.Decide(command, prepared, started, out refusal) is not { } draft)
            return null;

        // A key stores the reply, so a caller that gets no version does not pay for one.
        var after = command.Call is null ? null : ((Prepared)draft.Speculation).After;
        return draft with { Reply = StepRunner.WithVersion(serialization, shard.Shard, draft.Reply, after) };
    }

    /// <summary>Decides a command with a key. Its failure becomes a reply, because a failed decision could not store the key.</summary>
    public DecisionDraft DecideForKey(AggregateCommand command, object prepared, IAsyncDecision? started)
    {
        try
        {
            return Decide(command, prepared, started, out var refusal) ?? Failed(refusal!, prepared);
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            StateMachineApi.ReportException(serialization.System, command, thrown);
            return Failed(CommandFailure.Error(thrown), prepared);
        }
    }

    private DecisionDraft Failed(CommandFailure failure, object prepared) =>
        new([], StepRunner.Failure(serialization, shard.Shard, step: 0, failure), prepared);
}
