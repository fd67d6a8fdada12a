using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Runs the handlers of a command that is ready, and encodes its decision for the next position in the log.</summary>
internal sealed class DecisionMaker(PipelineContext context, EntityQueues queues, ResultsInFlight results, ulong seed)
{
    private Xoshiro _seeds = Xoshiro.From(ref seed);

    // This bounds the log's growth in normal use. A reply and a whole state count separately, because they have the size of a state.
    private long MaxDecisionBytes =>
        Math.Min(Math.Min(context.Settings.Raft.MaxUncommittedBytes, context.Settings.Raft.MaxLogBytes) / 2, 1 << 30);

    /// <summary>Returns the deserialized command, or drops it and returns null if the active version cannot run it.</summary>
    public object? ReadCommand(PendingCommand command)
    {
        if (command.Command is { } known
            && context.Versions.Current.Definition.Handlers.For(known)?.ValidationError(known) is null)
            return known;
        try
        {
            return command.Command = context.Versions.Current.Commands.ReadVetted(command.Body);
        }
        catch (UnknownCommandException unknown)
        {
            results.Block(command, unknown.Message);
            return null;
        }
    }

    /// <summary>Returns the speculation for a command, or null if the command is finished because its entity's state is unusable.</summary>
    public object? Prepare(PendingCommand command, object message, EntityQueue queue)
    {
        try
        {
            queues.PreparedSession = command.Trigger.Session;
            return context.Runner.Decider.Prepare(message, queue.Speculation, queues);
        }
        catch (Exception thrown) when (!NonDeterministicFailure.OutsideLog(thrown))
        {
            // A failure would consume the timer or the effect's result, which corrected code can still run.
            var failure = HeadOf(command, parts: 1).Failed(CommandRunner.MessageOf(thrown));
            if (command.IsFromClient)
                results.Send(command, DecisionParts.OfFailure(failure, context.Settings.Raft.MaxCommandBytes), required: []);
            else
                results.Block(command, CommandRunner.MessageOf(thrown));
            return null;
        }
    }

    public RunningHandler StartHandler(PendingCommand command, object message, object prepared)
    {
        var cancellation = new CancellationTokenSource();
        Watch(command, message, HeadOf(command, parts: 1));
        var decision = context.Runner.Start(message, prepared, command.Failure, cancellation.Token);
        context.Versions.Current.Definition.Watch.Exit();
        var handler = new RunningHandler(decision, context.Clock + context.Settings.EffectiveCommandAsyncTimeout, cancellation);
        (command.Handler, command.Command) = (handler, null);
        return handler;
    }

    /// <summary>
    /// Decides a command for the index of its last entry. That index depends on the decision's size, so a large one is made again.
    /// Returns false if the command is rejected instead: it needs memory that the group lacks, or would set an ordered effect aside.
    /// </summary>
    public bool Decide(EntityQueue queue, PendingCommand command, object prepared)
    {
        for (var parts = 1; ;)
        {
            var message = command.Command ?? context.Versions.Current.Commands.ReadVetted(command.Body);
            command.Command = null;
            var head = HeadOf(command, parts);
            Watch(command, message, head);
            var error = command.Handler is { HasTimedOut: true } ? TimeoutReason(message) : null;
            var (decision, draft) = error is not null
                ? (command.Failure.Failed(error), null)
                : context.Runner.Decide(
                    message, prepared, command.Handler?.Decision, command.Failure, UserPayload.FormatOf(command.Body));
            error ??= context.Runner.Thrown;
            var refusal = command.IsFromClient && draft is not null ? RefusalOfGrowth(message, draft) : null;
            context.Versions.Current.Definition.Watch.Exit();
            if (refusal is not null)
            {
                results.RejectForMemory(command, refusal);
                return false;
            }

            if (draft is { Unfinished: not null, KeepsEffect: true })
            {
                results.Drop(command);
                return false;
            }

            // Most decisions fit in one entry, and are logged without another copy.
            var single = decision.EncodeAfter([DecisionParts.First]);
            if (ExcessOf(single.Length - 1, draft is null ? 0 : decision.Reply.Length + draft.StateBytes) is { } excess)
            {
                error = excess;
                (single, draft) = (command.Failure.Failed(error).EncodeAfter([DecisionParts.First]), null);
            }

            var kept = error is null ? null : command.Keep(error);
            if (draft?.Unfinished is { } unfinished)
            {
                error = unfinished;
                kept = SetAside(command, message, prepared, unfinished);
                draft = null;
            }

            if (kept is not null)
                single = command.FailureWith(error!, kept).EncodeAfter([DecisionParts.First]);
            var bytes = single.AsSpan(1);
            var needed = DecisionParts.CountFor(bytes.Length, context.Settings.Raft.MaxCommandBytes);
            if (needed > parts)
            {
                parts = needed;
                continue;
            }

            if (kept is not null)
                prepared = context.Runner.Keeper.SpeculationAfter(prepared, kept.Change);
            (queue.Speculation, command.Staged) = (draft?.Speculation ?? prepared, draft?.Staged);
            queue.IsUnlocked = draft is { Unlocks: true };
            if (draft?.Others is { } others)
                queues.Join(command, others);
            results.Send(command, parts == 1 ? [single] : DecisionParts.Split(bytes, parts), draft?.Required ?? []);
            return true;
        }
    }

