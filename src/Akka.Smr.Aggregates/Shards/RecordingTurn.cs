using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The turn of a command that the leader decides. It records timers and effects for the decision, and changes nothing.</summary>
internal sealed class RecordingTurn(string id, AggregateMetadata metadata, ApplyContext apply) : AggregateTurn(id, metadata, apply)
{
    /// <summary>The timers that were started, and with a null message those that were cancelled, in order.</summary>
    public List<(string Key, object? Message, TimeSpan Delay, TimeSpan Interval)>? Timers { get; private set; }

    public List<(object Message, bool IsOrdered)>? Effects { get; private set; }

    public List<PendingTell>? Tells { get; private set; }

    /// <summary>Collects the results of <see cref="IsTimerActive"/> while it is set.</summary>
    public List<byte>? Answers { get; set; }

    public override bool IsTimerActive(string key)
    {
        var isActive = Metadata.Timers?.Contains(key) == true;
        Answers?.Add(isActive ? (byte)1 : (byte)0);
        return isActive;
    }

    public override void StartTimer(string key, object message, TimeSpan delay, TimeSpan interval)
    {
        var effective = TimerDelays.Effective(delay);
        DiscardSetAside(key);
        (Timers ??= []).Add((key, message, effective, interval));
        Metadata = Metadata.With(key);
    }

    public override void CancelTimer(string key)
    {
        DiscardSetAside(key);
        (Timers ??= []).Add((key, null, default, default));
        Metadata = Metadata.Without(key);
    }

    public override void StartEffect(object message, bool isOrdered) => (Effects ??= []).Add((message, isOrdered));

    public override void Tell(PendingTell tell) => (Tells ??= []).Add(tell);

    /// <summary>Takes over what an asynchronous handler has recorded in its own turn.</summary>
    public void Continue(RecordingTurn earlier)
    {
        (Timers, Effects, Tells) = (earlier.Timers?.ToList(), earlier.Effects?.ToList(), earlier.Tells?.ToList());
        Metadata = Metadata with { Timers = earlier.Metadata.Timers };
    }

    /// <summary>An operator must not retry a timer that the aggregate has cancelled or replaced since.</summary>
    private void DiscardSetAside(string key)
    {
        if (WorkKeys.FindSetAside(Metadata, key) is { } setAside)
            CancelTimer(setAside);
    }
}
