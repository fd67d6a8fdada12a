using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// The aggregate whose command or query is handled, and what its handler asks of the shard. All of it stands on the shard's own agenda, which takes it back
/// if the command fails; here is kept which of that is this aggregate's.
/// </summary>
internal sealed class AggregateContext(AggregateDefinition definition)
{
    private static readonly ImmutableSortedSet<string> None = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    private StateMachineApi? _shard;
    private ApplyContext? _apply;
    private ReplicatedEffects? _effects;
    private string? _id;

    // Events that have happened elsewhere have had their timers and calls there: none is started again.
    private bool _isOfPast;

    public string Id => _id ?? throw new InvalidOperationException("An aggregate has an id while its command or query is handled, and at no other time.");

    public ApplyContext Apply => _apply ?? throw new InvalidOperationException("Apply can be used in the handlers of an aggregate that was started.");

    public ReplicatedEffects Effects => _effects ?? throw new InvalidOperationException("Effects can be used in the handlers of an aggregate that was started.");

    /// <summary>What the aggregate has under way. Handlers change it.</summary>
    public AggregateMetadata Metadata { get; private set; }

    /// <summary>The shard that holds the aggregates begins to use their class.</summary>
    public void Serve(StateMachineApi shard, ApplyContext apply, ReplicatedEffects effects) =>
        (_shard, _apply, _effects) = (shard, apply, effects);

    /// <summary>It is an aggregate's turn.</summary>
    public void Begin(string id, AggregateMetadata plans, bool isOfPast) => (_id, Metadata, _isOfPast) = (id, plans, isOfPast);

    public void End() => _id = null;

    public void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(message);
        if (definition.Handlers.Find(message.GetType()) is not { IsQuery: false })
            throw new InvalidOperationException($"A timer runs a command: declare Command<{message.GetType().Name}>(...) in the constructor.");
        if (_isOfPast)
            return;
        var timer = new AggregateTimer(Id, message, key, interval > TimeSpan.Zero);
        Shard.StartTimer(TimerName(Id, key), timer, delay, interval);
        Metadata = Metadata with { Timers = (Metadata.Timers ?? None).Add(key) };
    }

    public bool IsTimerActive(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return !_isOfPast && Shard.IsTimerActive(TimerName(Id, key));
    }

    public void CancelTimer(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_isOfPast)
            return;
        Shard.CancelTimer(TimerName(Id, key));
        Metadata = Metadata.Without(key);
    }

    public void CancelAllTimers()
    {
        if (_isOfPast)
            return;
        foreach (var key in Metadata.Timers ?? None)
            Shard.CancelTimer(TimerName(Id, key));
        Metadata = Metadata with { Timers = null };
    }

    public void Call(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (definition.Handlers.Find(typeof(EffectGivenUp)) is not { IsQuery: false })
            throw new InvalidOperationException($"What is to happen when nobody answers {message.GetType().Name}? Declare Command<{nameof(EffectGivenUp)}>(...) in the constructor.");
        if (_isOfPast)
            return;
        Shard.StartEffect(new AggregateCall(Id, message, Metadata.Born));
        Metadata = Metadata with { Calls = Metadata.Calls + 1 };
    }

    private StateMachineApi Shard =>
        _shard ?? throw new InvalidOperationException("Timers and Effects can be used in the handlers of an aggregate that was started.");

    // The length tells the id from the key, whatever is in them.
    private static string TimerName(string id, string key) => $"{id.Length}:{id}{key}";
}
