using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Extensibility;
using Akka.Smr.Fidelity;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Refuses events whose handlers reach the original state through something that its copy shares, such as a task's function. The
/// leader deserializes the state twice, and compares the result on one object with that on a copy of the other.
/// </summary>
internal sealed class CopyTrial(
    AggregateBase aggregate, StateMachineApi shard, TrialRuns runs, Akka.Serialization.Serialization serialization)
{
    private readonly TrialSchedule _schedule = new();

    /// <summary>Throws <see cref="InvalidOperationException"/> if the events have another result on a copy of the state.</summary>
    /// <param name="state">The state before the events.</param>
    /// <param name="events">The events.</param>
    /// <param name="turn">The current turn, which the trial does not affect.</param>
    /// <param name="sharesDelegates">True if the copy shares delegates and comparers, because of the feature level.</param>
    /// <param name="hasDelegates">True if the state has delegates. Every event is tried while the copy shares them.</param>
    public void Run(object? state, object[] events, AggregateTurn turn, bool sharesDelegates, bool hasDelegates)
    {
        if (!((sharesDelegates && hasDelegates) || _schedule.AreDue(events)) || Passes(state!, events, turn, sharesDelegates))
            return;
        _schedule.OnFailed(events);
        var (name, feature) = (aggregate.Definition.StateType.Name, Feature.CopiedDelegates);
        throw new InvalidOperationException(
            $"The handler of {events[0].GetType().Name} gives another result on a copy of {name} than on the original. " + (sharesDelegates
                ? $"{feature.Name} needs feature level {feature.Level}, because version 1.2.0 would lose the change. Upgrade all nodes, "
                    + "and remove akka.smr-upgrade.hold-feature-level."
                : "A delegate that no copy can keep apart still acts on the original, such as that of a task. Keep the "
                    + $"delegate in a field or collection of {name}, or call the method directly."));
    }

    private bool Passes(object state, object[] events, AggregateTurn turn, bool sharesDelegates)
    {
        try
        {
            var bytes = EntityMessages.EncodeDecided(serialization, shard, state);
            var expected = runs.ResultOf(EntityMessages.DecodeDecided(serialization, bytes), events, turn);
            var original = EntityMessages.DecodeDecided(serialization, bytes)!;
            var before = sharesDelegates ? EntityMessages.EncodeDecided(serialization, shard, original) : null;
            var actual = runs.ResultOf(StateCopy.Of(original, sharesDelegates, out _, out _), events, turn);

            // Only getters show the variables of a shared closure. A change to them would reach other aggregates.
            return StateHasher.AreEqual(expected, actual)
                && (before is null || before.SequenceEqual(EntityMessages.EncodeDecided(serialization, shard, original)));
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The handler throws in the real run too, or the state does not survive serialization, which other checks report.
            return true;
        }
    }
}
