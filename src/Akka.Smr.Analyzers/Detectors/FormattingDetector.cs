using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects numbers and dates that are formatted or parsed with the node's culture. Integers without a format string are allowed: all
/// cultures write the same digits and differ only in the minus sign.
/// </summary>
internal static class FormattingDetector
{
    private const string Invariant = "System.Globalization.CultureInfo.InvariantCulture";
    private const string Provider = "System.IFormatProvider";
    private const string Builder = "System.Text.StringBuilder";

    public static Finding? Of(IOperation operation) => operation switch
    {
        IInvocationOperation call when !call.TargetMethod.HasParameter(Provider) => OfCall(call, call.TargetMethod),
        IInterpolatedStringOperation text when text.Parts.Any(IsCultureSensitiveHole) => OfInterpolation(text),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Add, Type.SpecialType: SpecialType.System_String } sum =>
            OfOperand(sum.LeftOperand) ?? OfOperand(sum.RightOperand),
        _ => null,
    };

    private static Finding? OfCall(IInvocationOperation call, IMethodSymbol method)
    {
        var containingType = method.ContainingType;
        return method.Name switch
        {
            "ToString" when call.Instance is { } value && IsCultureSensitive(value.Type, call.Arguments.FirstOrDefault()?.Value) =>
                CreateFinding(call, -1),
            "Parse" or "TryParse" when method.IsStatic && IsCultureSensitive(containingType, null) => CreateFinding(call, 1),
            "Format" when containingType.SpecialType == SpecialType.System_String && HasCultureSensitiveArgument(call) =>
                CreateFinding(call, 0),
            "AppendFormat" when containingType.Is(Builder) && HasCultureSensitiveArgument(call) => CreateFinding(call, 0),
            "Append" when containingType.Is(Builder) && HasCultureSensitiveArgument(call) => new Finding(Catalogue.Formatting, call),
            "Concat" or "Join"
                when containingType.SpecialType == SpecialType.System_String && (HasCultureSensitiveArgument(call)
                    || method.TypeArguments.Any(type => IsCultureSensitive(type, null))) => new Finding(Catalogue.Formatting, call),
            "ToString" or "ToDecimal" or "ToDouble" or "ToSingle" or "ToDateTime"
                when containingType.Is("System.Convert") && IsCultureSensitiveConversion(call) => CreateFinding(call, -1),
            "ToUpper" or "ToLower" when containingType.SpecialType is SpecialType.System_String or SpecialType.System_Char
                && !method.HasParameter("System.Globalization.CultureInfo") =>
                new Finding(Catalogue.Formatting, call, new Fix(FixKind.Rename, method.Name + "Invariant")),
            _ => null,
        };
    }

    private static Finding CreateFinding(IInvocationOperation call, int at) =>
        new(Catalogue.Formatting, call, new Fix(FixKind.Argument, Invariant, at));

    private static Finding? OfInterpolation(IInterpolatedStringOperation text)
    {
        if (text.Parent is not IInterpolatedStringHandlerCreationOperation handler)
            return text.Type?.SpecialType == SpecialType.System_String
                && text.Parent is not IConversionOperation { Type.SpecialType: not SpecialType.System_String and not SpecialType.System_Object }
                ? new Finding(Catalogue.Formatting, text, new Fix(FixKind.Wrap, $"string.Create({Invariant})"))
                : null;

        // The method that receives the interpolation handler determines whether a culture is passed.
        IOperation? consumer = handler;
        while (consumer is IInterpolatedStringHandlerCreationOperation or IConversionOperation or IArgumentOperation)
            consumer = consumer.Parent;
        return consumer is IInvocationOperation call && call.TargetMethod.ContainingType.Is(Builder)
            && !call.TargetMethod.HasParameter(Provider) ? CreateFinding(call, 0) : null;
    }

    private static Finding? OfOperand(IOperation operand)
    {
        var value = operand.WithoutConversions();
        if (operand is not IConversionOperation || !IsCultureSensitive(value.Type, null))
            return null;
        var code = value.Syntax.ToString();
        var isSimple = value is IMemberReferenceOperation or ILocalReferenceOperation or IParameterReferenceOperation
            or IInvocationOperation;
        return new Finding(
            Catalogue.Formatting, value, new Fix(FixKind.Replace, $"{(isSimple ? code : $"({code})")}.ToString({Invariant})"));
    }

    private static bool IsCultureSensitiveHole(IInterpolatedStringContentOperation part) => part switch
    {
        IInterpolationOperation hole => IsCultureSensitive(hole.Expression.WithoutConversions().Type, hole.FormatString),
        IInterpolatedStringAppendOperation { AppendCall: IInvocationOperation { Arguments: { Length: > 0 } arguments } } =>
            IsCultureSensitive(
                arguments[0].Value.WithoutConversions().Type,
                arguments.FirstOrDefault(argument => argument.Parameter?.Name == "format" && !argument.IsImplicit)?.Value),
        _ => false,
    };

    private static bool HasCultureSensitiveArgument(IInvocationOperation call) => call.Arguments
        .SelectMany(argument => argument.Value is IArrayCreationOperation { Initializer: { } list } ? list.ElementValues : [argument.Value])
        .Any(value => IsCultureSensitive(value.WithoutConversions().Type, null));

    private static bool IsCultureSensitiveConversion(IInvocationOperation call) =>
        call.Arguments.Length == 1 && call.Arguments[0].Value is var value && (value.Type?.SpecialType == SpecialType.System_String
            ? call.TargetMethod.Name != "ToString"
            : call.TargetMethod.Name == "ToString" && IsCultureSensitive(value.Type, null));

    /// <summary>Returns true if the string form of such a value depends on the culture.</summary>
    private static bool IsCultureSensitive(ITypeSymbol? type, IOperation? format)
    {
        type = type.WithoutNullable();
        var specifier = format?.WithoutConversions().ConstantValue is { HasValue: true, Value: string text } ? text : null;
        if (type is null or { TypeKind: TypeKind.Enum })
            return false;
        if (type.SpecialType == SpecialType.System_DateTime || type.Is("System.DateTimeOffset") || type.Is("System.DateOnly")
            || type.Is("System.TimeOnly"))
            return specifier is not ("O" or "o" or "R" or "r" or "s" or "u");
        if (type.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64)
            return !string.IsNullOrEmpty(specifier) && specifier![0] is 'N' or 'n' or 'C' or 'c' or 'P' or 'p' or '#' or '0';
        return type.SpecialType is SpecialType.System_Decimal or SpecialType.System_Double or SpecialType.System_Single
            || type.Is("System.Half");
    }
}
