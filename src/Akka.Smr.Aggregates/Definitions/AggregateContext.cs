using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// The context of the aggregate whose command or query is being handled. Its timers and effects go into the shard's scheduled work, which
/// is rolled back if the command fails. This class tracks which of them belong to the aggregate.
/// </summary>
internal sealed class AggregateContext(AggregateDefinition definition)
{
    private static readonly ImmutableSortedSet<string> None = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    private StateMachineApi? _shard;
    private ApplyContext? _apply;
    private ReplicatedEffects? _effects;
    private string? _id;

    // The timers and effects of imported events have already run in the source system, so they are not started again.
    private bool _isImporting;

    public string Id =>
        _id ?? throw new InvalidOperationException("An aggregate's Id is available only while a command or a query is handled.");

    public ApplyContext Apply =>
        _apply ?? throw new InvalidOperationException("Apply can be used only in the handlers of a started aggregate.");

    public ReplicatedEffects Effects =>
        _effects ?? throw new InvalidOperationException("Effects can be used only in the handlers of a started aggregate.");

    /// <summary>The aggregate's pending timers and effects. Handlers change it.</summary>
    public AggregateMetadata Metadata { get; private set; }

    /// <summary>Attaches the context to the shard that hosts the aggregates.</summary>
    public void Attach(StateMachineApi shard, ApplyContext apply, ReplicatedEffects effects) =>
        (_shard, _apply, _effects) = (shard, apply, effects);

    /// <summary>Makes an aggregate the current one.</summary>
    public void Enter(string id, AggregateMetadata metadata, bool isImporting) =>
        (_id, Metadata, _isImporting) = (id, metadata, isImporting);

    public void Exit() => _id = null;

    public void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(message);
        if (definition.Handlers.Find(message.GetType()) is not { IsQuery: false })
            throw new InvalidOperationException(
                $"Cannot start the timer: its message has no command handler. "
                + $"Declare Command<{message.GetType().Name}>(...) in the constructor.");
        if (_isImporting)
            return;
        var timer = new AggregateTimer(Id, message, key, interval > TimeSpan.Zero);
        Shard.StartTimer(TimerName(Id, key), timer, delay, interval);
        Metadata = Metadata with { Timers = (Metadata.Timers ?? None).Add(key) };
    }

    public bool IsTimerActive(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return !_isImporting && Shard.IsTimerActive(TimerName(Id, key));
    }

    public void CancelTimer(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_isImporting)
            return;
        Shard.CancelTimer(TimerName(Id, key));
        Metadata = Metadata.Without(key);
    }

    public void CancelAllTimers()
    {
        if (_isImporting)
            return;
        foreach (var key in Metadata.Timers ?? None)
            Shard.CancelTimer(TimerName(Id, key));
        Metadata = Metadata with { Timers = null };
    }

    public void StartEffect(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (definition.Handlers.Find(typeof(EffectGivenUp)) is not { IsQuery: false })
            throw new InvalidOperationException(
                $"Cannot run effect {message.GetType().Name}: the aggregate has no handler for effects that get no reply. "
                + $"Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        if (_isImporting)
            return;
        Shard.StartEffect(new AggregateEffect(Id, message, Metadata.CreatedAtIndex));
        Metadata = Metadata with { PendingEffects = Metadata.PendingEffects + 1 };
    }

    private StateMachineApi Shard =>
        _shard ?? throw new InvalidOperationException("Timers and Effects can be used only in the handlers of a started aggregate.");

    // The length prefix separates the id from the key, whatever characters they contain.
    private static string TimerName(string id, string key) => $"{id.Length}:{id}{key}";
}
