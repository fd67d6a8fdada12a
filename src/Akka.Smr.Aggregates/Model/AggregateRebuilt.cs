using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The event that a rebuild persists when it replaces an aggregate's state. The aggregate needs no handler for it. A projection that copies
/// values from the state should read that state again, and any other should skip the event.
/// </summary>
public sealed record AggregateRebuilt : IRegionMessage
{
    /// <summary>The event's only tag.</summary>
    public const string Tag = "aggregate-rebuilt";
}
