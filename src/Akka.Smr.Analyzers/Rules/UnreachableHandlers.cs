using Akka.Smr.Analyzers.CallGraph;
using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Rules;

/// <summary>
/// Reports a handler whose messages all go to one that is certainly declared before it: in the same constructor, in a base class, or in a
/// method that the constructor calls.
/// </summary>
internal sealed class UnreachableHandlers(Code code, Report report)
{
    /// <summary>Its arguments are the two types.</summary>
    public static readonly DiagnosticDescriptor Descriptor = new(
        "SMR0026", "A handler is unreachable",
        "The handler of '{0}' never runs, because that of '{1}' is declared earlier and takes its messages: delete it, or declare it first",
        "Akka.Smr", DiagnosticSeverity.Error, true);

    // The methods that are being followed, so that recursion ends.
    private readonly HashSet<ISymbol> _entered = new(SymbolEqualityComparer.Default);

    public void Check(IMethodSymbol constructor) => Follow(constructor, []);

    private static bool IsDeclaration(IMethodSymbol method) =>
        method is { Name: "Command" or "CommandAsync" or "Query" or "Event", TypeArguments.Length: > 0 }
        && method.ContainingType.Name is "StateMachineActor" or "TableStateMachine" or "Aggregate"
        && method.ContainingType.IsIn("Akka.Smr");

    private static bool CallsConstructor(IOperation body) =>
        body.DescendantsAndSelf().Any(operation => operation is IInvocationOperation { TargetMethod.MethodKind: MethodKind.Constructor });

    private void Follow(IMethodSymbol method, List<IMethodSymbol> earlier)
    {
        method = method.OriginalDefinition;
        if (!Report.IsReplicated(method.ContainingType) || !code.Declares(method.ContainingType) || !_entered.Add(method))
            return;
        var bodies = code.BodiesOf(method).ToList();
        if (method.MethodKind == MethodKind.Constructor && !bodies.Exists(CallsConstructor)
            && method.ContainingType.BaseType?.InstanceConstructors.FirstOrDefault(one => one.Parameters.IsEmpty) is { } implicitBase)
            Follow(implicitBase, earlier);

        // After an early return, the caller continues without the later declarations.
        var own = new List<IMethodSymbol>(earlier);
        var mayReturnEarly = false;
        foreach (var body in bodies)
            mayReturnEarly |= Visit(body, own);
        if (!mayReturnEarly)
            earlier.AddRange(own.Skip(earlier.Count));
        _entered.Remove(method);
    }

    /// <summary>Adds the declarations that an operation certainly makes. Returns true if it contains a return statement.</summary>
    private bool Visit(IOperation operation, List<IMethodSymbol> earlier)
    {
        switch (operation)
        {
            case IAnonymousFunctionOperation or ILocalFunctionOperation:
                return false;
            case IInvocationOperation call when IsDeclaration(call.TargetMethod):
                Declare(call, earlier);
                return false;
            case IInvocationOperation { Instance: IInstanceReferenceOperation, IsVirtual: false } call:
                Follow(call.TargetMethod, earlier);
                return false;
        }

        var runsAllChildren = operation is IBlockOperation or IExpressionStatementOperation or IMethodBodyBaseOperation;
        var returns = operation is IReturnOperation;
        foreach (var child in operation.ChildOperations)
            returns |= Visit(child, runsAllChildren ? earlier : [.. earlier]);
        return returns;
    }

    private void Declare(IInvocationOperation call, List<IMethodSymbol> earlier)
    {
        if (earlier.Find(other => Covers(other, call.TargetMethod)) is { } covering)
            report.Add(Diagnostic.Create(Descriptor, Report.LocationOf(call), NameOf(call.TargetMethod), NameOf(covering)));
        earlier.Add(call.TargetMethod);

        static string NameOf(IMethodSymbol declaration) =>
            declaration.TypeArguments[0].ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
    }

    /// <summary>Commands and queries share one order, and events have their own. The constructor refuses a type that is repeated.</summary>
    private bool Covers(IMethodSymbol earlier, IMethodSymbol later) =>
        (earlier.Name == "Event") == (later.Name == "Event")
        && earlier.TypeArguments[0] is { IsReferenceType: true, TypeKind: not TypeKind.Error } wide
        && later.TypeArguments[0] is { TypeKind: not TypeKind.Error } narrow
        && code.Compilation.ClassifyCommonConversion(narrow, wide)
            is { IsImplicit: true, IsIdentity: false, IsUserDefined: false, IsUnion: false };
}
