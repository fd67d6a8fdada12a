using System.Runtime.CompilerServices;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Copies states for event handlers, by the rule of the shard's feature level.</summary>
/// <remarks>
/// Below <see cref="Feature.CopiedDelegates"/>, a copy's delegates act on an earlier state, as in version 1.2.0. That loses changes, but
/// the logged hashes and the snapshots are of those states, and a replica that recovered the changes in its log would differ from one
/// that has a later snapshot. From that level on, such a state is first read back, as if it had been passivated.
/// </remarks>
internal sealed class StateCopies(object? initial, StateMachineApi shard, EntityStateCodec codec)
{
    // The states whose delegates may act on an earlier state, each with its deserialized copy once that is needed.
    private readonly ConditionalWeakTable<object, StrongBox<object?>> _misbound = [];

    private bool SharesDelegates => !shard.Has(Feature.CopiedDelegates);

    // Shared delegates change the object from which a copy was made, and the initial state must survive that.
    private object? ExpendableInitial => field ??= StateCopy.Of(initial);

    /// <summary>Returns a state whose delegates act on itself, if the level permits that. Throws if it cannot be serialized.</summary>
    public object? Rebound(object? state) => state is not null && _misbound.TryGetValue(state, out var read) && !SharesDelegates
        ? read.Value ??= codec.Decode(codec.Encode(state, omitsMembers: false, omitsComparers: false))
        : state;

    /// <summary>Copies the state of a record, or the initial state for null. The flags are those of <see cref="StateCopy"/>.</summary>
    public object? ForEvents(AggregateRecord? record, out bool hasDelegates, out bool hasServices)
    {
        var shares = SharesDelegates;
        var original = record is not null ? Rebound(record.State) : shares ? ExpendableInitial : initial;
        var copy = StateCopy.Of(original, shares, out hasDelegates, out hasServices);
        if (shares && hasDelegates)
            _misbound.TryAdd(copy!, new());
        return copy;
    }

    /// <summary>Records that event handlers have made one state from another, and may have passed its delegates on.</summary>
    public void Derive(object? before, object? after)
    {
        if (before is not null && after is not null && _misbound.TryGetValue(before, out _))
            _misbound.TryAdd(after, new());
    }
}
