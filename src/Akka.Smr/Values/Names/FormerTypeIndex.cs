using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Names;

/// <summary>Finds the type that declares a former name, among all assemblies of the application.</summary>
internal static class FormerTypeIndex
{
    private static readonly string OwnName = typeof(FormerNameAttribute).Assembly.GetName().Name!;
    private static readonly ConditionalWeakTable<Assembly, ILookup<StoredTypeName, Type>> OfAssemblies = [];
    private static readonly Lazy<int> LoadedApplication = new(LoadAssemblies);

    /// <summary>
    /// Returns the loaded type that declares the name, or null. Throws <see cref="NameDeclarationException"/> if the name is ambiguous.
    /// </summary>
    public static Type? Find(StoredTypeName name)
    {
        var assemblies = AppDomain.CurrentDomain.GetAssemblies().Where(assembly => !assembly.IsDynamic).ToList();
        var types = assemblies.SelectMany(assembly => OfAssemblies.GetValue(assembly, Scan)[name]).ToList();
        if (types.Count == 0)
            return null;

        // An assembly can be loaded more than once, and can forward a type to another assembly.
        var candidates = assemblies.Where(assembly => assembly.GetName().Name == name.Assembly)
            .Select(assembly => assembly.GetType(name.FullName)).OfType<Type>()
            .Where(type => FormerTypeNames.Of(type).Count == 0)
            .Concat(types).Select(type => $"\"{StoredTypeName.Of(type)}\"").Distinct().Order(StringComparer.Ordinal).ToList();
        return candidates.Count == 1
            ? types[0]
            : throw new NameDeclarationException(
                $"The stored type name \"{name}\" belongs to more than one type: {string.Join(" and ", candidates)}. Keep the name, or "
                + "the [FormerName] that declares it, only on the type that the stored data belongs to.");
    }

    /// <summary>Loads the application's assemblies that no code has used yet, once. Call it only when a type is not found.</summary>
    public static void LoadApplication() => _ = LoadedApplication.Value;

    private static ILookup<StoredTypeName, Type> Scan(Assembly assembly) =>
        (assembly.GetReferencedAssemblies().Any(reference => reference.Name == OwnName) ? Assemblies.TypesOf(assembly) : [])
            .SelectMany(NamesOf, (type, name) => (type, name)).ToLookup(pair => pair.name, pair => pair.type);

    private static IEnumerable<StoredTypeName> NamesOf(Type type)
    {
        try
        {
            return FormerTypeNames.Of(type);
        }
        catch (Exception broken) when (broken is NameDeclarationException or IOException or TypeLoadException)
        {
            // The error is reported where this type is used, and must not affect the others.
            return [];
        }
    }

    private static int LoadAssemblies()
    {
        // The host lists the application's files, including those that no code refers to. A single-file application has only references.
        var files = (AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") as string ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        var pending = new Stack<string?>(files.Select(Path.GetFileNameWithoutExtension)
            .Concat(AppDomain.CurrentDomain.GetAssemblies().SelectMany(ReferencesOf)));
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        while (pending.TryPop(out var name))
        {
            if (name is null || name.Split('.')[0] is nameof(System) or nameof(Microsoft) or "netstandard" or "mscorlib" || !seen.Add(name))
                continue;
            try
            {
                foreach (var reference in ReferencesOf(Assembly.Load(new AssemblyName { Name = name })))
                    pending.Push(reference);
            }
            catch (Exception missing) when (missing is IOException or BadImageFormatException)
            {
                // An assembly that cannot be loaded declares no usable type.
            }
        }

        return seen.Count;
    }

    private static IEnumerable<string?> ReferencesOf(Assembly assembly) =>
        assembly.IsDynamic ? [] : assembly.GetReferencedAssemblies().Select(reference => reference.Name);
}
