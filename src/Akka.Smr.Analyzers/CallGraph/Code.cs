using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>The code of a project, of which only what is asked for is bound. It belongs to one thread.</summary>
/// <param name="compilation">The project.</param>
/// <param name="hasCultures">Whether the project's program knows more than one culture.</param>
/// <param name="cancellation">Ends the reading by an exception.</param>
internal sealed class Code(Compilation compilation, bool hasCultures, CancellationToken cancellation)
{
    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];
    private readonly Dictionary<ISymbol, bool> _returnsUnordered = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _messages = new(SymbolEqualityComparer.Default);

    public Compilation Compilation => compilation;

    public bool HasCultures => hasCultures;

    public CancellationToken Cancellation => cancellation;

    /// <summary>Remembers what a handler takes.</summary>
    public void AddMessage(ITypeSymbol type) => _messages.Add(type);

    /// <summary>Whether some handler takes this type, so that all replicas are given the same.</summary>
    public bool IsMessage(ITypeSymbol type) => _messages.Contains(type);

    /// <summary>Whether a method of this project gives its callers a sequence in an order that is none.</summary>
    public bool ReturnsUnordered(ISymbol method)
    {
        method = method.OriginalDefinition;
        if (!method.IsInSource())
            return false;
        if (_returnsUnordered.TryGetValue(method, out var known))
            return known;

        // Whoever calls itself is looked into once.
        _returnsUnordered.Add(method, false);
        return _returnsUnordered[method] = BodiesOf(method).SelectMany(body => body.DescendantsAndSelf()).Any(operation => OrderMarks.IsReturned(operation, this));
    }

    /// <summary>
    /// What runs when a method is called, or a static field made: nothing for what is in other assemblies, or has no body. With a
    /// constructor run the initializers of its type.
    /// </summary>
    public IEnumerable<IOperation> BodiesOf(ISymbol symbol)
    {
        if (symbol is IMethodSymbol { PartialImplementationPart: { } written })
            symbol = written;
        foreach (var place in symbol.DeclaringSyntaxReferences)
        {
            if (BodyOf(place.GetSyntax(cancellation)) is { } body)
                yield return body;
        }

        if (symbol is not IMethodSymbol { MethodKind: MethodKind.Constructor } constructor || CallsAnother(constructor))
            yield break;
        foreach (var member in constructor.ContainingType.GetMembers().Where(member => !member.IsStatic && member is IFieldSymbol or IPropertySymbol))
        {
            foreach (var initializer in BodiesOf(member))
                yield return initializer;
        }
    }

    private static SyntaxNode? CodeIn(SyntaxNode declaration) => declaration switch
    {
        VariableDeclaratorSyntax field => field.Initializer,
        PropertyDeclarationSyntax property => property.Initializer,
        TypeDeclarationSyntax type => type.BaseList?.Types.OfType<PrimaryConstructorBaseTypeSyntax>().FirstOrDefault(),
        _ => declaration,
    };

    private bool CallsAnother(IMethodSymbol constructor) => constructor.DeclaringSyntaxReferences.Any(place =>
        place.GetSyntax(cancellation) is ConstructorDeclarationSyntax { Initializer.ThisOrBaseKeyword.RawKind: (int)Microsoft.CodeAnalysis.CSharp.SyntaxKind.ThisKeyword });

    private IOperation? BodyOf(SyntaxNode declaration) => CodeIn(declaration) is { } code ? ModelOf(code.SyntaxTree).GetOperation(code, cancellation) : null;

    private SemanticModel ModelOf(SyntaxTree tree)
    {
        if (!_models.TryGetValue(tree, out var model))
        {
            // The model that an analyzer is given is of one file, and handlers call into others. Only those are bound.
#pragma warning disable RS1030
            _models.Add(tree, model = compilation.GetSemanticModel(tree));
#pragma warning restore RS1030
        }

        return model;
    }
}
