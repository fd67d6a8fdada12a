using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>Gives an aggregate's handlers the <see cref="AggregateTurn"/> in which they run, and checks their timers and effects.</summary>
internal sealed class AggregateContext(AggregateDefinition definition)
{
    // The turn of an asynchronous handler, which follows its continuations to other threads.
    private readonly AsyncLocal<AggregateTurn?> _flowing = new();

    // The turn of the synchronous handler that the shard is running.
    private AggregateTurn? _current;

    public string Id => TurnFor("An aggregate's Id is available").Id;

    public ApplyContext Apply => TurnFor("Apply can be used").Apply;

    public CurrentAggregate Current => TurnFor("Current() can be used") is { Sequence: { } sequence } turn
        ? new CurrentAggregate(turn.Metadata.VersionAt(sequence), turn.CommandMetadata ?? CallMetadata.None)
        : throw new InvalidOperationException(
            "An event handler cannot use Current(), because a state must depend on its events alone. Read it in the command handler, and "
            + "put the value into the event.");

    private AggregateTurn Turn => TurnFor("Timers and Effects can be used");

    /// <summary>Makes a turn the current one, until <see cref="Exit"/>.</summary>
    public void Enter(AggregateTurn turn)
    {
        // A dispatcher may carry the execution context of an asynchronous handler into the shard's actor.
        if (_flowing.Value is not null)
            _flowing.Value = null;
        _current = turn;
    }

    public void Exit() => _current = null;

    /// <summary>Runs an asynchronous handler in a turn of its own. The turn does not flow back to the caller.</summary>
    public async Task<IDecision?> Run(AggregateTurn turn, Func<Task<IDecision?>> handler)
    {
        _flowing.Value = turn;
        try
        {
            return await handler().ConfigureAwait(false);
        }
        finally
        {
            turn.HasEnded = true;
        }
    }

    public void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(message);
        if (definition.Handlers.SearchFor(message) is not { IsQuery: false })
            throw new InvalidOperationException(
                $"Cannot start the timer: its message has no command handler. "
                + $"Declare Command<{message.GetType().Name}>(...) in the constructor.");
        Turn.StartTimer(StoredKey(key), message, delay, interval);
    }

    public bool IsTimerActive(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return Turn.IsTimerActive(StoredKey(key));
    }

    public void CancelTimer(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        Turn.CancelTimer(StoredKey(key));
    }

    public void CancelAllTimers() => Turn.CancelAllTimers();

    public void StartEffect(object message, bool isOrdered = false)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Turn.IsOfLoggedCommand && !definition.IsCommand(typeof(EffectGivenUp)))
            throw new InvalidOperationException(
                $"Cannot run effect {message.GetType().Name}: the aggregate has no handler for effects that get no reply. "
                + $"Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        Turn.StartEffect(message, isOrdered);
    }

    public void StartCall(string region, string id, object command) =>
        StartEffect(AggregateCall.Create(region, id, command, definition.IsCommand(typeof(CommandAnswered))));

    public void Tell(PendingTell tell)
    {
        ArgumentNullException.ThrowIfNull(tell.Message, "message");
        Turn.Tell(tell);
    }

    private string StoredKey(string key) => Turn.IsOfLoggedCommand ? key : WorkKeys.OfTimer(key);

    private AggregateTurn TurnFor(string use) => (_flowing.Value ?? _current) is { HasEnded: false } turn
        ? turn
        : throw new InvalidOperationException($"{use} only while a command or a query is handled.");
}
