using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects members whose results depend on the operating system, its libraries or the processor. They agree on identical nodes, and fail
/// once a log is applied on another image or machine.
/// </summary>
internal static class PlatformDetector
{
    // IEEE 754 prescribes the results of arithmetic, Sqrt, FusedMultiplyAdd and rounding to whole numbers, but not of these.
    private const string InexactFunctions = "Acos Acosh AcosPi Asin Asinh AsinPi Atan Atan2 Atan2Pi Atanh AtanPi Cbrt Cos Cosh CosPi Exp "
        + "Exp10 Exp10M1 Exp2 Exp2M1 ExpM1 Hypot Log Log10 Log10P1 Log2 Log2P1 LogP1 Pow RootN Sin SinCos SinCosPi Sinh SinPi Tan Tanh "
        + "TanPi FromPolarCoordinates Phase ReciprocalEstimate ReciprocalSqrtEstimate MultiplyAddEstimate ConvertToIntegerNative "
        + "ClampNative MaxNative MinNative";

    private static readonly ILookup<string, (string Type, Rule Rule)> ByName = new (Rule Rule, string Types, string Members)[]
    {
        (Catalogue.PlatformMath, "Math MathF Double Single Half Numerics.Complex", InexactFunctions),
        (Catalogue.PlatformMath, "Numerics.BigInteger", "Log Log10"),
        (Catalogue.PlatformNewLine, "Environment", "NewLine"),
        (Catalogue.PlatformNewLine, "Text.StringBuilder", "AppendLine"),
        (Catalogue.PlatformNewLine, "String", "ReplaceLineEndings"),
        (Catalogue.PlatformNewLine, "IO.TextWriter IO.StringWriter", "WriteLine"),
        (Catalogue.PlatformPath, "IO.Path", "Combine Join DirectorySeparatorChar PathSeparator VolumeSeparatorChar GetDirectoryName "
            + "GetFileName GetFileNameWithoutExtension GetFullPath GetPathRoot GetRelativePath GetInvalidFileNameChars GetInvalidPathChars "
            + "IsPathRooted IsPathFullyQualified"),
        (Catalogue.PlatformIcu, "StringComparer StringComparison", "InvariantCulture InvariantCultureIgnoreCase"),
        (Catalogue.PlatformIcu, "StringComparer", "Create"),
        (Catalogue.PlatformIcu, "Globalization.CompareInfo", "Compare GetSortKey IndexOf LastIndexOf IsPrefix IsSuffix"),
        (Catalogue.PlatformIcu, "Globalization.CultureInfo", ".ctor GetCultureInfo GetCultures CreateSpecificCulture"),
        (Catalogue.PlatformIcu, "Globalization.RegionInfo", ".ctor"),
        (Catalogue.PlatformTimeZones, "TimeZoneInfo", "FindSystemTimeZoneById TryFindSystemTimeZoneById ConvertTimeBySystemTimeZoneId "
            + "GetSystemTimeZones TryConvertIanaIdToWindowsId TryConvertWindowsIdToIanaId"),
    }.SelectMany(static row =>
        from type in row.Types.Split(' ') from name in row.Members.Split(' ') select (Name: name, Type: "System." + type, row.Rule))
        .ToLookup(static member => member.Name, static member => (member.Type, member.Rule), StringComparer.Ordinal);

    public static Finding? Of(IOperation operation, Code code)
    {
        ISymbol? member = operation switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation creation => creation.Constructor,
            IMemberReferenceOperation reference => reference.Member,
            _ => null,
        };
        if (member is null || ByName[member.Name].FirstOrDefault(known => member.ContainingType.Is(known.Type)).Rule is not { } rule
            || (rule == Catalogue.PlatformIcu && !code.HasCultures) || IsPortable(operation))
            return null;
        return new Finding(rule, operation);
    }

    private static bool IsPortable(IOperation operation) => operation switch
    {
        IInvocationOperation { TargetMethod.Name: "Pow", Arguments: { Length: 2 } arguments } =>
            IsExactPower(arguments[0].Value, arguments[1].Value),
        IInvocationOperation { TargetMethod.Name: "GetCultureInfo", Arguments: { Length: > 0 } arguments } =>
            arguments[0].Value.ConstantValue.Value is "",
        IInvocationOperation call when call.Arguments.Any(static argument => argument.Value is IFieldReferenceOperation
        {
            Field: { Name: "Ordinal" or "OrdinalIgnoreCase", ContainingType.Name: "CompareOptions" },
        }) => true,
        IInvocationOperation { TargetMethod.Name: "ReplaceLineEndings" } call => call.Arguments.Length > 0,

        // Other writers, such as the console's, are for diagnostic output.
        IInvocationOperation { TargetMethod.Name: "WriteLine" } call => !(call.Instance?.Type).Is("System.IO.StringWriter"),
        IObjectCreationOperation { Arguments: { Length: > 0 } arguments } => arguments[0].Value.ConstantValue.Value is "",
        _ => false,
    };

    /// <summary>Returns true for a whole power of two, and for whole constants whose power needs no rounding, such as 1024 cubed.</summary>
    private static bool IsExactPower(IOperation number, IOperation exponent) =>
        (number.ConstantValue.Value, exponent.ConstantValue.Value) switch
        {
            (double x, double y and >= 0) when x % 1 == 0 && y % 1 == 0 && Math.Abs(Math.Pow(x, y)) < 1L << 53 => true,
            (2d or 2f, _) =>
                exponent.WithoutConversions().Type?.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64,
            _ => false,
        };
}
