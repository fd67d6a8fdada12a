namespace Akka.Smr.Aggregates.Protocol;

/// <summary>How a shard knows the state with which an aggregate has begun.</summary>
internal enum StartKind
{
    /// <summary>The first event is from below <see cref="Feature.StartStates"/>, so the state is the most probable one.</summary>
    Assumed = 0,

    /// <summary>The first event names the state.</summary>
    Recorded = 1,

    /// <summary>The first event names another state than the initial one, which the shard lacks or this code cannot read.</summary>
    Lost = 2,
}

/// <summary>The fields of an aggregate's first event that determine its start state.</summary>
/// <param name="StartId">See <see cref="StartStates.IdOf"/>; zero if the event has none.</param>
/// <param name="UtcTicks">See <see cref="AggregateEvent.At"/>.</param>
internal sealed record FirstEvent(ulong StartId, long UtcTicks);

/// <summary>A shard's answer about the start state of an aggregate.</summary>
/// <param name="Kind">How the shard knows it.</param>
/// <param name="Version">See <see cref="StartState.Version"/>.</param>
/// <param name="Bytes">The serialized state; empty for the reader's own initial state.</param>
internal sealed record StartReport(StartKind Kind, int Version, byte[] Bytes)
{
    /// <summary>The answer of a shard that has recorded no start state.</summary>
    public static StartReport Unknown { get; } = new(StartKind.Assumed, 0, []);

    /// <summary>The aggregate's present state, against which a start state can be checked; null if there is none.</summary>
    public StateSummary? Present { get; init; }
}

/// <summary>The hashes of an aggregate's state, and of the events that have led to it.</summary>
/// <param name="Sequence">The sequence number of the last event.</param>
/// <param name="EventHash">The running hash of the events.</param>
/// <param name="Shape">The hash of the state's types.</param>
/// <param name="Value">The hash of its content.</param>
/// <param name="NullMembers">The names of its members that are null.</param>
/// <param name="InitialId">The id of the shard's initial state. A reader with another one may have other types.</param>
internal sealed record StateSummary(
    long Sequence, ulong EventHash, uint Shape, uint Value, IReadOnlyList<string> NullMembers, ulong InitialId)
{
    /// <summary>True if events were imported. Their handlers have seen the time of the import, and not that of the event.</summary>
    public bool IsImported { get; init; }
}
