using Akka.Smr.Protocol.Serialization;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines.Scheduling;

/// <content>The operations for a group that replicates decisions, each of which names the timer or effect that it consumes.</content>
internal sealed partial class ScheduledWork
{
    /// <summary>The state of the group's decisions, which is saved with the scheduled work.</summary>
    public DecisionState Decisions { get; } = new();

    /// <summary>True while a restored group waits for an operator to resume its timers and effects.</summary>
    public bool IsSuspended => _isSuspended;

    public bool HasTimer(string key) => _timers.Find(key) is not null;

    /// <summary>Returns false if a timer has fired, or has been cancelled or replaced.</summary>
    public bool IsPending(PendingTimer timer) => ReferenceEquals(_timers.Find(timer.Key), timer);

    public bool IsPending(WorkId effect) => _effects.ContainsKey(effect);

    /// <summary>Returns the command to run for an effect's result, or null if the effect is not pending.</summary>
    public ReadOnlyMemory<byte>? CommandFor(in EffectResult result) => _effects.TryGetValue(result.EffectId, out var effect)
        ? GivenUpCodec.Complete(result.Command, effect.Message)
        : default(ReadOnlyMemory<byte>?);

    /// <summary>Removes a timer, or schedules the next run of a periodic one.</summary>
    public void FireTimer(string key, long nowTicks)
    {
        _hasUpdate = true;
        if (_timers.Remove(key) is { IntervalTicks: > 0 } periodic)
            _timers.Put(periodic.After(Math.Max(nowTicks, periodic.DueTicks), saturate: true));
    }
}
