using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Detects library members that make replicas diverge, such as clocks, tasks and file access.</summary>
internal static class ApiDetector
{
    public static Finding? Of(IOperation operation) => operation switch
    {
        IInvocationOperation call => OfCall(call),
        IObjectCreationOperation { Constructor: { } constructor } creation => Of(creation, constructor),
        IMethodReferenceOperation reference => Of(reference, reference.Method),
        IPropertyReferenceOperation reference => IsAlreadyReported(reference.Instance) ? null : Of(reference, reference.Property),
        IFieldReferenceOperation reference => Of(reference, reference.Field),
        IAwaitOperation wait when wait.Operation.WithoutConversions() is not IInvocationOperation =>
            new Finding(Catalogue.Concurrency, wait) { SkipsFlowCheck = true },
        IForEachLoopOperation { IsAsynchronous: true } loop =>
            new Finding(Catalogue.Concurrency, loop.Collection) { SkipsFlowCheck = true },
        _ => null,
    };

    private static Finding? OfCall(IInvocationOperation call)
    {
        var method = call.TargetMethod;
        if (method.MethodKind == MethodKind.Constructor || IsAlreadyReported(call.Instance))
            return null;
        if (Of(call, method.ReducedFrom ?? method) is { } known)
            return known;
        return IsTask(method.ReturnType) && !HasBody(method) ? new Finding(Catalogue.Concurrency, call) { SkipsFlowCheck = true } : null;
    }

    private static Finding? Of(IOperation operation, ISymbol member)
    {
        if (member.IsInSource() || ApiTable.Find(member) is not { } api)
            return null;
        var isSideEffect = api.Rule == Catalogue.Concurrency || api.Rule == Catalogue.Actors || api.Rule == Catalogue.ExternalIo;
        return new Finding(
            api.Rule, operation, api.Replacement is { } text ? new Fix(FixKind.Replace, text) : null)
        { SkipsFlowCheck = isSideEffect };
    }

    /// <summary>
    /// Returns true if the task comes from a call that is already reported, so that waiting for it needs no second diagnostic.
    /// </summary>
    private static bool IsAlreadyReported(IOperation? task) =>
        task?.WithoutConversions() is IInvocationOperation call && IsTask(call.Type)
            && (OfCall(call) is not null || HasBody(call.TargetMethod));

    private static bool HasBody(IMethodSymbol method) => method.IsInSource() && !method.IsAbstract && !method.IsExtern;

    public static bool IsTask(ITypeSymbol? type) => type is not null && (
        type.IsOrDerivesFrom("System.Threading.Tasks.Task") || type.Is("System.Threading.Tasks.ValueTask")
            || type.Is("System.Threading.Tasks.ValueTask`1")
        || type.Is("System.Collections.Generic.IAsyncEnumerable`1"));
}
