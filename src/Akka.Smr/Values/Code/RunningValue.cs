using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Code;

/// <summary>
/// Recognizes a field that a method merges with other data, as in <c>_peak = Math.Max(_peak, Level)</c>. Such a field depends on the
/// object's history, although computing it again may give the same value at the moment. A cache is only tested against a constant.
/// </summary>
internal static class RunningValue
{
    private static readonly string[] MergingCodes = ["blt", "ble", "bgt", "bge", "clt", "cgt", "or", "and"];

    private static readonly string[] Creation = ["dup", "brtrue", "pop", "ldarg", "newobj", "dup", "stloc", "stfld", "ldloc"];

    private static readonly string[] MergingMethods =
    [
        "Max", "Min", "Compare", "CompareTo", "CompareOrdinal", "op_LessThan", "op_LessThanOrEqual", "op_GreaterThan",
        "op_GreaterThanOrEqual",
    ];

    /// <summary>Returns true if one of these methods merges the field, and the field is more than a cache's version or cursor.</summary>
    public static bool IsIn(FieldInfo field, IEnumerable<List<Instruction>> methods)
    {
        var (isMerged, isUsed) = (false, false);
        foreach (var code in methods)
        {
            var store = code.FindLastIndex(one => one.Code == OpCodes.Stfld && one.Member!.HasSameMetadataDefinitionAs(field));
            var uses = Enumerable.Range(0, Math.Max(store, 0)).Where(at => code[at].Reads(field)).SelectMany(at => UsesOf(code, at))
                .ToList();
            isMerged |= uses.Exists(static use => !use.HasConstant && Merges(use.By))
                && !uses.Exists(static use => KindOf(use.By) == "add");
            isUsed |= code.Skip(store + 1).Any(one => one.Reads(field)) || (store >= 2 && code[store - 2].Code == OpCodes.Dup);
        }

        return isMerged && isUsed;
    }

    /// <summary>Returns true for a getter that sets a flag without testing it, and returns it. A cache would test a field first.</summary>
    public static bool Latches(FieldInfo field, List<Instruction> code) => field.FieldType == typeof(bool)
        && code.FindAll(static one => one.Code == OpCodes.Stfld) is [var only] && only.Member!.HasSameMetadataDefinitionAs(field)
        && code.IndexOf(only) is var store && code[store - 1].Code == OpCodes.Ldc_I4_1
        && code[store - 2].Argument == 0 && code.FindIndex(one => one.Reads(field)) > store;

    /// <summary>Returns true for a getter that adds to a collection without testing, clearing or replacing private content first.</summary>
    public static bool Accumulates(FieldInfo field, List<Instruction> code) =>
        code.FindIndex(one => one.Member?.HasSameMetadataDefinitionAs(field) == true) is >= 0 and var first && code[first].Reads(field)
        && code.Take(first).All(static one => one.Code.FlowControl != FlowControl.Branch
            && (one.Member is null || IsPublicData(one.Member)))
        && UsesOf(code, AfterCreation(code, first)).Any(static use => use.By.Member?.Name is "Add" or "UnionWith" or "TryAdd");

    private static bool IsPublicData(MemberInfo member) => member is FieldInfo { IsPublic: true }
        || (member is MethodInfo { IsPublic: true } && member.IsDefined(typeof(CompilerGeneratedAttribute)));

    /// <summary>Returns the end of <c>_items ??= []</c> if this load starts that expression, or else the load.</summary>
    private static int AfterCreation(List<Instruction> code, int load) =>
        code.Skip(load + 1).Take(Creation.Length).Select(KindOf).SequenceEqual(Creation) ? load + Creation.Length : load;

    /// <summary>Follows the value that an instruction pushes, through conversions and locals, to the instructions that take it.</summary>
    private static IEnumerable<(Instruction By, bool HasConstant)> UsesOf(List<Instruction> code, int load)
    {
        // The other operand is either pushed after the value, or before the value's owner.
        var before = load - (code[load].Member is FieldInfo ? 2 : 1);
        var (above, isConstantAfter) = (0, true);
        for (var at = load + 1; at < code.Count; at++)
        {
            var next = code[at];
            if (above == 0 && KindOf(next) == "stloc")
            {
                return Enumerable.Range(at, code.Count - at).Skip(1).Where(later => LocalOf(code[later]) == LocalOf(next))
                    .TakeWhile(later => KindOf(code[later]) != "stloc").SelectMany(later => UsesOf(code, later));
            }

            if (KindOf(next) == "conv" || (next.Member?.Name is "op_Implicit" or "get_Value" or "GetValueOrDefault" && Pops(next) == 1))
                continue;
            if (Pops(next) > above)
                return [(next, above > 0 ? isConstantAfter : before >= 0 && IsConstant(code[before]))];
            above += Pushes(next) - Pops(next);
            isConstantAfter &= IsConstant(next) || HoldsConstant(code, at);
        }

        return [];
    }

    private static string KindOf(Instruction one) => one.Code.Name!.Split('.')[0];

    private static bool Merges(Instruction one) =>
        one.Member is MethodInfo called ? MergingMethods.Contains(called.Name) : MergingCodes.Contains(KindOf(one));

    private static bool IsConstant(Instruction one) => KindOf(one) is "ldc" or "ldnull" or "ldstr" or "ldsfld" or "newobj";

    // The compiler copies both operands of a nullable comparison to locals.
    private static bool HoldsConstant(List<Instruction> code, int load) => LocalOf(code[load]) is >= 0 and var local
        && code.FindAll(one => KindOf(one) == "stloc" && LocalOf(one) == local) switch
        {
            [] => true,
            var stores => code.LastIndexOf(stores[0], load) is > 0 and var at
                && IsConstant(code[at - (KindOf(code[at - 1]) == "conv" ? 2 : 1)]),
        };

    private static int LocalOf(Instruction one) => KindOf(one) is not ("stloc" or "ldloc" or "ldloca") ? -1
        : one.Code.OperandType == OperandType.InlineNone ? one.Code.Name![^1] - '0'
        : (byte)one.Number;

    // A jump or a return ends one alternative of a conditional expression. The next alternative pushes its own value.
    private static int Pops(Instruction one) => one.Code.StackBehaviourPop switch
    {
        StackBehaviour.Varpop when one.Member is MethodBase called =>
            called.GetParameters().Length + (called.IsStatic || one.Code == OpCodes.Newobj ? 0 : 1),
        StackBehaviour.Pop0 => one.Code.FlowControl == FlowControl.Branch ? 1 : 0,
        var operands => operands.ToString().Split('_').Length,
    };

    private static int Pushes(Instruction one) => one.Code.StackBehaviourPush switch
    {
        StackBehaviour.Varpush when (one.Member as MethodInfo)?.ReturnType == typeof(void) => 0,
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        _ => 1,
    };
}
