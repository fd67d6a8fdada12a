using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Runtime.Reflection;

namespace Akka.Smr.Values.Types;

/// <summary>Finds the application's concrete types that a member or a handler of a base type may get.</summary>
/// <param name="declared">Types whose assemblies are searched, in addition to that of the base type.</param>
internal sealed class Subtypes(IEnumerable<Type> declared)
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<Type, Type>> OfAssemblies = [];

    private readonly HashSet<Assembly> _assemblies = [.. declared.SelectMany(AssembliesOf)];

    /// <summary>Returns the subtypes in a fixed order. A library's type, such as <c>object</c>, says too little to have any.</summary>
    public IEnumerable<Type> Of(Type type) => type.IsSealed || KnownTypes.IsLibrary(type)
        ? []
        : _assemblies.Union(AssembliesOf(type))
            .SelectMany(assembly => OfAssemblies.GetValue(assembly, Scan)[KnownTypes.DefinitionOf(type) ?? type])
            .Select(found => found.IsGenericTypeDefinition ? WithArgumentsOf(type, found) : found).OfType<Type>()
            .Where(type.IsAssignableFrom).OrderBy(static found => found.AssemblyQualifiedName, StringComparer.Ordinal);

    /// <summary>Returns the declared types of all members and items that an object may contain, and their subtypes.</summary>
    public IEnumerable<Type> TypesInside(Type root) => TypeSearch.From(PartsOf(root), type => PartsOf(type).Concat(Of(type)));

    private static IEnumerable<Type> PartsOf(Type type) => TypeModel.Of(type) switch
    {
        { Kind: TypeKind.Collection } model => [model.Collection.ItemType],
        _ when KnownTypes.IsLibrary(type) => type.GenericTypeArguments,
        var model => model.Content.Select(static member => member.Type),
    };

    private static IEnumerable<Assembly> AssembliesOf(Type type) => type.GetElementType() is { } element
        ? AssembliesOf(element)
        : type.GenericTypeArguments.SelectMany(AssembliesOf)
            .Concat(KnownTypes.IsLibrary(type) || KnownTypes.IsOwn(type) ? [] : [type.Assembly]);

    private static ILookup<Type, Type> Scan(Assembly assembly) => (
        from type in Assemblies.TypesOf(assembly)
        where !type.IsAbstract && !type.IsByRefLike && !type.IsAssignableTo(typeof(ActorBase))
        from above in TypeHierarchy.Of(type).Skip(1).Concat(type.GetInterfaces())
        select (Above: KnownTypes.DefinitionOf(above) ?? above, Type: type)).Distinct()
        .ToLookup(static pair => pair.Above, static pair => pair.Type);

    private static Type? WithArgumentsOf(Type above, Type definition)
    {
        if (definition.GetGenericArguments().Length != above.GenericTypeArguments.Length)
            return null;
        try
        {
            return definition.MakeGenericType(above.GenericTypeArguments);
        }
        catch (ArgumentException)
        {
            // The arguments violate a constraint.
            return null;
        }
    }
}
