using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.States;

/// <summary>
/// Finds the non-public members of a type that hold data and that deserialization does not restore. The default serializer calls one
/// constructor, whose parameters it matches with public members by name, and then sets the other public members.
/// </summary>
internal sealed class HiddenMembers
{
    private readonly Code _code;
    private readonly List<ISymbol> _members = [];
    private readonly IMethodSymbol? _constructor;
    private readonly HashSet<ISymbol> _restoringMethods = new(SymbolEqualityComparer.Default);

    public HiddenMembers(INamedTypeSymbol type, Code code)
    {
        _code = code;
        for (var at = type; at is not null && at.ContainingAssembly.IsSame(code.Compilation.Assembly); at = at.BaseType?.OriginalDefinition)
            _members.AddRange(at.GetMembers());

        // The implicit constructor of a struct does not exist at run time.
        var constructors = type.InstanceConstructors
            .Where(one => one.DeclaredAccessibility == Accessibility.Public && !(type.IsValueType && one.IsImplicitlyDeclared)).ToList();
        _constructor = type.InstanceConstructors.FirstOrDefault(one => one.HasAttribute("JsonConstructor"))
            ?? constructors.Find(one => one.Parameters.IsEmpty)
            ?? (constructors.Count == 1 ? constructors[0] : null)
            ?? type.InstanceConstructors.FirstOrDefault(one => one.Parameters.IsEmpty);
    }

    /// <summary>Returns the fields, auto-properties and captured constructor parameters whose content is lost.</summary>
    public IEnumerable<ISymbol> Lost()
    {
        var hidden = _members.Where(IsHidden).ToList();
        var unmatched = _constructor?.Parameters.Where(parameter => !IsMatched(parameter)).ToList() ?? [];
        if (hidden.Count + unmatched.Count == 0)
            return [];

        var restoring = _members.OfType<IMethodSymbol>().Where(IsCalledByDeserializer).SelectMany(RunBy).ToList();
        var other = _members.OfType<IMethodSymbol>()
            .Where(method => !_restoringMethods.Contains(method) && method.MethodKind != MethodKind.PropertyGet).SelectMany(OperationsOf)
            .ToList();
        return hidden.Where(member => IsLost(member, restoring, other)).Concat(unmatched.Where(IsCaptured));
    }

    private static bool IsHidden(ISymbol member) =>
        member is { IsStatic: false, IsImplicitlyDeclared: false } && !IsSerialized(member) && !member.IsCache()
        && (member is IFieldSymbol || (member is IPropertySymbol property && Members.BackingFieldOf(property) is not null));

    private static bool IsSerialized(ISymbol member) =>
        member.DeclaredAccessibility == Accessibility.Public || member.HasAttribute("JsonProperty", "JsonRequired", "JsonExtensionData");

    private bool IsMatched(IParameterSymbol parameter) => parameter.HasAttribute("JsonProperty") || _members.Exists(member =>
        member is IFieldSymbol or IPropertySymbol && IsSerialized(member)
        && member.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));

    /// <summary>A property with <c>[JsonProperty]</c> and no setter is filled through its getter.</summary>
    private bool IsCalledByDeserializer(IMethodSymbol method) =>
        method.IsSame(_constructor) || method.HasAttribute("OnDeserialized") || method switch
        {
            { MethodKind: MethodKind.PropertySet, AssociatedSymbol: { } property } => IsSerialized(property) && !property.IsCache(),
            { MethodKind: MethodKind.PropertyGet, AssociatedSymbol: { } property } => property.HasAttribute("JsonProperty"),
            _ => false,
        };

    private IEnumerable<IOperation> OperationsOf(IMethodSymbol method) =>
        _code.BodiesOf(method).SelectMany(body => body.DescendantsAndSelf());

    /// <summary>Returns the operations of a method and of the type's other methods that it calls.</summary>
    private List<IOperation> RunBy(IMethodSymbol method)
    {
        if (!_restoringMethods.Add(method))
            return [];
        var operations = OperationsOf(method).ToList();
        var called = operations.OfType<IInvocationOperation>().Select(call => call.TargetMethod.OriginalDefinition);
        return [.. operations, .. called.Where(target => _members.Exists(member => member.IsSame(target))).SelectMany(RunBy)];
    }

    private bool IsLost(ISymbol member, List<IOperation> restoring, List<IOperation> other)
    {
        var getsMissingArgument = false;
        foreach (var operation in restoring)
        {
            if (ValueAssignedTo(member, operation) is { } value)
            {
                var inputs = value.DescendantsAndSelf().Where(IsInput).ToList();
                if (inputs.Exists(input => !IsMissingArgument(input)))
                    return false;
                getsMissingArgument |= inputs.Count > 0;
            }
            else if (Refers(operation, member) && !(operation.Parent is ISimpleAssignmentOperation to && to.Target == operation))
            {
                // The member is probably being filled, as an index is.
                return false;
            }
        }

        // Other types can write to a member that is not private.
        var isOpen = member.DeclaredAccessibility is Accessibility.Internal or Accessibility.ProtectedOrInternal
            && member is IFieldSymbol { IsReadOnly: false } or IPropertySymbol { SetMethod: not null };
        return getsMissingArgument || isOpen || other.Exists(operation => StoresIn(member, operation));
    }

    private static bool IsInput(IOperation operation) =>
        operation is ILocalReferenceOperation or IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance }
            or IParameterReferenceOperation { Parameter.ContainingSymbol: not IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } };

    private bool IsMissingArgument(IOperation input) =>
        input is IParameterReferenceOperation { Parameter: var parameter } && parameter.ContainingSymbol.IsSame(_constructor)
        && !IsMatched(parameter);

    private static IOperation? ValueAssignedTo(ISymbol member, IOperation operation) => operation switch
    {
        ISimpleAssignmentOperation assignment when Refers(assignment.Target, member) => assignment.Value,
        IDeconstructionAssignmentOperation tuple when tuple.Target.Descendants().Any(part => Refers(part, member)) => tuple.Value,
        IFieldInitializerOperation initializer when initializer.InitializedFields.Any(field => field.IsSame(member)) => initializer.Value,
        IPropertyInitializerOperation initializer when initializer.InitializedProperties.Any(property => property.IsSame(member)) =>
            initializer.Value,
        _ => null,
    };

    /// <summary>Resetting a member to null or to its default only invalidates a cache.</summary>
    private static bool StoresIn(ISymbol member, IOperation operation) => operation switch
    {
        ISimpleAssignmentOperation { Value: var value }
            when value.WithoutConversions() is IDefaultValueOperation or { ConstantValue: { HasValue: true, Value: null } } => false,
        IDeconstructionAssignmentOperation => ValueAssignedTo(member, operation) is not null,
        IFieldInitializerOperation or IPropertyInitializerOperation =>
            ValueAssignedTo(member, operation)?.DescendantsAndSelf().Any(IsInput) == true,
        _ => Refers(Members.CollectionChangedBy(operation) ?? Members.AssignedBy(operation), member),
    };

    private static bool Refers(IOperation? operation, ISymbol member) =>
        operation is IMemberReferenceOperation reference && reference.Member.IsSame(member);

    /// <summary>Returns true if a primary constructor's parameter is used after construction, and so is a hidden field.</summary>
    private bool IsCaptured(IParameterSymbol parameter) =>
        _members.OfType<IMethodSymbol>().Where(method => method.MethodKind != MethodKind.Constructor).SelectMany(OperationsOf)
            .Any(operation => operation is IParameterReferenceOperation use && use.Parameter.IsSame(parameter));
}
