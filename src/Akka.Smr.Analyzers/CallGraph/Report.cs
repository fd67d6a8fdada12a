using System.Collections.Immutable;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Akka.Smr.Analyzers.States;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>
/// Selects the findings that are relevant in their context and turns them into diagnostics, at most one per rule and location.
/// </summary>
internal sealed class Report(AggregateFields fields)
{
    public const string Machine = "Akka.Smr.StateMachines.StateMachineBase";
    public const string Aggregate = "Akka.Smr.Aggregates.AggregateBase";
    public const string TableMachine = "Akka.Smr.StateMachines.TableStateMachine";
    private const int MaxNameLength = 40;

    private readonly HashSet<(SyntaxNode, Rule)> _reported = [];
    private readonly HashSet<(Location, DiagnosticDescriptor)> _reportedAt = [];
    private readonly List<Diagnostic> _diagnostics = [];

    /// <summary>Returns true if replicas run this type: it is a state machine, or an aggregate, which a state machine hosts.</summary>
    public static bool IsReplicated(INamedTypeSymbol? type) => type.IsOrDerivesFrom(Machine) || type.IsOrDerivesFrom(Aggregate);

    public ILookup<SyntaxTree, Diagnostic> ByFile() => _diagnostics.ToLookup(diagnostic => diagnostic.Location.SourceTree!);

    public void Add(Finding finding, Step step)
    {
        if (!IsRelevant(finding, step) || !_reported.Add((finding.Value.Syntax, finding.Rule)))
            return;
        var advice = finding.Rule.AdviceFor(step.Kind);
        var properties = finding.Fix is { } fix && IsFixApplicable(fix, step)
            ? fix.ToProperties()
            : ImmutableDictionary<string, string?>.Empty;
        _diagnostics.Add(
            finding.Rule.Descriptor.Diagnose(
                IsCertain(finding, step), LocationOf(finding.Value), properties, NameOf(finding.Value), advice, step.Path,
                finding.Rule.ReasonFor(step.Kind)));
    }

    /// <summary>Adds a diagnostic whose first argument is the reported code.</summary>
    public void Add(DiagnosticDescriptor rule, IOperation operation, params object[] arguments) =>
        Add(rule, LocationOf(operation), [NameOf(operation), .. arguments]);

    public void Add(DiagnosticDescriptor rule, Location location, params object[] arguments) =>
        Add(Diagnostic.Create(rule, location, arguments));

    public void Add(Diagnostic diagnostic)
    {
        if (_reportedAt.Add((diagnostic.Location, diagnostic.Descriptor)))
            _diagnostics.Add(diagnostic);
    }

    private static bool IsCertain(Finding finding, Step step) =>
        step.ReturnsResult && Catalogue.DiffersOnEveryRun(finding.Rule, finding.Value) && ComparedResults.Contain(finding.Value);

    private bool IsRelevant(Finding finding, Step step)
    {
        if (!finding.Rule.AppliesTo(step.Kind) || (finding.OnlyIn & step.Kind) == 0 || (finding.AppliesToReplyOnly && !step.IsHandler)
            || (finding.AppliesToDigestOnly && step.ReturnsState))
            return false;
        if (step.Kind == HandlerKinds.Construction && fields.IsOnlyForDecisions(finding.Value))
            return false;
        if (finding.SkipsFlowCheck)
            return true;
        var sinks = ValueFlow.Of(finding.Value);
        return step.Kind == HandlerKinds.Construction
            ? (sinks & (ValueSinks.Stored | ValueSinks.Returned)) != 0
            : sinks != ValueSinks.Logged;
    }

    /// <summary>
    /// <c>Apply</c> is a member of the state machine and is valid only in its handlers. In a query it provides no random numbers or GUIDs.
    /// </summary>
    private static bool IsFixApplicable(Fix fix, Step step)
    {
        if (!fix.Text.StartsWith("Apply.", StringComparison.Ordinal))
            return true;
        if (step.Kind != HandlerKinds.Command && (step.Kind != HandlerKinds.Query || fix.Text is "Apply.Random" or "Apply.NewGuid()"))
            return false;
        var container = step.Symbol;
        for (; container is not null and not INamedTypeSymbol; container = container.ContainingSymbol)
        {
            if (container.IsStatic)
                return false;
        }

        return IsReplicated(container as INamedTypeSymbol);
    }

    /// <summary>
    /// For a call, returns the location of the method name, including the type name for a static call. Otherwise returns the whole
    /// expression.
    /// </summary>
    public static Location LocationOf(IOperation operation) => operation.Syntax switch
    {
        AwaitExpressionSyntax wait => wait.AwaitKeyword.GetLocation(),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax member }
            when (operation as IInvocationOperation)?.TargetMethod is not { IsStatic: true, IsExtensionMethod: false } =>
            member.Name.GetLocation(),
        InvocationExpressionSyntax { Expression: MemberBindingExpressionSyntax member } => member.Name.GetLocation(),
        InvocationExpressionSyntax call => call.Expression.GetLocation(),
        var other => other.GetLocation(),
    };

    private static string NameOf(IOperation operation)
    {
        var member = operation switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation creation => creation.Constructor,
            IMemberReferenceOperation { Instance: null } reference => reference.Member,
            _ => null,
        };
        if (operation is IAwaitOperation)
            return "await";
        var name = member?.DisplayName() ?? operation.Syntax.ToString().Split('\n')[0].Trim();
        return name.Length <= MaxNameLength || member is not null ? name : name.Substring(0, MaxNameLength) + "...";
    }
}
