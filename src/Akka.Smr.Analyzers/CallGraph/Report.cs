using System.Collections.Immutable;
using Akka.Smr.Analyzers.Detectors;
using Akka.Smr.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>
/// Selects the findings that are relevant in their context and turns them into diagnostics, at most one per rule and location.
/// </summary>
internal sealed class Report(AggregateStates states)
{
    public const string Machine = "Akka.Smr.StateMachines.StateMachineBase";
    private const string Aggregate = "Akka.Smr.Aggregates.AggregateBase";
    private const string NoComparer = "an aggregate's state loses its comparers when it is serialized, so keep a list that the handler sorts with StringComparer.Ordinal";
    private const int MostCharacters = 40;

    private readonly HashSet<(SyntaxNode, Rule)> _places = [];
    private readonly List<Diagnostic> _diagnostics = [];

    /// <summary>Returns true if replicas run this type: it is a state machine, or an aggregate, which a state machine hosts.</summary>
    public static bool IsReplicated(INamedTypeSymbol? type) => type.IsOrDerivesFrom(Machine) || type.IsOrDerivesFrom(Aggregate);

    public ILookup<SyntaxTree, Diagnostic> ByFile() => _diagnostics.ToLookup(diagnostic => diagnostic.Location.SourceTree!);

    public void Add(Finding mark, Step step)
    {
        if (!Matters(mark, step) || !_places.Add((mark.Value.Syntax, mark.Rule)))
            return;
        var losesComparer = mark.Rule == Catalogue.Comparison && !step.Symbol.ContainingType.IsOrDerivesFrom(Machine) && states.Hold(mark.Value);
        var advice = losesComparer ? NoComparer : mark.Rule.AdviceFor(step.Role);
        var properties = mark.Fix is { } fix && !losesComparer && CanHave(fix, step) ? fix.ToProperties() : ImmutableDictionary<string, string?>.Empty;
        _diagnostics.Add(Diagnostic.Create(mark.Rule.Descriptor, PlaceOf(mark.Value), properties, NameOf(mark.Value), advice, step.Way));
    }

    private static bool Matters(Finding mark, Step step)
    {
        if (!mark.Rule.MattersIn(step.Role) || (mark.Only & step.Role) == 0 || (mark.IsOfReply && !step.IsHandler) || (mark.IsOfBytes && step.ReturnsState))
            return false;
        if (mark.IsDeed)
            return true;
        var ends = ValueFlow.Of(mark.Value);
        return step.Role == HandlerKinds.Construction ? (ends & (ValueSinks.Stored | ValueSinks.Returned)) != 0 : ends != ValueSinks.Told;
    }

    /// <summary>
    /// <c>Apply</c> is a member of the state machine and is valid only in its handlers. In a query it provides no random numbers or GUIDs.
    /// </summary>
    private static bool CanHave(Fix fix, Step step)
    {
        if (!fix.Text.StartsWith("Apply.", StringComparison.Ordinal))
            return true;
        if (step.Role != HandlerKinds.Command && (step.Role != HandlerKinds.Query || fix.Text is "Apply.Random" or "Apply.NewGuid()"))
            return false;
        var home = step.Symbol;
        for (; home is not null and not INamedTypeSymbol; home = home.ContainingSymbol)
        {
            if (home.IsStatic)
                return false;
        }

        return IsReplicated(home as INamedTypeSymbol);
    }

    /// <summary>
    /// For a call, returns the location of the method name, including the type name for a static call. Otherwise returns the whole
    /// expression.
    /// </summary>
    private static Location PlaceOf(IOperation operation) => operation.Syntax switch
    {
        AwaitExpressionSyntax wait => wait.AwaitKeyword.GetLocation(),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax member } when (operation as IInvocationOperation)?.TargetMethod is not { IsStatic: true, IsExtensionMethod: false } =>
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
        var name = member?.Spell() ?? operation.Syntax.ToString().Split('\n')[0].Trim();
        return name.Length <= MostCharacters || member is not null ? name : name.Substring(0, MostCharacters) + "...";
    }
}
