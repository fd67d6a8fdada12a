using System.Globalization;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>
/// Detects conversions and members whose results differ between .NET 10 and .NET 11. A log outlives the runtime that has computed it.
/// </summary>
internal static class RuntimeDetector
{
    private enum Number
    {
        Other,

        /// <summary>A binary floating-point type.</summary>
        Binary,

        Decimal,

        /// <summary>An integer of more than 64 bits.</summary>
        Large,

        /// <summary>An integer of 8 or 16 bits.</summary>
        Small,
    }

    public static Finding? Of(IOperation operation)
    {
        var rule = operation switch
        {
            IConversionOperation { ConstantValue.Value: decimal folded } cast when DependsOnSdk(cast.Operand.ConstantValue.Value, folded) =>
                Catalogue.RuntimeToDecimal,
            { ConstantValue.HasValue: true } => null,
            IConversionOperation cast => OfConversion(cast.Operand.Type, cast.Type, cast.Operand, checksRange: IsChecked(cast)),
            IInvocationOperation call => OfMethod(call.TargetMethod, call.Arguments),
            IObjectCreationOperation { Constructor: { } constructor } creation => OfMethod(constructor, creation.Arguments),
            IMethodReferenceOperation reference => OfMethod(reference.Method, []),
            _ => null,
        };
        return rule is null ? null : new Finding(rule, operation);
    }

