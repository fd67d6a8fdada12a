using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects sources of random numbers. A generator that is seeded in the same command is allowed, because it yields the same numbers on
/// every replica. A generator in a field is reported whatever its seed, because snapshots do not include it.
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
            IPropertyReferenceOperation or IFieldReferenceOperation =>
                operation.Parent is not IAssignmentOperation assignment || assignment.Target != operation,
            _ => false,
        };
        return isSource && !IsOnlyStored(operation) ? new Finding(Catalogue.RandomNumbers, operation, FixOf(operation)) : null;
    }

    /// <summary>Storing a generator in a field is harmless. It is reported where numbers are drawn from it.</summary>
    private static bool IsOnlyStored(IOperation source) => source.Parent switch
    {
        IFieldInitializerOperation or IPropertyInitializerOperation => true,
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation } => true,
        ICoalesceOperation or IConversionOperation => IsOnlyStored(source.Parent),
        _ => false,
    };

    /// <summary>Offers a fix for the most common methods, which the replicated generator also has.</summary>
    private static Fix? FixOf(IOperation source) => source.Parent is IInvocationOperation call && call.Instance == source
        && (call.TargetMethod.Name, call.Arguments.Length) is
        ("Next", 1) or ("Next", 2) or ("NextInt64", 1) or ("NextDouble", 0) or ("NextBytes", 1)
            ? new Fix(FixKind.Replace, "Apply.Random")
            : null;
}
