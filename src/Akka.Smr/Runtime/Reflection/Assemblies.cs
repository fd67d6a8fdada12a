using System.Reflection;

namespace Akka.Smr.Runtime.Reflection;

/// <summary>Loads the assemblies that an application references, and their types.</summary>
internal static class Assemblies
{
    /// <summary>Returns null if the assembly is missing or unreadable, as for an optional dependency that is not deployed.</summary>
    public static Assembly? TryLoad(AssemblyName name)
    {
        try
        {
            return Assembly.Load(name);
        }
        catch (Exception missing) when (missing is IOException or BadImageFormatException)
        {
            return null;
        }
    }

    /// <summary>Returns those types of an assembly that can be loaded.</summary>
    public static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partial)
        {
            return partial.Types.OfType<Type>();
        }
    }
}
