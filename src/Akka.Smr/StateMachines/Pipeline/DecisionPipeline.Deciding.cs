using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines.Pipeline;

/// <content>Decides the commands of one entity.</content>
internal sealed partial class DecisionPipeline
{
    // A decision must fit in the log as a whole, next to what is there.
    private long MaxDecisionBytes => Math.Min(Math.Min(_settings.Raft.MaxUncommittedBytes, _settings.Raft.MaxLogBytes) / 2, 1 << 30);

    private void Advance(EntityQueue queue)
    {
        while (queue.Waiting.First?.Value is { } command && TryDecide(queue, command))
        {
            queue.Waiting.RemoveFirst();
            if (queue.IsUnlocked)
                Unpark(queue);
        }

        if (queue is { InFlight: 0, Waiting.Count: 0, Parked: null } && _queues.GetValueOrDefault(queue.Entity) == queue)
            _queues.Remove(queue.Entity);
    }

    /// <summary>Gives the first command of a queue a result, or drops it. Returns false if the command must wait.</summary>
    private bool TryDecide(EntityQueue queue, PendingCommand command)
    {
        if (command.Handler is { IsFinished: false })
            return false;
        if (command.Handler is { Decision.IsCurrent: false })
            command.Handler = null;

        // Timers, effects and sessions have no speculative state. Their applied state is exact once the entity has nothing in flight.
        var isPredictable = IsCertainlyNew(command, out var sessionKey);
        if (!isPredictable && queue.InFlight > 0)
            return false;
        if (command.Timer is { } timer ? !_entries.ScheduledWork.IsPending(timer) : WouldOvertakeRetry(queue, command))
        {
            Drop(command);
            return true;
        }

        // The verdict of a session may depend on a parked command, such as the one that opens the session.
        var willRun = command.Timer is not null || WillRun(command, isPredictable);
        if (!willRun && queue.Parked is null)
        {
            SendUndecided(command);
            return true;
        }

        if (ReadCommand(command) is not { } message || Prepare(command, message, queue) is not { } prepared
            || TryPark(queue, command, message, prepared))
            return true;
        if (!willRun)
        {
            SendUndecided(command);
            return true;
        }

        if (command.Handler is null && Runner.Decider.IsAsync(message))
        {
            // The handler may use its state in calls to other systems, so it never gets speculative state.
            if (queue.InFlight > 0)
                return false;
            if (HasExpired(command))
            {
                Drop(command);
                return true;
            }

            if (!StartHandler(queue, command, message, prepared).IsFinished)
                return false;
        }

        Decide(queue, command, prepared);
        if (sessionKey is { } key && _inFlightSessions.Add(key))
            command.SessionKey = key;
        return true;
    }

    /// <summary>
    /// Returns true for a client's command that is not a retry, as far as the applied state and the results in flight show.
    /// </summary>
    private bool IsCertainlyNew(PendingCommand command, out (long Session, long Sequence)? key)
    {
        key = null;
        if (!SessionCommand.TryDecode(command.Origin.Session, out var session))
            return command.IsFromClient;
        var id = session.SessionId;
        foreach (var part in session.Name.Span)
            id = (id * 1_000_003) + part;
        key = (id, session.Sequence);
        return !_inFlightSessions.Contains(key.Value) && _entries.Sessions.WouldExecute(session);
    }

    private bool WouldOvertakeRetry(EntityQueue queue, PendingCommand command) =>
        _refusedFrom.Count > 0 && command.IsFromClient && command.Number > _refusedFrom.GetValueOrDefault(queue.Entity, long.MaxValue);

    private bool WillRun(PendingCommand command, bool isCertainlyNew)
    {
        if (command.Origin.Effect is { } effect)
            return _entries.ScheduledWork.IsPending(effect);
        if (_versions.Current.Definition.Redirect?.Invoke(command.Body) is not null)
            return false;
        return isCertainlyNew
            || (SessionCommand.TryDecode(command.Origin.Session, out var session) && _entries.Sessions.WouldExecute(session));
    }

