using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines;

/// <summary>Applies the entries of a group that replicates decisions, and voids the commands that reach its log undecided.</summary>
internal sealed class DecisionEntries(StateMachineVersions versions)
{
    private LogIndex _lastCommandAt;

    public DecisionProgress Progress => new(Decisions.SwitchedAt, _lastCommandAt);

    private ScheduledWork ScheduledWork => versions.ScheduledWork;

    private DecisionState Decisions => ScheduledWork.Decisions;

    /// <summary>
    /// The outcome of an entry that has no effect and is not recorded in its session. The leader decides its command again.
    /// </summary>
    public Outcome Void(Entry entry)
    {
        Decisions.Invalidate(entry.Index);
        return new Outcome(ReplyKind.Refused, entry.Id, default);
    }

    /// <summary>Returns true if a command would have to run a handler that only the leader may run.</summary>
    public bool IsUndecided(ReadOnlyMemory<byte> command) =>
        Decisions.IsOn && versions.Current.Definition.Decider?.MustDecide(command) == true;

    public void RecordHandlerRun(Entry entry, ReadOnlyMemory<byte> command)
    {
        var kind = entry.Kind.Unchecked;
        if (versions.Current.Definition.Decider is { } decider
            && (kind == EntryKind.TimeDue || kind == EntryKind.EffectAnswer || decider.MustDecide(command)))
            _lastCommandAt = entry.Index;
    }

    /// <param name="entry">An entry of one of the kinds for decisions.</param>
    /// <param name="staged">The result of a decision that this replica has made; null otherwise.</param>
    /// <param name="sessions">The group's sessions.</param>
    /// <param name="level">The group's feature level.</param>
    /// <param name="runtimes">Records the runtime of each decision that is applied again.</param>
    /// <param name="verifies">False if an operator has accepted that results differ from the recorded ones.</param>
    public Outcome Run(Entry entry, object? staged, SessionTable sessions, AppliedLevel level, LoggedRuntimes runtimes, bool verifies)
    {
        if (entry.Kind == EntryKind.DecisionsOn || entry.Kind == EntryKind.AllUpgraded)
            Decisions.Switch(entry.Index);
        else if (entry.Kind == EntryKind.DecisionPart)
            Decisions.AddPart(entry.Payload.Span);
        else
            return ApplyDecision(entry, Decisions.Complete(entry.Payload), staged, sessions, level, runtimes, verifies);
        return new Outcome(ReplyKind.Done, entry.Id, UserPayload.NullPayload);
    }

    private Outcome ApplyDecision(
        Entry entry, in LoggedDecision decision, object? staged, SessionTable sessions, AppliedLevel level, LoggedRuntimes runtimes,
        bool verifies)
    {
        var runner = versions.Current.Decisions
            ?? throw new UnknownCommandException("It is a decision of an aggregate, but this state machine is not a shard.");
        var trigger = decision.Trigger;
        if (!Decisions.IsValid(decision, entry.Id) || (trigger.Timer is { } key && !ScheduledWork.HasTimer(key))
            || (trigger.Effect is { } id && !ScheduledWork.IsPending(id)))
            return Void(entry);

        var isInSession = SessionCommand.TryDecode(trigger.Session, out var command);

        // A failure has no effect to order. That of a stuck handler is logged without its predecessors, and its session must record it.
        var order = sessions.Senders.Judge(command.Order);
        if (!decision.HasFailed && SessionEntries.RefusalOfOrder(sessions, command, order, entry.Id) is { } outOfOrder)
        {
            Decisions.Invalidate(entry.Index);
            return outOfOrder;
        }

        if (isInSession
            && sessions.Judge(command, entry.Index, entry.ClusterTimeTicks, out var recorded) is var verdict and not SessionVerdict.Execute)
        {
            // Later decisions may build on this one.
            Decisions.Invalidate(entry.Index);
            return SessionEntries.OutcomeWithoutRunning(verdict, recorded, entry.Id);
        }

        staged ??= Stage(runner, decision, runtimes, verifies);
        if (trigger.Timer is { } timer)
            ScheduledWork.FireTimer(timer, entry.ClusterTimeTicks);
        if (trigger.Effect is { } effect)
            ScheduledWork.Close(effect);
        runner.Commit(entry, staged);

        var outcome = decision.Outcome;
        if (isInSession)
            sessions.Record(command, RecordedOutcome.Encode(RecordedOutcome.Storable(outcome, entry, level)), decision.HasFailed);
        if (order == OrderVerdict.InOrder)
            sessions.Senders.Advance(command.Order, entry.ClusterTimeTicks);
        return outcome;
    }

    private static object Stage(DecisionRunner runner, in LoggedDecision decision, LoggedRuntimes runtimes, bool verifies)
    {
        runtimes.Note(decision.At.Index, decision.Runtime);
        try
        {
            return runner.Stage(decision, verifies);
        }
        catch (ResultMismatchException mismatch)
        {
            mismatch.OtherRuntime = runtimes.Describe();
            throw;
        }
    }
}
