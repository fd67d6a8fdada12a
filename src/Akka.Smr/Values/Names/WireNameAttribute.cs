using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Names;

/// <summary>
/// Fixes the name under which a replica reports a handled type to proxies. A proxy rejects a message whose type name the replica has not
/// reported, so a released command or query type needs this attribute when it is renamed or moved. Otherwise nodes of different versions
/// reject each other's requests during a rolling upgrade.
/// </summary>
/// <param name="type">A type of the assembly that carries the attribute.</param>
/// <param name="fullName">The namespace and name under which the type was released.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[ExtensionApi]
internal sealed class WireNameAttribute(Type type, string fullName) : Attribute
{
    /// <summary>Reflection creates all attributes of an assembly on each call, and a starting state machine asks for each type.</summary>
    private static readonly ConditionalWeakTable<Assembly, WireNameAttribute[]> FixedNames = [];

    public Type Type => type;

    public string FullName => fullName;

    /// <summary>Returns the fixed name of a type, or its own full name if it has none.</summary>
    public static string? Of(Type handled) =>
        FixedNames.GetValue(handled.Assembly, static assembly => [.. assembly.GetCustomAttributes<WireNameAttribute>()])
            .FirstOrDefault(name => name.Type == handled)?.FullName ?? handled.FullName;
}
