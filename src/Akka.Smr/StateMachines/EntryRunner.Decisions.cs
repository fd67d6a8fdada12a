using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Pipeline;

namespace Akka.Smr.StateMachines;

/// <content>Applies the entries of a group that replicates decisions.</content>
internal sealed partial class EntryRunner
{
    private LogIndex _lastCommandAt;

    /// <summary>
    /// True once the group has switched to decisions. Entries after the switch carry their own results, and need no receipt.
    /// </summary>
    public bool ReplicatesDecisions => Decisions.IsOn;

    public DecisionProgress DecisionProgress => new(Decisions.SwitchedAt, _lastCommandAt);

    public int ActiveVersion => versions.ActiveVersion;

    private DecisionState Decisions => ScheduledWork.Decisions;

    /// <summary>Voids the decisions that were made before the entry that is being applied.</summary>
    public void InvalidateDecisions() => Decisions.Invalidate(Position.At.Index.Next);

    /// <summary>
    /// The outcome of an entry that has no effect and is not recorded in its session. The leader decides its command again.
    /// </summary>
    private Outcome Void(Entry entry)
    {
        InvalidateDecisions();
        return new Outcome(ReplyKind.Refused, entry.Id, default);
    }

    /// <summary>Returns true if a command would have to run a handler that only the leader may run.</summary>
    private bool IsUndecided(ReadOnlyMemory<byte> command) =>
        Decisions.IsOn && versions.Current.Definition.Decider?.MustDecide(command) == true;

    private void RecordHandlerRun(Entry entry, ReadOnlyMemory<byte> command)
    {
        var kind = entry.Kind.Unchecked;
        if (versions.Current.Definition.Decider is { } decider
            && (kind == EntryKind.TimeDue || kind == EntryKind.EffectAnswer || decider.MustDecide(command)))
            _lastCommandAt = entry.Index;
    }

    /// <param name="entry">An entry of one of the kinds for decisions.</param>
    /// <param name="staged">The result of a decision that this replica has made; null otherwise.</param>
    private Outcome RunDecisionEntry(Entry entry, object? staged)
    {
        if (entry.Kind == EntryKind.DecisionsOn || entry.Kind == EntryKind.AllUpgraded)
            Decisions.Switch(entry.Index);
        else if (entry.Kind == EntryKind.DecisionPart)
            Decisions.AddPart(entry.Payload.Span);
        else
            return ApplyDecision(entry, Decisions.Complete(entry.Payload), staged);
        return NoOp(entry);
    }

    private Outcome ApplyDecision(Entry entry, in LoggedDecision decision, object? staged)
    {
        var runner = versions.Current.Decisions
            ?? throw new UnknownCommandException("It is a decision of an aggregate, but this state machine is not a shard.");
        var origin = decision.Origin;
        if (!Decisions.IsValid(decision, entry.Id) || (origin.Timer is { } key && !ScheduledWork.HasTimer(key))
            || (origin.Effect is { } id && !ScheduledWork.IsPending(id)))
            return Void(entry);

        var isInSession = SessionCommand.TryDecode(origin.Session, out var command);
        if (isInSession
            && Sessions.Judge(command, entry.Index, entry.ClusterTimeTicks, out var recorded) is var verdict and not SessionVerdict.Execute)
        {
            // Later decisions may build on this one.
            InvalidateDecisions();
            return OutcomeWithoutRunning(verdict, recorded, entry.Id);
        }

        staged ??= runner.Stage(decision, verifies: !AcceptsResultsAt(entry.Index));
        if (origin.Timer is { } timer)
            ScheduledWork.FireTimer(timer, entry.ClusterTimeTicks);
        if (origin.Effect is { } effect)
            ScheduledWork.Close(effect);
        runner.Commit(entry, staged);

        var outcome = decision.Outcome;
        if (isInSession)
            Sessions.Record(command, RecordedOutcome.Encode(outcome), decision.HasFailed);
        return outcome;
    }
}
