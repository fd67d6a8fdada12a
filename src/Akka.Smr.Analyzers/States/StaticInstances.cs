using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>Applies the rules of the plugin's <c>NamedInstances</c> to the static objects that code compares by reference.</summary>
/// <param name="code">The project.</param>
/// <param name="read">The types that handlers get from a serializer.</param>
/// <param name="mayUseHyperion">True if that may be Hyperion, which copies every object.</param>
internal sealed class StaticInstances(Code code, HashSet<ITypeSymbol> read, bool mayUseHyperion)
{
    private const string ByValue = "compare its type or its members, or use a record or an enum";

    /// <summary>Returns the cause and the advice if an operand is such an object, and is read as a copy; otherwise null.</summary>
    public string? ObjectionTo(IMemberReferenceOperation operand)
    {
        if (operand is not { Member: (IFieldSymbol or IPropertySymbol) and { IsStatic: true } holder, Type.IsReferenceType: true })
            return null;
        var created = CreatedBy(holder);
        if ((created ?? operand.Type) is not INamedTypeSymbol { TypeKind: TypeKind.Class } type || !read.Contains(type.OriginalDefinition)
            || type.IsIn("System") || !IsComparedByReference(operand, type))
            return null;
        return mayUseHyperion ? $"if Hyperion stores it: implement ISurrogated with a surrogate that returns the instance, or {ByValue}"
            : type.IsAbstract ? null
            : type.WithBaseTypes().Any(level => level.IsSame(holder.ContainingType)) ? ObjectionInJson(type)
            : created is null ? null
            : $"because another type declares it: {ByValue}";
    }

    private static bool IsComparedByReference(IOperation operand, INamedTypeSymbol type)
    {
        while (operand.Parent is IConversionOperation { OperatorMethod: null } or IArgumentOperation)
            operand = operand.Parent;
        var hasEquals = MethodsOf(type).Any(method => method.Name == "Equals");
        return operand.Parent switch
        {
            IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals, OperatorMethod: null }
                or IInvocationOperation { TargetMethod.Name: "ReferenceEquals" } => operand.Parent.ChildOperations.Any(MayBeRead),
            IInvocationOperation { TargetMethod: var method } call => !hasEquals && method.ContainingType.IsIn("System")
                && method.Name is "Equals" or "Contains" or "ContainsKey" or "IndexOf" or "Remove" or "TryGetValue" or "GetValueOrDefault"
                && method.Parameters.All(one => one.Name != "comparer" || call.Arguments.Any(
                    given => given.Parameter.IsSame(one) && given.ArgumentKind == ArgumentKind.DefaultValue))
                && operand is not IArgumentOperation { Parameter.Name: "defaultValue" } && call.ChildOperations.Any(MayBeRead),
            IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } map } =>
                !hasEquals && map != operand && map.Type.IsIn("System") && MayBeRead(map),
            _ => false,
        };
    }

    private static bool MayBeRead(IOperation value) => ((value as IArgumentOperation)?.Value ?? value).WithoutConversions()
        is not ({ ConstantValue.HasValue: true } or IMemberReferenceOperation { Member.IsStatic: true } or IDeclarationExpressionOperation
            or IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver });

    private static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol type) => type.WithBaseTypes().SelectMany(level => level.GetMembers());

    private static IEnumerable<IMethodSymbol> MethodsOf(INamedTypeSymbol type) => MembersOf(type).OfType<IMethodSymbol>();

    private static bool IsPublic(ISymbol symbol) => symbol.DeclaredAccessibility == Accessibility.Public;

    private static bool HasMethod(INamedTypeSymbol owner) => owner.GetMembers().Any(member =>
        member is IMethodSymbol { MethodKind: MethodKind.Ordinary, IsStatic: false, IsAbstract: false }
        && member.Name is not ("Equals" or "GetHashCode" or "ToString" or "CompareTo"));

    private static bool IsAssigned(IOperation use) => use.Parent switch
    {
        ITupleOperation tuple => IsAssigned(tuple),
        IAssignmentOperation assignment => assignment.Target == use,
        var other => other is IIncrementOrDecrementOperation,
    };

    private static bool IsMutableCollection(ITypeSymbol? type) =>
        type is IArrayTypeSymbol || (type is { TypeKind: TypeKind.Class } && type.IsIn("System.Collections.Generic"));

    private static bool IsOneOfMany(INamedTypeSymbol type) =>
        MembersOf(type).OfType<IFieldSymbol>()
            .Where(field => field.IsStatic && type.WithBaseTypes().Concat(type.AllInterfaces).Any(above => above.IsSame(field.Type)))
            .ToList() is { Count: 1 } holders
        && (holders[0].AssociatedSymbol ?? holders[0]).Name != "Instance"
        && (type.InstanceConstructors.Any(IsPublic) || type.GetMembers().Any(member =>
            member is IMethodSymbol { MethodKind: not MethodKind.PropertyGet, DeclaredAccessibility: not Accessibility.Private } factory
            && factory.ReturnType.IsSame(type)));

    private ITypeSymbol? CreatedBy(ISymbol holder) => !code.Declares(holder) ? null
        : code.BodiesOf(holder.OriginalDefinition).OfType<ISymbolInitializerOperation>().Select(one => one.Value.WithoutConversions())
            .OfType<IObjectCreationOperation>().FirstOrDefault()?.Type;

    private bool IsSetIn(INamedTypeSymbol owner, ISymbol property) => owner.GetTypeMembers().Any(nested => IsSetIn(nested, property))
        || owner.GetMembers().OfType<IMethodSymbol>()
            .Where(one => one.MethodKind is not (MethodKind.Constructor or MethodKind.StaticConstructor))
            .SelectMany(code.BodiesOf).SelectMany(body => body.DescendantsAndSelf()).OfType<IPropertyReferenceOperation>()
            .Any(use => use.Property.IsSame(property) && IsAssigned(use));

    private string? ObjectionInJson(INamedTypeSymbol type)
    {
        // The fields and private setters of another project's class are not visible.
        if (!code.Declares(type))
            return null;
        var writable = MembersOf(type).OfType<IFieldSymbol>().Where(field => field is { IsStatic: false, IsReadOnly: false })
            .Select(field => field.AssociatedSymbol ?? field).Where(one => code.Declares(one) && !one.HasAttribute("Transient")).ToList();
        if (writable.Find(one => one is not IPropertySymbol { SetMethod.DeclaredAccessibility: Accessibility.Private }) is { } open)
            return $"because '{open.Name}' is writable: make it read-only, or {ByValue}";
        if (IsOneOfMany(type))
            return $"because its class is neither a singleton nor an enumeration: {ByValue}";

        // An instance that no reader can create is stored by its name.
        if (!type.InstanceConstructors.Any(one => IsPublic(one) || one.Parameters.IsEmpty || one.HasAttribute("JsonConstructor")))
            return null;
        return writable.Find(one => HasMethod(one.ContainingType) && IsSetIn(one.ContainingType, one)) is { } set
                ? $"because a method sets '{set.Name}': replace each 'private set' by 'private init', or {ByValue}"
            : MembersOf(type).FirstOrDefault(one => !one.IsCache() && IsMutableCollection(SerializedMembers.TypeOf(one))) is { } items
                ? $"because '{items.Name}' is mutable: use an immutable collection, or {ByValue}"
            : MethodsOf(type).Any(method => method.Name == "op_Equality") ? "because its class has an == operator: call Equals"
            : null;
    }
}
