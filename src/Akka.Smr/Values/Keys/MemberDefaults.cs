using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Keys;

/// <summary>Finds the value that each member has if the caller does not set it: its parameter's default, or its initializer.</summary>
internal static class MemberDefaults
{
    private static readonly ConditionalWeakTable<JsonObjectContract, ulong?[]> Known = [];

    /// <summary>Returns the hashes of the defaults, in the order of the contract's properties; null where there is no default.</summary>
    public static ulong?[] HashesOf(JsonObjectContract contract, Akka.Serialization.Serialization serialization) =>
        Known.GetOrAdd(contract, Compute, serialization);

    private static ulong?[] Compute(JsonObjectContract contract, Akka.Serialization.Serialization serialization)
    {
        var constructor = contract.CreatedType.GetConstructors().MinBy(static one => one.GetParameters().Length);
        var parameters = constructor?.GetParameters() ?? [];
        var arguments = Array.ConvertAll(parameters, DefaultOf);
        var blank = RuntimeHelpers.GetUninitializedObject(contract.CreatedType);
        try
        {
            constructor?.Invoke(blank, arguments);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // The constructor validates its arguments. Initializers run before its body, so the instance has their values.
        }

        return [.. contract.Properties.Select(member => member is { Ignored: false, Readable: true } ? HashOf(member) : null)];

        ulong? HashOf(JsonProperty member)
        {
            try
            {
                var at = Array.FindIndex(
                    parameters, one => one.Name?.Equals(member.UnderlyingName, StringComparison.OrdinalIgnoreCase) == true);
                var value = (at < 0 ? null : arguments[at]) ?? member.ValueProvider!.GetValue(blank);
                return new RequestHasher(serialization, skipsDefaults: false).HashMember(member, value).AllMembers;
            }
            catch (Exception refused) when (refused is not OutOfMemoryException)
            {
                // A getter or a converter refuses the unset value, so no request has it.
                return null;
            }
        }
    }

    // Reflection returns the default of a nullable enum as a number.
    private static object? DefaultOf(ParameterInfo parameter) => parameter is not { HasDefaultValue: true, DefaultValue: { } value } ? null
        : Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } type ? Enum.ToObject(type, value)
        : value;
}
