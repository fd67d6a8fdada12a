namespace Akka.Smr;

/// <summary>
/// Declares the name that a type, property, field, enum member or constructor parameter had before it was renamed or moved. Stored JSON
/// with that name stays readable. The name is also still written, so nodes that run the previous code read new data, and replayed commands
/// produce the same bytes. Keep the attribute unchanged when you rename or move the same thing again.
/// </summary>
/// <remarks>
/// The name of a type is its full name, optionally with its assembly: <c>Billing.Deposit</c>, <c>Billing.Account+Opened</c> or
/// <c>Billing.Deposit, Billing.Contracts</c>. A name without a namespace, such as <c>Deposit</c>, keeps the namespace or the enclosing
/// type. <c>global::Deposit</c> names the global namespace. Nested types follow their enclosing type. A generic type is named without its
/// arguments.
/// </remarks>
/// <param name="name">The first name under which data was stored. It is read and written.</param>
/// <param name="otherNames">Further names under which data was stored. They are only read.</param>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Enum | AttributeTargets.Interface | AttributeTargets.Property
    | AttributeTargets.Field | AttributeTargets.Parameter,
    Inherited = false)]
public sealed class FormerNameAttribute(string name, params string[] otherNames) : Attribute
{
    /// <summary>The first name under which data was stored. It is read and written.</summary>
    public string Name => name;

    /// <summary>Further names under which data was stored. They are only read.</summary>
    public IReadOnlyList<string> OtherNames => otherNames ?? [];
}
