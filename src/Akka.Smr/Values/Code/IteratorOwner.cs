using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Code;

/// <summary>Finds how a C# iterator method uses <c>this</c>. A <c>foreach</c> over a field reads it only before the first item.</summary>
internal static class IteratorOwner
{
    /// <summary>The field in which the compiler keeps <c>this</c>.</summary>
    public const string FieldName = "<>4__this";

    private const string CurrentName = "<>2__current";
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly OpCode[] Stores = [OpCodes.Stloc_0, OpCodes.Stloc_1, OpCodes.Stloc_2, OpCodes.Stloc_3];
    private static readonly OpCode[] Loads = [OpCodes.Ldloc_0, OpCodes.Ldloc_1, OpCodes.Ldloc_2, OpCodes.Ldloc_3];

    /// <summary>Returns the owner's fields that the first <c>MoveNext</c> reads; null if the iterator uses its owner otherwise.</summary>
    /// <param name="owner">The iterator's field <see cref="FieldName"/>.</param>
    public static List<FieldInfo>? FieldsReadAtStart(FieldInfo owner)
    {
        var readers = owner.DeclaringType!.GetMethods(Declared)
            .Where(static method => !method.Name.EndsWith(nameof(IEnumerable.GetEnumerator), StringComparison.Ordinal))
            .Select(static method => (method.Name, Code: MethodCode.Of(method)))
            .Where(method => method.Code?.Exists(step => step.Reads(owner)) != false).ToList();
        if (readers is not [(nameof(IEnumerator.MoveNext), { } code)])
            return null;

        // A later MoveNext resumes after a yield, and reaches earlier code only through a backward branch.
        var end = code.Min(static step => step.Member?.Name == CurrentName ? step.Offset : step.BackwardTarget);
        List<FieldInfo> fields = [];
        List<OpCode> aliases = [];
        foreach (var (step, next) in code.Zip(code.Skip(1)))
        {
            if (!step.Reads(owner) && !aliases.Contains(step.Code))
                continue;
            if (step.Offset >= end)
                return null;

            // Optimized code keeps the owner in a local variable.
            if (Stores.Contains(next.Code))
                aliases.Add(Loads[Array.IndexOf(Stores, next.Code)]);
            else if ((next.Code == OpCodes.Ldfld || next.Code == OpCodes.Ldflda)
                && owner.FieldType.IsAssignableTo(next.Member!.DeclaringType))
                fields.Add((FieldInfo)next.Member);
            else
                return null;
        }

        return fields;
    }
}