    /// <summary>Returns the deserialized command, or drops it and returns null if the active version cannot run it.</summary>
    private object? ReadCommand(PendingCommand command)
    {
        if (command.Command is { } known && _versions.Current.Definition.Handlers.Find(known.GetType())?.ValidationError(known) is null)
            return known;
        try
        {
            return command.Command = _versions.Current.Commands.ReadVetted(command.Body);
        }
        catch (UnknownCommandException unknown)
        {
            Block(command, unknown.Message);
            return null;
        }
    }

    /// <summary>Returns the speculation for a command, or null if the command is finished because its entity's state is unusable.</summary>
    private object? Prepare(PendingCommand command, object message, EntityQueue queue)
    {
        try
        {
            _preparedSession = command.Origin.Session;
            return Runner.Decider.Prepare(message, queue.Speculation, this);
        }
        catch (Exception thrown) when (!NonDeterministicFailure.InHandler(thrown))
        {
            // A failure would consume the timer or the effect's result, which corrected code can still run.
            var failure = HeadOf(command, parts: 1).Failed(CommandRunner.MessageOf(thrown));
            if (command.IsFromClient)
                Send(command, DecisionParts.OfFailure(failure, _settings.Raft.MaxCommandBytes), required: []);
            else
                Block(command, CommandRunner.MessageOf(thrown));
            return null;
        }
    }

    /// <summary>
    /// Decides a command for the index of its last entry. That index depends on the decision's size, so a large one is made again.
    /// </summary>
    private void Decide(EntityQueue queue, PendingCommand command, object prepared)
    {
        for (var parts = 1; ;)
        {
            var message = command.Command ?? _versions.Current.Commands.ReadVetted(command.Body);
            command.Command = null;
            var head = HeadOf(command, parts);
            Watch(command, message, head);
            var (decision, draft) = command.Handler is { HasTimedOut: true }
                ? (command.Failure.Failed(TimeoutReason(message)), null)
                : Runner.Decide(message, prepared, command.Handler?.Decision, command.Failure, UserPayload.FormatOf(command.Body));
            _versions.Current.Definition.Watch.Exit();

            // Most decisions fit in one entry, and are logged without another copy.
            var single = decision.EncodeAfter([DecisionParts.First]);
            var bytes = single.AsSpan(1);
            if (bytes.Length > Math.Max(MaxDecisionBytes, _settings.Raft.MaxCommandBytes))
            {
                (single, draft) = (command.Failure.Failed(TooLargeReason(bytes.Length)).EncodeAfter([DecisionParts.First]), null);
                bytes = single.AsSpan(1);
            }

            var needed = DecisionParts.CountFor(bytes.Length, _settings.Raft.MaxCommandBytes);
            if (needed > parts)
            {
                parts = needed;
                continue;
            }

            (queue.Speculation, command.Staged) = (draft?.Speculation ?? prepared, draft?.Staged);
            queue.IsUnlocked = draft is { Unlocks: true };
            if (draft?.Others is { } others)
                Join(command, others);
            Send(command, parts == 1 ? [single] : DecisionParts.Split(bytes, parts), draft?.Required ?? []);
            return;
        }
    }

    /// <summary>Tells the watchdog that a command's handlers run now.</summary>
    private void Watch(PendingCommand command, object message, in LoggedDecision head)
    {
        command.Failure = head with { Change = Runner.Decider.ChangeOfFailure(message) };
        _versions.Current.Definition.Watch.Enter(message, command);
    }

    private LoggedDecision HeadOf(PendingCommand command, int parts) => new()
    {
        At = _next with { Index = new LogIndex(_next.Index.Value + parts - 1) },
        Base = _entries.Position.At.Index,
        ClusterTimeTicks = ClusterTimeTicks,
        UtcTicks = _scheduler.Now.UtcTicks,
        Seed = _seeds.Next(),
        Origin = command.Origin,
    };

    private string TooLargeReason(int bytes) =>
        $"The command's events, timers, effects and reply have {bytes} bytes, but the limit is {MaxDecisionBytes}: half of the smaller of "
        + "raft.max-uncommitted-bytes and raft.max-log-bytes. Split the command, or raise those settings.";
}
