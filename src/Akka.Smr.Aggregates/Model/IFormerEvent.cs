namespace Akka.Smr.Aggregates;

/// <summary>
/// An event of a type that is no longer made. Keep the type as it was, and let it say what it is today: then events from its time are read for good, by whoever
/// can read the type.
/// <code>
/// public sealed record Placed(decimal Total) : IFormerEvent
/// {
///     public object Today() => new PlacedInCurrency(Total, "EUR");
/// }
/// </code>
/// </summary>
public interface IFormerEvent
{
    /// <summary>The same event as one of today. It may be a former one itself, which is asked in turn.</summary>
    object Today();
}
