using System.Reflection;

namespace Akka.Smr.Ledger.Verification.Json;

/// <summary>
/// Reads the attributes <c>[FormerName]</c> and <c>[DroppedMember]</c>. It finds them by their names, because they belong to Akka.Smr, on
/// which this package does not depend.
/// </summary>
internal static class NameDeclarations
{
    private const string FormerName = "Akka.Smr.FormerNameAttribute";
    private const string DroppedMember = "Akka.Smr.DroppedMemberAttribute";

    /// <summary>Returns the names in a <c>[FormerName]</c>, starting with the one that is written. Empty without that attribute.</summary>
    public static string[] FormerNames(IEnumerable<CustomAttributeData> attributes) => [.. Arguments(attributes, FormerName)];

    /// <summary>Returns the members that a type and its base types have dropped.</summary>
    public static IEnumerable<string> DroppedMembers(Type? type) =>
        type is null ? [] : Arguments(type.CustomAttributes, DroppedMember).Concat(DroppedMembers(type.BaseType));

    /// <summary>Returns the former names of a type without their namespaces, enclosing types and assemblies.</summary>
    public static IEnumerable<string> FormerSimpleNames(Type type)
    {
        var arity = type.Name.IndexOf('`', StringComparison.Ordinal) is >= 0 and var start ? type.Name[start..] : "";
        return from declared in FormerNames(type.CustomAttributes)
               let name = declared.Split(',')[0].Trim().Split('.', '+', ':')[^1]
               select name.EndsWith(arity, StringComparison.Ordinal) ? name : name + arity;
    }

    /// <summary>Returns the value of an enum that is stored under a name, or under those of its flags; null if there is none.</summary>
    public static object? EnumValueOf(Type type, string stored)
    {
        // One member's former name can be another's current name.
        var members = type.GetFields(BindingFlags.Public | BindingFlags.Static);
        var names = Array.ConvertAll(stored.Split(',', StringSplitOptions.TrimEntries), name =>
            Array.Find(members, member => FormerNames(member.CustomAttributes).Contains(name))?.Name ?? name);
        return Enum.TryParse(type, string.Join(',', names), out var value) ? value : null;
    }

    private static IEnumerable<string> Arguments(IEnumerable<CustomAttributeData> attributes, string attribute) => attributes
        .Where(one => one.AttributeType.FullName == attribute)
        .SelectMany(static one => one.ConstructorArguments)
        .SelectMany(static argument =>
            argument.ArgumentType.IsArray ? (IEnumerable<CustomAttributeTypedArgument>?)argument.Value ?? [] : [argument])
        .Select(static argument => (string?)argument.Value ?? "");
}
