using System.Collections.Immutable;
using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Runs all detectors of non-determinism.</summary>
internal static class DetectorSet
{
    /// <summary>Adds the findings for an operation, excluding those of its children.</summary>
    public static void Judge(IOperation operation, Code code, ImmutableArray<Finding>.Builder marks)
    {
        if ((ApiMarks.Of(operation) ?? RandomDetector.Of(operation) ?? StaticMarks.Of(operation) ?? HashCodeMarks.Of(operation) ?? TimeZoneMarks.Of(operation)) is { } mark)
            marks.Add(mark);
        if (TurnMarks.Of(operation) is { } turn)
            marks.Add(turn);
        if (OrderMarks.Of(operation, code) is { } order)
            marks.Add(order);
        marks.AddRange(DigestedMarks.Of(operation, code));
        if (code.HasCultures && (TextMarks.Of(operation) ?? ComparisonMarks.Of(operation)) is { } text)
            marks.Add(text);
    }
}
