using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Detects the creation of local times, and conversions that assume one. Checking whether a time is local is allowed.</summary>
internal static class TimeZoneDetector
{
    public static Finding? Of(IOperation operation) =>
        CreatesLocalTime(operation) || (ConvertedTime(operation) is { } time && time.Type.Is("System.DateTime") && !MentionsUtc(time))
            ? new Finding(Catalogue.TimeZone, operation)
            : null;

    private static bool CreatesLocalTime(IOperation operation) =>
        operation is IFieldReferenceOperation { Field: { Name: "Local" } field, Parent: IArgumentOperation }
        && field.ContainingType.Is("System.DateTimeKind");

    // These use the node's time zone unless the value's kind is UTC.
    private static IOperation? ConvertedTime(IOperation operation) => operation switch
    {
        IConversionOperation { OperatorMethod: { } method } cast when method.ContainingType.Is("System.DateTimeOffset") => cast.Operand,
        IObjectCreationOperation { Arguments.Length: 1 } made when made.Type.Is("System.DateTimeOffset") => made.Arguments[0].Value,
        IInvocationOperation { TargetMethod.Name: "ConvertTimeToUtc", Arguments.Length: 1 } call
            when call.TargetMethod.ContainingType.Is("System.TimeZoneInfo") => call.Arguments[0].Value,
        _ => null,
    };

    private static bool MentionsUtc(IOperation time) => time.DescendantsAndSelf().OfType<IMemberReferenceOperation>().Any(static one =>
        one.Member.Name is "Utc" or "UtcDateTime" or "UnixEpoch" || (one.Member.Name == "UtcNow" && one.Type.Is("System.DateTime")));
}
