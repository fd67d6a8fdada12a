using System.Collections.Immutable;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>What is known of an aggregate beside its state and its events.</summary>
/// <param name="Born">The index of the command by which it came to be: it tells this aggregate from others that had the same id.</param>
/// <param name="Calls">How many of its calls to the outside are not answered.</param>
/// <param name="Timers">The names of its timers; null for none.</param>
internal readonly record struct AggregateMetadata(long Born, int Calls, ImmutableSortedSet<string>? Timers)
{
    /// <summary>Up to which event it has come from another system; zero for one that has begun here.</summary>
    public long Arrived { get; init; }

    /// <summary>Whether more is to come from there.</summary>
    public bool IsArriving { get; init; }

    public bool IsEmpty => Calls == 0 && Timers is null;

    /// <summary>The same without a timer.</summary>
    public AggregateMetadata Without(string timer) => this with { Timers = Timers?.Remove(timer) is { Count: > 0 } left ? left : null };
}
