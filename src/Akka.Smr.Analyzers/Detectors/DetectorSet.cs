using System.Collections.Immutable;
using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Runs all detectors of non-determinism.</summary>
internal static class DetectorSet
{
    /// <summary>Adds the findings for an operation, excluding those of its children.</summary>
    public static void Detect(IOperation operation, Code code, ImmutableArray<Finding>.Builder findings)
    {
        if ((ApiDetector.Of(operation) ?? RandomDetector.Of(operation) ?? StaticStateDetector.Of(operation)
            ?? HashCodeDetector.Of(operation) ?? TimeZoneDetector.Of(operation)) is { } finding)
            findings.Add(finding);
        if ((PlatformDetector.Of(operation, code) ?? RuntimeDetector.Of(operation)) is { } platform)
            findings.Add(platform);
        if (DecisionDetector.Of(operation) is { } decision)
            findings.Add(decision);
        if (CommandContextDetector.Of(operation) is { } commandContext)
            findings.Add(commandContext);
        if (OrderDetector.Of(operation, code) is { } order)
            findings.Add(order);
        findings.AddRange(DigestedCollectionDetector.Of(operation, code));
        if (code.HasCultures && (FormattingDetector.Of(operation) ?? StringComparisonDetector.Of(operation)) is { } text)
            findings.Add(text);
    }
}
