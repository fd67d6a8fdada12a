using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Detects the creation of local times. Checking whether a time is local is allowed.</summary>
internal static class TimeZoneDetector
{
    public static Finding? Of(IOperation operation) =>
        operation is IFieldReferenceOperation { Field: { Name: "Local" } field, Parent: IArgumentOperation }
            && field.ContainingType.Is("System.DateTimeKind")
            ? new Finding(Catalogue.TimeZone, operation)
            : null;
}
