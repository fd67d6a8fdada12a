using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The event that ends an aggregate when it is erased. It is the only event of the aggregate that a purge leaves. A
/// projection that receives it should delete what it has stored about the aggregate.
/// </summary>
public sealed record AggregateErased : IRegionMessage
{
    /// <summary>The event's only tag.</summary>
    public const string Tag = "aggregate-erased";
}
