using System.Reflection;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Describes an F# union. Json.NET stores the name of its case, and the case's fields by position.</summary>
internal static class UnionCases
{
    /// <summary>The <see cref="ShapeMember.Type"/> of a case. The members <c>CASE.FIELD</c> follow it.</summary>
    public const string Case = "case";

    // SourceConstructFlags.UnionCase, and the mask that removes the flag of a private representation.
    private const int CaseConstruct = 8;
    private const int ConstructMask = 31;

    /// <summary>Lists the cases of a union, or the only one of a class that F# has generated for a case.</summary>
    public static IEnumerable<ShapeMember> Of(Type type, Func<Type, string> referenceTo)
    {
        var factories = FactoriesOf(type) is [_, ..] own
            ? own
            : Array.FindAll(FactoriesOf(type.BaseType!), factory => NameOf(factory) == type.Name.TrimStart('_'));
        return factories.OrderBy(NameOf, StringComparer.Ordinal).SelectMany(factory => factory.GetParameters()
            .Select(field => new ShapeMember($"{NameOf(factory)}.{field.Name!.TrimStart('_')}", referenceTo(field.ParameterType)))
            .Prepend(new ShapeMember(NameOf(factory), Case)));
    }

    /// <summary>Returns the fields of a case in their order.</summary>
    public static List<ShapeMember> FieldsOf(TypeShape union, ShapeMember @case) =>
        union.Members.FindAll(member => member.Name.StartsWith($"{@case.Name}.", StringComparison.Ordinal));

    private static MethodInfo[] FactoriesOf(Type type) => Array.FindAll(
        type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic),
        static method => method.CustomAttributes.Any(static mark =>
            mark is { AttributeType.Name: "CompilationMappingAttribute", ConstructorArguments: [{ Value: int flags }, ..] }
            && (flags & ConstructMask) == CaseConstruct));

    // Only the factory of an option's Some has no prefix.
    private static string NameOf(MethodInfo factory) => factory.Name switch
    {
        ['g', 'e', 't', '_', .. var name] => name,
        ['N', 'e', 'w', .. var name] => name,
        var name => name,
    };
}
