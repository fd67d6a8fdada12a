using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>The rules about where data is kept and how it is changed. Code that loses data is a warning.</summary>
internal static class StateRules
{
    private const string Category = "Akka.Smr";

    /// <summary>Its arguments are the member, the stored type that contains it, and the advice.</summary>
    public static readonly DiagnosticDescriptor LostContent = new(
        "SMR0015", "A state, snapshot or event loses content when it is serialized",
        "'{0}' loses its content when '{1}' is serialized and read back: {2}", Category, DiagnosticSeverity.Warning, true);

    /// <summary>Its arguments are the code, and the consequence with the advice.</summary>
    public static readonly DiagnosticDescriptor Mutation = new(
        "SMR0016", "A handler mutates a state that it must not change", "'{0}' mutates the state, {1}", Category,
        DiagnosticSeverity.Warning, true);

    /// <summary>Its argument is the code.</summary>
    public static readonly DiagnosticDescriptor CopiedState = new(
        "SMR0017", "An aggregate's event handler mutates the state",
        "'{0}' mutates the state, which is correct but costs a copy of the state for each command: use records and immutable collections",
        Category, DiagnosticSeverity.Info, true);

    /// <summary>Its arguments are the field or variable, and the consequence with the advice.</summary>
    public static readonly DiagnosticDescriptor AggregateField = new(
        "SMR0018", "An aggregate or a table state machine keeps data in a field",
        "'{0}' {1}, or mark a cache with [Transient]", Category, DiagnosticSeverity.Warning, true);

    /// <summary>Its arguments are the attribute, its target, and the advice.</summary>
    public static readonly DiagnosticDescriptor IgnoredAttribute = new(
        "SMR0021", "An attribute of System.Text.Json has no effect on a replicated type",
        "System.Text.Json's [{0}] has no effect when '{1}' is replicated: {2}", Category, DiagnosticSeverity.Warning, true);

    /// <summary>Its arguments are the instance, and the cause with the advice.</summary>
    public static readonly DiagnosticDescriptor CopiedInstance = new(
        "SMR0023", "A static instance that is read back as a copy is compared by reference",
        "'{0}' is compared by reference, but is read back as a copy {1}", Category, DiagnosticSeverity.Warning, true);

    /// <summary>Its argument is the event.</summary>
    public static readonly DiagnosticDescriptor LostSubscriber = new(
        "SMR0024", "A subscription to an event of a stored type is lost",
        "The subscribers of '{0}' are not stored, so a restored replica does not call this one: subscribe again in an [OnDeserialized] "
        + "method, or call it directly",
        Category, DiagnosticSeverity.Warning, true);
}
