using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects the members of an aggregate that are valid only while it handles a request. An upgrade has no such context of its own: it runs
/// in whichever command or query activates the aggregate, or in a snapshot. The members are reported even if they are only logged, because
/// they can throw in a snapshot.
/// </summary>
internal static class CommandContextDetector
{
    public static Finding? Of(IOperation operation) =>
        operation is IPropertyReferenceOperation { Property: { Name: "Apply" or "Timers" or "Effects" or "Id" } property, Parent: not INameOfOperation }
        && property.ContainingType.Is("Akka.Smr.Aggregates.AggregateBase")
            ? new Finding(Catalogue.CommandContext, operation) { SkipsFlowCheck = true }
            : null;
}
