using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects numbers and dates that are formatted or parsed with the node's culture. Integers without a format string are allowed: all
/// cultures write the same digits and differ only in the minus sign.
/// </summary>
internal static class TextMarks
{
    private const string Invariant = "System.Globalization.CultureInfo.InvariantCulture";
    private const string Provider = "System.IFormatProvider";
    private const string Builder = "System.Text.StringBuilder";

    public static Finding? Of(IOperation operation) => operation switch
    {
        IInvocationOperation call when !call.TargetMethod.Takes(Provider) => OfCall(call, call.TargetMethod),
        IInterpolatedStringOperation text when text.Parts.Any(IsBoundHole) => OfInterpolation(text),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Add, Type.SpecialType: SpecialType.System_String } sum => OfOperand(sum.LeftOperand) ?? OfOperand(sum.RightOperand),
        _ => null,
    };

    private static Finding? OfCall(IInvocationOperation call, IMethodSymbol method)
    {
        var home = method.ContainingType;
        return method.Name switch
        {
            "ToString" when call.Instance is { } value && IsBound(value.Type, call.Arguments.FirstOrDefault()?.Value) => Mark(call, -1),
            "Parse" or "TryParse" when method.IsStatic && IsBound(home, null) => Mark(call, 1),
            "Format" when home.SpecialType == SpecialType.System_String && HasBoundArgument(call) => Mark(call, 0),
            "AppendFormat" when home.Is(Builder) && HasBoundArgument(call) => Mark(call, 0),
            "Append" when home.Is(Builder) && HasBoundArgument(call) => new Finding(Catalogue.Text, call),
            "Concat" or "Join" when home.SpecialType == SpecialType.System_String && (HasBoundArgument(call) || method.TypeArguments.Any(type => IsBound(type, null))) => new Finding(Catalogue.Text, call),
            "ToString" or "ToDecimal" or "ToDouble" or "ToSingle" or "ToDateTime" when home.Is("System.Convert") && IsConverted(call) => Mark(call, -1),
            "ToUpper" or "ToLower" when home.SpecialType is SpecialType.System_String or SpecialType.System_Char && !method.Takes("System.Globalization.CultureInfo") =>
                new Finding(Catalogue.Text, call, new Fix(FixKind.Rename, method.Name + "Invariant")),
            _ => null,
        };
    }

    private static Finding Mark(IInvocationOperation call, int at) => new(Catalogue.Text, call, new Fix(FixKind.Argument, Invariant, at));

    private static Finding? OfInterpolation(IInterpolatedStringOperation text)
    {
        if (text.Parent is not IInterpolatedStringHandlerCreationOperation handler)
            return text.Type?.SpecialType == SpecialType.System_String && text.Parent is not IConversionOperation { Type.SpecialType: not SpecialType.System_String and not SpecialType.System_Object }
                ? new Finding(Catalogue.Text, text, new Fix(FixKind.Wrap, $"string.Create({Invariant})"))
                : null;

        // The method that receives the interpolation handler determines whether a culture is passed.
        IOperation? taker = handler;
        while (taker is IInterpolatedStringHandlerCreationOperation or IConversionOperation or IArgumentOperation)
            taker = taker.Parent;
        return taker is IInvocationOperation call && call.TargetMethod.ContainingType.Is(Builder) && !call.TargetMethod.Takes(Provider) ? Mark(call, 0) : null;
    }

    private static Finding? OfOperand(IOperation operand)
    {
        var value = operand.WithoutConversions();
        if (operand is not IConversionOperation || !IsBound(value.Type, null))
            return null;
        var code = value.Syntax.ToString();
        var isSimple = value is IMemberReferenceOperation or ILocalReferenceOperation or IParameterReferenceOperation or IInvocationOperation;
        return new Finding(Catalogue.Text, value, new Fix(FixKind.Replace, $"{(isSimple ? code : $"({code})")}.ToString({Invariant})"));
    }

    private static bool IsBoundHole(IInterpolatedStringContentOperation part) => part switch
    {
        IInterpolationOperation hole => IsBound(hole.Expression.WithoutConversions().Type, hole.FormatString),
        IInterpolatedStringAppendOperation { AppendCall: IInvocationOperation { Arguments: { Length: > 0 } arguments } } =>
            IsBound(arguments[0].Value.WithoutConversions().Type, arguments.FirstOrDefault(argument => argument.Parameter?.Name == "format" && !argument.IsImplicit)?.Value),
        _ => false,
    };

    private static bool HasBoundArgument(IInvocationOperation call) => call.Arguments
        .SelectMany(argument => argument.Value is IArrayCreationOperation { Initializer: { } list } ? list.ElementValues : [argument.Value])
        .Any(value => IsBound(value.WithoutConversions().Type, null));

    private static bool IsConverted(IInvocationOperation call) =>
        call.Arguments.Length == 1 && call.Arguments[0].Value is var value && (value.Type?.SpecialType == SpecialType.System_String ? call.TargetMethod.Name != "ToString" : IsBound(value.Type, null));

    /// <summary>Returns true if the string form of such a value depends on the culture.</summary>
    private static bool IsBound(ITypeSymbol? type, IOperation? format)
    {
        type = type.WithoutNullable();
        var letters = format?.WithoutConversions().ConstantValue is { HasValue: true, Value: string text } ? text : null;
        if (type is null or { TypeKind: TypeKind.Enum })
            return false;
        if (type.SpecialType == SpecialType.System_DateTime || type.Is("System.DateTimeOffset") || type.Is("System.DateOnly") || type.Is("System.TimeOnly"))
            return letters is not ("O" or "o" or "R" or "r" or "s" or "u");
        if (type.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_UInt64)
            return !string.IsNullOrEmpty(letters) && letters![0] is 'N' or 'n' or 'C' or 'c' or 'P' or 'p' or '#' or '0';
        return type.SpecialType is SpecialType.System_Decimal or SpecialType.System_Double or SpecialType.System_Single || type.Is("System.Half");
    }
}
