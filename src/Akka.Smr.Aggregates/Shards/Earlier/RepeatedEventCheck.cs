using System.Numerics;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards.Earlier;

/// <summary>
/// Finds an aggregate root that applies the events that it raises, in the replay of a logged command. Handlers get no copy of the state
/// there, so each event would count twice. A copy for every command would slow all other programs, so an aggregate is checked only when it
/// has no events, or 1, 2, 4 and so on.
/// </summary>
internal sealed class RepeatedEventCheck(ShardContext shard)
{
    /// <summary>Copies the current state before a command's handler runs. Returns null if the command is not to be checked.</summary>
    public object? Begin(AggregateRecord? record)
    {
        var sequence = record?.Sequence ?? 0;
        var isDue = (sequence == 0 || BitOperations.IsPow2(sequence)) && shard.Api.CommandHas(Feature.RepeatedEventCheck);
        var copy = isDue ? StateCopy.Of(shard.Aggregate.State) : null;
        return ReferenceEquals(copy, shard.Aggregate.State) ? null : copy;
    }

    /// <summary>Returns the reason to fail a command whose handler has run; null if its events may be applied.</summary>
    /// <param name="before">The result of <see cref="Begin"/>.</param>
    /// <param name="events">The events of the decision.</param>
    /// <param name="turn">The command's turn.</param>
    public string? FindRefusal(object before, IReadOnlyList<object> events, AggregateTurn turn)
    {
        var after = shard.Aggregate.State;
        var hasChanged = events.Count > 0 && shard.Hasher.IsChanged(before, after);
        if (!hasChanged)
            return null;
        try
        {
            var hasApplied = !shard.Hasher.IsChanged(shard.Trials.ResultOf(StateCopy.Of(before), [.. events], turn), after);
            var wouldRepeat = hasApplied && shard.Hasher.IsChanged(shard.Trials.ResultOf(StateCopy.Of(after), [.. events], turn), after);
            return wouldRepeat
                ? $"The handler has applied {events[0].GetType().Name} to its {shard.Definition.StateType.Name} already, and a region that "
                    + $"still replicates commands would apply it again. Switch the region with {LoggedTexts.SwitchMethod}."
                : null;
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            // The event handler relies on the command handler's change, or throws in the real run too.
            return null;
        }
        finally
        {
            shard.Aggregate.State = after;
        }
    }
}
