using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Marks sources of random numbers. One that was seeded in the same command is none: it gives the same numbers everywhere. One that is
/// kept in a field is, whatever its seed: it is in no snapshot.
/// </summary>
internal static class RandomDetector
{
    private const string Random = "System.Random";

    public static Finding? Of(IOperation operation)
    {
        if (!operation.Type.IsOrDerivesFrom(Random))
            return null;
        var isSource = operation switch
        {
            IObjectCreationOperation creation => creation.Arguments.Length == 0,
            IPropertyReferenceOperation or IFieldReferenceOperation => operation.Parent is not IAssignmentOperation assignment || assignment.Target != operation,
            _ => false,
        };
        return isSource && !IsOnlyKept(operation) ? new Finding(Catalogue.Chance, operation, FixOf(operation)) : null;
    }

    /// <summary>What is put into a field does no harm there. Where it is drawn from, it is marked.</summary>
    private static bool IsOnlyKept(IOperation source) => source.Parent switch
    {
        IFieldInitializerOperation or IPropertyInitializerOperation => true,
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation } => true,
        ICoalesceOperation or IConversionOperation => IsOnlyKept(source.Parent),
        _ => false,
    };

    /// <summary>The replicated source has the methods that are used most.</summary>
    private static Fix? FixOf(IOperation source) => source.Parent is IInvocationOperation call && call.Instance == source && (call.TargetMethod.Name, call.Arguments.Length) is
        ("Next", 1) or ("Next", 2) or ("NextInt64", 1) or ("NextDouble", 0) or ("NextBytes", 1)
            ? new Fix(FixKind.Replace, "Apply.Random")
            : null;
}
