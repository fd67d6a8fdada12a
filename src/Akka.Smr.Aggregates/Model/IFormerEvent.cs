namespace Akka.Smr.Aggregates;

/// <summary>
/// An event of a type that is no longer written. Keep the type unchanged and implement the conversion to the current type. Old events then
/// stay readable for any reader that can deserialize the type.
/// The aggregate gets the converted event too, unless it has a handler for exactly the former type, or none for the result.
/// </summary>
/// <example>
/// <code>
/// public sealed record Placed(decimal Total) : IFormerEvent
/// {
///     public object Today() => new PlacedInCurrency(Total, "EUR");
/// }
/// </code>
/// </example>
public interface IFormerEvent
{
    /// <summary>Converts the event to a newer type. If the result is also an <see cref="IFormerEvent"/>, it is converted in turn.</summary>
    object Today();
}
