using System.Reflection;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>A member that only a constructor sets, by its field.</summary>
internal sealed class FieldValue(FieldInfo field) : IValueProvider
{
    /// <summary>The field behind a member that can't be set, or null if it has none: then it is computed.</summary>
    public static FieldInfo? Behind(MemberInfo member) =>
        member as FieldInfo ?? member.DeclaringType?.GetField($"<{member.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic);

    public object? GetValue(object target) => field.GetValue(target);

    public void SetValue(object target, object? value) => field.SetValue(target, value);
}
