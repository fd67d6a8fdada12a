using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Akka.Smr.Mutants;

/// <summary>
/// Rewrites a source file so that it contains all its mutants, and an environment variable selects one. A build for each mutant would take
/// longer than its tests.
/// </summary>
public static class MutantSwitch
{
    /// <summary>The variable that names the active mutant. Without it, the original code runs.</summary>
    public const string Variable = "SMR_MUTANT";

    private const string Declaration = $$"""

        file static class ActiveMutant
        {
            public static readonly string? Name = System.Environment.GetEnvironmentVariable("{{Variable}}");
        }

        """;

    private static readonly CSharpParseOptions Language = new(LanguageVersion.Preview);

    /// <summary>Returns the source with a copy of the changed body for each mutant. Throws if a mutant changes more than a body.</summary>
    public static string Insert(string source, IEnumerable<Mutant> mutants)
    {
        ArgumentNullException.ThrowIfNull(source);
        var root = Parse(source);
        var text = new StringBuilder(source);
        var bodies = mutants.Select(mutant => Locate(mutant, source, root)).GroupBy(static copy => copy.Original);
        foreach (var copies in bodies.OrderByDescending(static copies => copies.Key.SpanStart))
        {
            var body = copies.Key;
            text.Remove(body.SpanStart, EndOf(body) - body.SpanStart).Insert(body.SpanStart, Choose(body, copies));
        }

        return text.Append(Declaration).ToString();
    }

    private static SyntaxNode Parse(string source) => CSharpSyntaxTree.ParseText(source, Language).GetRoot();

    private static Copy Locate(Mutant mutant, string source, SyntaxNode root)
    {
        var mutated = mutant.ApplyTo(source);
        var position = source.AsSpan().CommonPrefixLength(mutated);
        if (BodyAt(root, position) is { } original && BodyAt(Parse(mutated), original.SpanStart) is { } body
            && source[EndOf(original)..] == mutated[EndOf(body)..])
            return new Copy(mutant.Name, original, body);
        throw new InvalidDataException($"{mutant.Name} must change only one member's body or one property's initializer.");
    }

    private static SyntaxNode? BodyAt(SyntaxNode root, int position) =>
        root.FindToken(position).Parent!.AncestorsAndSelf().Select(static node => node switch
        {
            BaseMethodDeclarationSyntax method => (SyntaxNode?)method.Body ?? method.ExpressionBody,
            AccessorDeclarationSyntax accessor => (SyntaxNode?)accessor.Body ?? accessor.ExpressionBody,
            PropertyDeclarationSyntax property => (SyntaxNode?)property.ExpressionBody ?? property.Initializer,
            IndexerDeclarationSyntax indexer => indexer.ExpressionBody,
            _ => null,
        }).FirstOrDefault(body => body?.SpanStart <= position);

    /// <summary>The semicolon after an expression belongs to the member.</summary>
    private static int EndOf(SyntaxNode body) => body.Parent!.Span.End;

    private static string Choose(SyntaxNode original, IEnumerable<Copy> copies)
    {
        if (original is EqualsValueClauseSyntax initializer)
        {
            var values = copies.Select(static copy => $"{copy.Condition} ? ({((EqualsValueClauseSyntax)copy.Mutated).Value}) : ");
            return $"= {string.Concat(values)}({initializer.Value});";
        }

        // The directive makes the compiler name the mutant in its errors.
        var branches = copies.Select(static copy => $"if ({copy.Condition})\n#line 1 \"{copy.Name}\"\n{BlockOf(copy.Mutated)}\nelse ");
        var block = $"{{ {string.Concat(branches)}\n#line default\n{BlockOf(original)} }}";
        return original.Parent is BasePropertyDeclarationSyntax ? $"{{ get {block} }}" : block;
    }

    private static string BlockOf(SyntaxNode body) => body switch
    {
        ArrowExpressionClauseSyntax { Expression: var value } when value is ThrowExpressionSyntax || !ReturnsValue(body.Parent!) =>
            $"{{ {value}; }}",
        ArrowExpressionClauseSyntax { Expression: var value } => $"{{ return {value}; }}",
        _ => body.ToString(),
    };

    private static bool ReturnsValue(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method when method.Modifiers.Any(SyntaxKind.AsyncKeyword) => method.ReturnType is GenericNameSyntax,
        MethodDeclarationSyntax method => method.ReturnType.ToString() != "void",
        AccessorDeclarationSyntax accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration),
        _ => member is not ConstructorDeclarationSyntax,
    };

    private sealed record Copy(string Name, SyntaxNode Original, SyntaxNode Mutated)
    {
        public string Condition => $"ActiveMutant.Name == \"{Name}\"";
    }
}
