using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Marks what an aggregate has only while it is its turn. An upgrade has no turn of its own: it runs in whichever command or query wakes the aggregate, or
/// in a snapshot. Even a log may not be told of it, for there it can throw.
/// </summary>
internal static class TurnMarks
{
    public static Finding? Of(IOperation operation) =>
        operation is IPropertyReferenceOperation { Property: { Name: "Apply" or "Timers" or "Effects" or "Id" } property, Parent: not INameOfOperation }
        && property.ContainingType.Is("Akka.Smr.Aggregates.AggregateBase")
            ? new Finding(Catalogue.Turn, operation) { IsDeed = true }
            : null;
}
