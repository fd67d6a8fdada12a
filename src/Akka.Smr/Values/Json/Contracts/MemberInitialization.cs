using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Recognizes members that no code of their type can set during deserialization. It only saves <see cref="UnsetMembers"/> a round trip, so
/// it answers false whenever it is in doubt.
/// </summary>
internal static class MemberInitialization
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>True if the member has its type's default after reading JSON that lacks it.</summary>
    public static bool StaysDefault(JsonObjectContract contract, JsonProperty property)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        if (contract.OnDeserializingCallbacks.Count > 0 || StorageOf(property) is not { } field
            || contract.Properties.Any(other => other is { Ignored: false, Writable: true } && StorageOf(other) is null))
            return false;
        if (type.IsValueType)
            return contract.OverrideCreator is null && type.GetConstructor(Declared, []) is null;

        for (var owner = type; owner != typeof(object); owner = owner.BaseType!)
        {
            // A generic type refers to its fields by other tokens.
            if (owner.IsGenericType && owner == field.DeclaringType)
                return false;
            foreach (var constructor in owner.GetConstructors(Declared))
            {
                // A record's copy constructor is not used for reading.
                if (constructor.IsDefined(typeof(CompilerGeneratedAttribute)) && constructor.GetParameters() is [var only]
                    && only.ParameterType == owner)
                    continue;
                if (MethodCode.Of(constructor) is not { } code || !HasEmptyBody(owner, code)
                    || (owner == field.DeclaringType && code.Exists(step => step.Number == field.MetadataToken)))
                    return false;
            }
        }

        return true;
    }

    /// <summary>Returns the field of a field or of an auto-property that cannot be overridden; null for any other member.</summary>
    public static FieldInfo? StorageOf(JsonProperty property) =>
        property.DeclaringType?.GetMember(property.UnderlyingName!, MemberTypes.Field | MemberTypes.Property, Declared) switch
        {
            [FieldInfo field] => field,
            [PropertyInfo member] when member.GetAccessors(nonPublic: true)
                .All(accessor => accessor.IsDefined(typeof(CompilerGeneratedAttribute)) && (!accessor.IsVirtual || accessor.IsFinal)) =>
                FieldValue.BackingFieldOf(member),
            _ => null,
        };

    /// <summary>
    /// True if the constructor ends with the call of another constructor. Only initializers precede that call, and each of them can set
    /// only its own field.
    /// </summary>
    private static bool HasEmptyBody(Type owner, List<Instruction> code) =>
        code is [.., { Member: ConstructorInfo called } call, var last] && call.Code == OpCodes.Call && last.Code == OpCodes.Ret
        && (called.DeclaringType == owner || called.DeclaringType == owner.BaseType);
}
