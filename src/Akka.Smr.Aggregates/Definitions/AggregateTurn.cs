using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// The handling of one command or query by one aggregate. A derived class defines what becomes of the timers and effects that handlers
/// request. This class discards them, as is needed for events whose timers and effects have been started elsewhere.
/// </summary>
internal class AggregateTurn(string id, AggregateMetadata metadata, ApplyContext apply)
{
    private int _nextAnswer;

    public string Id => id;

    public ApplyContext Apply => apply;

    /// <summary>The aggregate's pending timers and effects, with the changes of this turn.</summary>
    public AggregateMetadata Metadata { get; protected set; } = metadata;

    /// <summary>The number of the aggregate's last event before this turn. Null for event handlers, which must not depend on it.</summary>
    public long? Sequence { get; set; }

    /// <summary>The metadata of the command; null for none.</summary>
    public IReadOnlyDictionary<string, string>? CommandMetadata { get; init; }

    /// <summary>True in the replay of a command that an earlier release has logged. It must fail where it has failed before.</summary>
    public bool IsOfLoggedCommand { get; init; }

    /// <summary>True once an asynchronous handler has returned. Work that it has left running must not use the turn.</summary>
    public bool HasEnded { get; set; }

    /// <summary>
    /// The results for <see cref="IsTimerActive"/>, one byte each, in the order of the calls. Further calls return false.
    /// </summary>
    public ReadOnlyMemory<byte> TimerAnswers { get; init; }

    /// <summary>
    /// Returns the shard's name for an aggregate's timer. The length separates the id from the key, whatever they contain.
    /// </summary>
    public static string TimerName(string id, string key) => $"{id.Length}:{id}{key}";

    public virtual bool IsTimerActive(string key) => _nextAnswer < TimerAnswers.Length && TimerAnswers.Span[_nextAnswer++] != 0;

    public virtual void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
    }

    public virtual void CancelTimer(string key)
    {
    }

    public virtual void StartEffect(object message, bool isOrdered)
    {
    }

    public virtual void Tell(PendingTell tell)
    {
    }

    /// <summary>Cancels the user's timers. Effects and results that wait for a retry or an operator stay.</summary>
    public void CancelAllTimers()
    {
        foreach (var key in Metadata.Timers ?? [])
        {
            if (!WorkKeys.IsOfResult(key))
                CancelTimer(key);
        }
    }

    /// <summary>Cancels all timers, and discards all failed work.</summary>
    public void End()
    {
        foreach (var key in Metadata.Timers ?? [])
            CancelTimer(key);
    }
}