    private static Rule? OfMethod(IMethodSymbol method, IReadOnlyList<IArgumentOperation> arguments)
    {
        if (method.Parameters.IsEmpty || method.IsInSource())
            return null;
        var type = method.ContainingType;
        var source = method.Parameters[0].Type;
        var value = ArgumentAt(0);
        return method.Name switch
        {
            ".ctor" when KindOf(type) == Number.Decimal => OfConversion(source, type, value, checksRange: true),
            "ToDecimal" or "ToDouble" or "ToSingle" or "CreateChecked" or "CreateSaturating" or "CreateTruncating" when IsNumeric(type) =>
                OfConversion(source, method.ReturnType, value, checksRange: true),
            "ConvertToInteger" when IsNumeric(type) => OfConversion(source, method.ReturnType, value, checksRange: false),
            "Round" when IsNumeric(type) && KindOf(source) == Number.Binary && HasDigits(method) && !IsConstant(ArgumentAt(1), 0) =>
                Catalogue.RuntimeRounding,
            "DegreesToRadians" or "RadiansToDegrees" when KindOf(type) == Number.Binary => Catalogue.RuntimeAngles,
            "FromBase64String" or "FromBase64CharArray" or "TryFromBase64String" or "TryFromBase64Chars"
                when type.Is("System.Convert") && value?.WithoutConversions().ConstantValue.HasValue != true => Catalogue.RuntimeBase64,
            ".ctor" when IsCompressor(type) && !IsDecompressMode(ArgumentAt(1)) => Catalogue.RuntimeCompression,
            _ => null,
        };

        IOperation? ArgumentAt(int ordinal) => arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == ordinal)?.Value;
    }

    /// <param name="source">The type of the value.</param>
    /// <param name="target">The type to which it is converted.</param>
    /// <param name="value">The value; null for a method group.</param>
    /// <param name="checksRange">True if the conversion defines its result for a value outside the target's range.</param>
    private static Rule? OfConversion(ITypeSymbol? source, ITypeSymbol? target, IOperation? value, bool checksRange) =>
        (KindOf(source), KindOf(target)) switch
        {
            (Number.Binary, Number.Decimal) when !IsWhole(value) => Catalogue.RuntimeToDecimal,
            (Number.Decimal or Number.Large, Number.Binary) when !IsWhole(value) => Catalogue.RuntimeToBinary,
            (Number.Binary, Number.Small) when !checksRange && !IsClamped(value, target) => Catalogue.RuntimeNarrowing,
            _ => null,
        };

    /// <summary>The compiler converts a constant with its own runtime. .NET 10 kept 15 digits of a double, and 7 of a float.</summary>
    private static bool DependsOnSdk(object? constant, decimal folded)
    {
        var culture = CultureInfo.InvariantCulture;
        var digits = (constant as double?)?.ToString("G15", culture) ?? (constant as float?)?.ToString("G7", culture);
        return digits is not null && !(decimal.TryParse(digits, NumberStyles.Float, culture, out var rounded) && rounded == folded);
    }

    private static Number KindOf(ITypeSymbol? type) => Underlying(type) switch
    {
        { SpecialType: SpecialType.System_Double or SpecialType.System_Single } => Number.Binary,
        { SpecialType: SpecialType.System_Decimal } => Number.Decimal,
        { SpecialType: >= SpecialType.System_Char and <= SpecialType.System_UInt16 } => Number.Small,
        var other when other.Is("System.Half") => Number.Binary,
        var other when other.Is("System.Numerics.BigInteger") || other.Is("System.Int128") || other.Is("System.UInt128") => Number.Large,
        _ => Number.Other,
    };

    private static ITypeSymbol? Underlying(ITypeSymbol? type) =>
        type.WithoutNullable() is INamedTypeSymbol { EnumUnderlyingType: { } number } ? number : type.WithoutNullable();

    private static bool IsNumeric(ITypeSymbol type) =>
        KindOf(type) != Number.Other || type.Is("System.Math") || type.Is("System.MathF") || type.Is("System.Convert");

    private static bool IsChecked(IConversionOperation cast) =>
        cast.OperatorMethod is { } method ? method.Name == "op_CheckedExplicit" : cast.IsChecked;

    private static bool HasDigits(IMethodSymbol round) =>
        round.Parameters.Length > 1 && round.Parameters[1].Type.SpecialType == SpecialType.System_Int32;

    private static bool IsConstant(IOperation? value, int number) => value?.ConstantValue.Value is int constant && constant == number;

    /// <summary>
    /// Returns true for a whole double or decimal. Both runtimes convert those alike up to 15 digits. A float has only 7, which an ordinary
    /// amount can exceed.
    /// </summary>
    private static bool IsWhole(IOperation? value) => value?.Type?.SpecialType is SpecialType.System_Double or SpecialType.System_Decimal
        && value switch
        {
            IConversionOperation cast => cast.Operand.Type?.SpecialType is >= SpecialType.System_Char and <= SpecialType.System_UInt32,
            IInvocationOperation { TargetMethod: { Name: "Floor" or "Ceiling" or "Truncate" or "Round" } method } call =>
                IsNumeric(method.ContainingType) && (!HasDigits(method) || IsConstant(call.Arguments[1].Value, 0)),
            _ => false,
        };

    /// <summary>Returns true for a call of <c>Clamp</c> with constant bounds that the target type can hold, also if rounded.</summary>
    private static bool IsClamped(IOperation? value, ITypeSymbol? target)
    {
        if (value is IInvocationOperation { TargetMethod.Name: "Floor" or "Ceiling" or "Truncate" or "Round" } rounding
            && IsNumeric(rounding.TargetMethod.ContainingType))
            return IsClamped(rounding.Arguments[0].Value, target);
        if (value is not IInvocationOperation { TargetMethod.Name: "Clamp" } call || !IsNumeric(call.TargetMethod.ContainingType))
            return false;
        (int Min, int Max) range = Underlying(target)?.SpecialType switch
        {
            SpecialType.System_SByte => (sbyte.MinValue, sbyte.MaxValue),
            SpecialType.System_Byte => (byte.MinValue, byte.MaxValue),
            SpecialType.System_Int16 => (short.MinValue, short.MaxValue),
            _ => (ushort.MinValue, ushort.MaxValue),
        };
        return call.Arguments.Where(static argument => argument.Parameter?.Ordinal > 0).All(bound =>
            bound.Value.ConstantValue.Value is IConvertible constant && constant.ToDouble(null) is var number
            && number >= range.Min && number <= range.Max);
    }

    private static bool IsCompressor(ITypeSymbol type) =>
        type.Name is "DeflateStream" or "GZipStream" or "ZLibStream" && type.IsIn("System.IO.Compression");

    private static bool IsDecompressMode(IOperation? mode) => mode is IFieldReferenceOperation { Field.Name: "Decompress" };
}
