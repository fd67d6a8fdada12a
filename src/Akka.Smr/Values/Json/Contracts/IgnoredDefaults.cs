using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Json.Evolution;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Detects the constructor parameters that data of an earlier format leaves unset, although they declare a default. The data does not
/// show whether such a parameter was unset or was added later; see <see cref="DeclaredDefaults"/>.
/// </summary>
internal static class IgnoredDefaults
{
    /// <summary>Makes a contract record such parameters. The values that it reads do not change.</summary>
    public static void Detect(JsonObjectContract contract)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        var parameters = type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .SelectMany(static constructor => constructor.GetParameters()).Where(static one => DeclaredDefaults.Of(one) is not null);
        foreach (var parameter in parameters)
        {
            // A hand-written getter is not called, because it could throw.
            if (contract.Properties.GetClosestMatchProperty(parameter.Name ?? "") is not { Ignored: false } member
                || MemberInitialization.StorageOf(member) is not { } field)
                continue;
            var unset = member.PropertyType is { IsValueType: true } value && Nullable.GetUnderlyingType(value) is null
                ? RuntimeHelpers.GetUninitializedObject(value)
                : null;
            var isOmitted = member.DefaultValueHandling == DefaultValueHandling.Ignore
                || (unset is null && member.NullValueHandling == NullValueHandling.Ignore);
            contract.OnDeserializedCallbacks.Add((owner, _) =>
            {
                if (Equals(field.GetValue(owner), unset))
                    UnknownMembers.AddIgnoredDefault(type, member.PropertyName!, isOmitted);
            });
        }
    }

    /// <summary>Returns the warning about such a parameter in a state.</summary>
    public static string WarningFor(Type type, string member) =>
        $"A state in the format of a version before 1.2.0 lacks \"{member}\" of {type}, which is read as null, zero or false instead of "
        + "its declared default. That is correct if the member existed when the state was stored. If it was added later, replace "
        + "the parameter with an init property that has an initializer.";
}
