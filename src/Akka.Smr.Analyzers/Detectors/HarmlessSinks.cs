using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;

namespace Akka.Smr.Analyzers.Detectors;

/// <summary>Identifies the calls that only output diagnostic information. Their arguments may differ between replicas.</summary>
internal static class HarmlessSinks
{
    private static readonly HashSet<string> OutputTypes = new(StringComparer.Ordinal)
    {
        "Akka.Event.ILoggingAdapter", "Microsoft.Extensions.Logging.ILogger", "Microsoft.Extensions.Logging.ILogger`1", "Serilog.ILogger",
        "Serilog.Log", "NLog.Logger",
        "System.Console", "System.IO.TextWriter", "System.Diagnostics.Debug", "System.Diagnostics.Trace", "System.Diagnostics.Activity",
        "System.Diagnostics.Metrics.Counter`1", "System.Diagnostics.Metrics.Histogram`1", "System.Diagnostics.Metrics.UpDownCounter`1",
    };

    /// <summary>Returns true if the arguments of this method end up in a log, a metric or the reason for a refusal.</summary>
    public static bool Contains(IMethodSymbol method)
    {
        method = method.ReducedFrom ?? method;
        if (method.MethodKind == MethodKind.Constructor)
            return method.ContainingType.IsOrDerivesFrom("System.Exception");
        if (method is { Name: "Fail", ContainingType.Name: "StateMachineBase" } or { Name: "Refuse", ContainingType.Name: "Aggregate" })
            return true;
        return IsOutputType(method.ContainingType) || (method.IsStatic && method.Parameters.Any(parameter => IsOutputType(parameter.Type)));
    }

    private static bool IsOutputType(ITypeSymbol? type) =>
        type is INamedTypeSymbol named && OutputTypes.Contains(ApiTable.FullNameOf(named.OriginalDefinition));
}
