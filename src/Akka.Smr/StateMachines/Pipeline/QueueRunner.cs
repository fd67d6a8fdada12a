using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Determines for the first command of an entity whether it is decided, waits, is dropped or is logged as it is.</summary>
internal sealed class QueueRunner(
    PipelineContext context, EntityQueues queues, ResultsInFlight results, DecisionMaker maker, ParkedCommands parked,
    AwaitedHandlers handlers)
{
    public void Advance(EntityQueue queue)
    {
        while (queue.Waiting.First?.Value is { } command && TryDecide(queue, command))
        {
            queue.Waiting.RemoveFirst();
            if (queue.IsUnlocked)
                parked.Unpark(queue);
        }

        queues.RemoveIfIdle(queue);
    }

    /// <summary>Gives the first command of a queue a result, or drops it. Returns false if the command must wait.</summary>
    private bool TryDecide(EntityQueue queue, PendingCommand command)
    {
        if (command.Handler is { IsFinished: false })
            return false;
        if (command.Handler is { Decision.IsCurrent: false })
            command.Handler = null;

        // The log answers an early command. It need not wait for the results in flight, because it is void if it could run after all.
        var order = results.OrderOf(command);
        if (order == OrderVerdict.Early && queue is { Parked: null, HasRetryInFlight: false }
            && !results.WouldOvertakeRetry(queue, command))
        {
            results.SendUndecided(command);
            return true;
        }

        // Timers, effects and sessions have no speculative state. Their applied state is exact once the entity has nothing in flight.
        var isPredictable = IsCertainlyNew(command, out var sessionKey) && order == OrderVerdict.InOrder;
        if (!isPredictable && queue.InFlight > 0)
            return false;
        if (command.Timer is { } timer ? !context.Entries.ScheduledWork.IsPending(timer) : results.WouldOvertakeRetry(queue, command))
        {
            results.Drop(command);
            return true;
        }

        // The verdict of a session may depend on a parked command, such as the one that opens the session.
        var willRun = command.Timer is not null || (order == OrderVerdict.InOrder && WillRun(command, isPredictable));
        if (!willRun && queue.Parked is null)
        {
            queue.HasRetryInFlight |= !isPredictable && order == OrderVerdict.InOrder;
            results.SendUndecided(command);
            return true;
        }

        if (maker.ReadCommand(command) is not { } message || maker.Prepare(command, message, queue) is not { } prepared
            || parked.TryPark(queue, command, message, prepared))
            return true;
        if (!willRun)
        {
            results.SendUndecided(command);
            return true;
        }

        if (context.MemoryRefusal is { } refusal && command is { IsFromClient: true, Handler: null }
            && context.Runner.Decider.NeedsMemory(message, prepared, context.ClusterTimeTicks))
        {
            results.RejectForMemory(command, refusal);
            return true;
        }

        if (command.Handler is null && context.Runner.Decider.IsAsync(message))
        {
            // The handler may use its state in calls to other systems, so it never gets speculative state.
            if (queue.InFlight > 0)
                return false;
            if (HasExpired(command))
            {
                results.Drop(command);
                return true;
            }

            if (maker.StartHandler(command, message, prepared) is { IsFinished: false } running)
            {
                handlers.Add(queue, running);
                return false;
            }
        }

        if (maker.Decide(queue, command, prepared) && sessionKey is { } key)
            results.AddSession(command, key);
        return true;
    }

    /// <summary>
    /// Returns true for a client's command that is not a retry, as far as the applied state and the results in flight show.
    /// </summary>
    private bool IsCertainlyNew(PendingCommand command, out (long Session, long Sequence)? key)
    {
        key = null;
        if (!SessionCommand.TryDecode(command.Trigger.Session, out var session))
            return command.IsFromClient;
        var id = session.SessionId;
        foreach (var part in session.Name.Span)
            id = (id * 1_000_003) + part;
        key = (id, session.Sequence);
        return !results.HasSession(key.Value) && context.Entries.Sessions.WouldExecute(session);
    }

    private bool WillRun(PendingCommand command, bool isCertainlyNew)
    {
        if (command.Trigger.Effect is { } effect)
            return context.Entries.ScheduledWork.IsPending(effect);
        if (context.Versions.Current.Definition.Redirect?.Invoke(command.Body) is not null)
            return false;
        return isCertainlyNew
            || (SessionCommand.TryDecode(command.Trigger.Session, out var session) && context.Entries.Sessions.WouldExecute(session));
    }

    /// <summary>Returns true if a client's command has waited so long that its caller has had a timeout.</summary>
    private bool HasExpired(PendingCommand command) =>
        command.IsFromClient && context.Clock - command.ArrivedAt > context.Settings.RequestTimeout;
}
