using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Refuses events whose handlers reach the original state through something that its copy shares, such as a task's function. The
/// leader deserializes the state twice, and compares the result on one object with that on a copy of the other.
/// </summary>
internal sealed class CopyTrial(AggregateBase aggregate, TrialRuns runs, Akka.Serialization.Serialization serialization)
{
    private readonly TrialSchedule _schedule = new();

    /// <summary>Throws <see cref="InvalidOperationException"/> if the events have another result on a copy of the state.</summary>
    /// <param name="state">The state before the events.</param>
    /// <param name="events">The events.</param>
    /// <param name="turn">The current turn, which the trial does not affect.</param>
    public void Run(object? state, object[] events, AggregateTurn turn)
    {
        if (!_schedule.AreDue(events) || Passes(state!, events, turn))
            return;
        _schedule.OnFailed(events);
        var name = aggregate.Definition.StateType.Name;
        throw new InvalidOperationException(
            $"The handler of {events[0].GetType().Name} gives another result on a copy of {name} than on the original. A delegate that no "
            + "copy can keep apart still acts on the original, such as that of a task. Keep the delegate in a field or collection of "
            + $"{name}, or call the method directly.");
    }

    private bool Passes(object state, object[] events, AggregateTurn turn)
    {
        try
        {
            var bytes = EntityMessages.EncodeDecided(serialization, state);
            var expected = runs.ResultOf(EntityMessages.DecodeDecided(serialization, bytes), events, turn);
            var actual = runs.ResultOf(StateCopy.Of(EntityMessages.DecodeDecided(serialization, bytes)), events, turn);
            return StateHasher.AreEqual(expected, actual);
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The handler throws in the real run too, or the state does not survive serialization, which other checks report.
            return true;
        }
    }
}
