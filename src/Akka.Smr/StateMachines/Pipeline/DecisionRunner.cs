using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Calls an <see cref="ICommandDecider"/> with the context that its handlers need, to make decisions and to apply them.</summary>
internal sealed class DecisionRunner(MachineDefinition definition, ApplyContext context, Akka.Serialization.Serialization serialization)
{
    public ICommandDecider Decider { get; } = definition.Decider!;

    public IWorkKeeper Keeper { get; } = definition.WorkKeeper!;

    /// <summary>The text of the exception that has failed the last decision; null after a success or a refusal.</summary>
    public string? Thrown { get; private set; }

    /// <summary>Starts an asynchronous handler, with a context of its own.</summary>
    public IAsyncDecision Start(object command, object prepared, in LoggedDecision head, CancellationToken cancellationToken)
    {
        var own = new ApplyContext { ActiveVersion = context.ActiveVersion };
        own.EnterAsyncDecision(head.At.Term, head.ClusterTimeTicks, head.UtcTicks, head.Seed);
        return Decider.Start(command, prepared, own, cancellationToken);
    }

    /// <summary>
    /// Decides a command. Every exception becomes a failure of the command: no other replica runs the handler, so none can disagree.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="prepared">See <see cref="ICommandDecider.Prepare(object, object)"/>.</param>
    /// <param name="started">The command's asynchronous handler, which has completed; null for a synchronous one.</param>
    /// <param name="head">The position, times, seed and trigger of the decision, and the change that a failure makes.</param>
    /// <param name="format">The format of the reply.</param>
    /// <returns>The decision, and its draft unless it is a failure.</returns>
    public (LoggedDecision Decision, DecisionDraft? Draft) Decide(
        object command, object prepared, IAsyncDecision? started, in LoggedDecision head, PayloadFormatVersion format)
    {
        LoggedDecision failed;
        Thrown = null;
        using var level = EnterLevelAt(head.At.Index);
        context.EnterDecision(head.At, head.ClusterTimeTicks, head.UtcTicks, head.Seed);
        definition.Rows?.IsReadOnly = true;
        try
        {
            var draft = Decider.Decide(command, prepared, started, out var refusal);
            definition.Rows?.ThrowIfFaulted();
            var rules = RulesFor.LocalReply(format, definition.Losses.Replies) with
            {
                Command = (command as ICommandEnvelope)?.Message ?? command,
            };
            var answer = CommandRunner.ThrowIfTask(draft is null ? refusal!.Value : draft.Reply);
            var reply = UserPayload.Encode(serialization, answer, rules);
            if (draft is not null)
                return (head with { Reply = reply, Change = draft.Change }, draft);
            failed = head.Failed(refusal!.Reason, refusal.CauseWith(answer is null ? null : reply));
        }
        catch (Exception thrown)
        {
            definition.Rows?.ThrowIfFaulted();
            HandlerExceptionLog.Report(serialization.System, command, thrown);
            failed = head.Failed(CommandRunner.MessageOf(thrown));
            Thrown = $"{thrown.GetType().Name}: {CommandRunner.MessageOf(thrown)}";
        }
        finally
        {
            definition.Rows?.IsReadOnly = false;
            context.Leave();
        }

        return (failed, null);
    }

    /// <inheritdoc cref="ICommandDecider.Stage" />
    public object Stage(in LoggedDecision decision, bool verifies)
    {
        using var level = EnterLevelAt(decision.At.Index);
        context.EnterDecision(decision.At, decision.ClusterTimeTicks, decision.UtcTicks, decision.Seed);
        definition.Rows?.IsReadOnly = true;
        try
        {
            return Decider.Stage(decision.Change, verifies);
        }
        catch (Exception)
        {
            // A failed read is not a contradicted result.
            definition.Rows?.ThrowIfFaulted();
            throw;
        }
        finally
        {
            definition.Rows?.IsReadOnly = false;
            context.Leave();
        }
    }

    /// <summary>Applies a staged decision. The delays of its timers and the ids of its effects derive from the entry.</summary>
    public void Commit(Entry entry, object staged)
    {
        using var level = EnterLevelAt(entry.Index);
        var work = definition.ScheduledWork;
        work.Enter(entry, PayloadFormatVersion.Second, serialization, checker: null);
        try
        {
            Decider.Commit(staged);
            definition.Rows?.Accept();
            work.Accept();
        }
        finally
        {
            work.Leave();
        }
    }

    private PayloadSession.Scope EnterLevelAt(LogIndex index) =>
        PayloadSession.Enter(RulesFor.AtLevel(definition.Runner?.Level.At(index.Value) ?? FeatureLevels.Newest));
}
