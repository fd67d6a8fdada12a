using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace Akka.Smr.Runtime.Reflection;

/// <summary>An IL instruction.</summary>
/// <param name="Code">The operation.</param>
/// <param name="Member">The field or method that it names, if any.</param>
/// <param name="Number">An operand of one or four bytes, such as the distance of a branch.</param>
internal readonly record struct Instruction(OpCode Code, MemberInfo? Member, int Number)
{
    /// <summary>The position in the method, in bytes.</summary>
    public int Offset { get; init; }

    /// <summary>The lowest offset to which a branch or switch jumps back; null for none.</summary>
    public int? BackwardTarget { get; init; }

    public bool IsBackwardBranch => Code.OperandType is OperandType.InlineBrTarget or OperandType.ShortInlineBrTarget && Number < 0;

    /// <summary>The index of the argument that is loaded, where 0 is <c>this</c>; -1 for any other instruction.</summary>
    public int Argument => Code == OpCodes.Ldarg_S ? (byte)Number
        : Code.Value >= OpCodes.Ldarg_0.Value && Code.Value <= OpCodes.Ldarg_3.Value ? Code.Value - OpCodes.Ldarg_0.Value
        : -1;

    public bool Reads(FieldInfo field) => Code != OpCodes.Stfld && Member?.HasSameMetadataDefinitionAs(field) == true;
}

/// <summary>Decodes the IL of a method (ECMA-335, partition III).</summary>
internal static class MethodCode
{
    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields(BindingFlags.Public | BindingFlags.Static)
        .Select(static field => (OpCode)field.GetValue(null)!).ToDictionary(static code => code.Value);

    /// <summary>Returns the instructions without <c>nop</c>; null if there is no body, or it names a type that cannot be loaded.</summary>
    public static List<Instruction>? Of(MethodBase method)
    {
        try
        {
            return method.GetMethodBody()?.GetILAsByteArray() is { } body ? Decode(method, body) : null;
        }
        catch (Exception thrown) when (
            thrown is IOException or TypeLoadException or MissingMemberException or ArgumentException or BadImageFormatException)
        {
            return null;
        }
    }

    private static List<Instruction> Decode(MethodBase method, ReadOnlySpan<byte> rest)
    {
        var (ofType, ofMethod) = (method.DeclaringType?.GetGenericArguments(), (method as MethodInfo)?.GetGenericArguments());
        var instructions = new List<Instruction>();
        var length = rest.Length;
        while (!rest.IsEmpty)
        {
            var offset = length - rest.Length;
            var code = Codes[rest[0] == OpCodes.Prefix1.Value ? BinaryPrimitives.ReadInt16BigEndian(rest) : rest[0]];
            rest = rest[code.Size..];
            var size = code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(rest)),
                _ => 4,
            };
            var number = size == 1 ? unchecked((sbyte)rest[0]) : size == 4 ? BinaryPrimitives.ReadInt32LittleEndian(rest) : 0;
            var isMember = code.OperandType is OperandType.InlineField or OperandType.InlineMethod;
            var step = new Instruction(code, isMember ? method.Module.ResolveMember(number, ofType, ofMethod) : null, number);
            var distance = step.IsBackwardBranch ? number : 0;
            for (var at = 4; code == OpCodes.Switch && at < size; at += 4)
                distance = Math.Min(distance, BinaryPrimitives.ReadInt32LittleEndian(rest[at..]));
            rest = rest[size..];
            if (code != OpCodes.Nop)
                instructions.Add(step with { Offset = offset, BackwardTarget = distance < 0 ? length - rest.Length + distance : null });
        }

        return instructions;
    }
}
