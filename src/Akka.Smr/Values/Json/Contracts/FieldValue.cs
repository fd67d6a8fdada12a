using System.Reflection;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>Accesses a read-only member through its backing field.</summary>
internal sealed class FieldValue(FieldInfo field) : IValueProvider
{
    /// <summary>Returns the backing field of a read-only member; null if the member is computed.</summary>
    public static FieldInfo? BackingFieldOf(MemberInfo member) =>
        member as FieldInfo
            ?? member.DeclaringType?.GetField($"<{member.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic);

    public object? GetValue(object target) => field.GetValue(target);

    public void SetValue(object target, object? value) => field.SetValue(target, value);
}
