using System.Collections.Immutable;
using Akka.Smr.Analyzers.CallGraph;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Asks all who know something that makes replicas differ.</summary>
internal static class DetectorSet
{
    /// <summary>Adds what is to be said of an operation, its children not included.</summary>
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