    private string? RefusalOfGrowth(object message, DecisionDraft draft) =>
        context.GrowthRefusal is { } refusal && context.Runner.Decider.Grows(message, draft.Staged) ? refusal : null;

    private KeptWork SetAside(PendingCommand command, object message, object prepared, string reason)
    {
        var entries = context.Entries;
        var effect = command.Trigger.Effect is { } id ? entries.ScheduledWork.FindEffect(id) : null;
        var attempt = new FailedAttempt(command.Body, reason, command.Failure.Seed, command.Failure.UtcTicks)
        {
            Effect = effect is { } found
                ? (found.Message, IdempotencyKeys.Of(IdempotencyKeys.PrefixOf(entries.Group), entries.Forks, found.Id))
                : null,
        };
        return context.Runner.Keeper.SetAside(message, prepared, attempt);
    }

    /// <summary>Tells the watchdog that a command's handlers run now.</summary>
    private void Watch(PendingCommand command, object message, in LoggedDecision head)
    {
        command.Failure = head with { Change = context.Runner.Decider.ChangeOfFailure(message) };
        if (!command.IsFromClient)
            command.Work = new RunningWork(context.Runner.Keeper, message);
        context.Versions.Current.Definition.Watch.Enter(message, command);
    }

    private LoggedDecision HeadOf(PendingCommand command, int parts) => new()
    {
        At = results.Next with { Index = new LogIndex(results.Next.Index.Value + parts - 1) },
        Base = context.Entries.Position.At.Index,
        ClusterTimeTicks = context.ClusterTimeTicks,
        UtcTicks = context.Scheduler.Now.UtcTicks,
        Seed = _seeds.Next(),
        Trigger = command.Trigger,
        Runtime = context.Entries.Runtimes.OwnToLog,
    };

    private string TimeoutReason(object message) =>
        $"The handler of {((message as ICommandEnvelope)?.Message ?? message).GetType().Name} did not complete within "
        + $"{context.Settings.EffectiveCommandAsyncTimeout.TotalSeconds:0.###} s, so the command had no effect. Raise "
        + "command-async-timeout and request-timeout, or run long work with Effects.Run.";

    /// <summary>Returns the reason why a decision is too large, or null.</summary>
    /// <param name="bytes">The size of the decision.</param>
    /// <param name="stateBytes">The size of the reply and the whole state in it.</param>
    private string? ExcessOf(int bytes, int stateBytes)
    {
        if (stateBytes > DecisionDraft.MaxStateBytes)
        {
            return $"The command's reply and the state that it logs have {stateBytes} bytes, but the limit is "
                + $"{DecisionDraft.MaxStateBytes}. Reply with less, or make the state smaller.";
        }

        return bytes - stateBytes > Math.Max(MaxDecisionBytes, context.Settings.Raft.MaxCommandBytes)
            ? $"The command's events, timers and effects, with any reply that a key keeps, have {bytes - stateBytes} bytes, but the limit "
                + $"is {MaxDecisionBytes}: half of the smaller of raft.max-uncommitted-bytes and raft.max-log-bytes. Split the command, or "
                + "raise those settings."
            : null;
    }
}
