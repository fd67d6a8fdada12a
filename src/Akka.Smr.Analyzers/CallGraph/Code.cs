using Akka.Smr.Analyzers.Detectors;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>The source code of a project, bound on demand. Not thread-safe.</summary>
/// <param name="compilation">The project.</param>
/// <param name="hasCultures">True if the program can run with different cultures.</param>
/// <param name="cancellation">Cancels the analysis with an exception.</param>
internal sealed class Code(Compilation compilation, bool hasCultures, CancellationToken cancellation)
{
    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];
    private readonly Dictionary<ISymbol, bool> _returnsUnordered = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _messages = new(SymbolEqualityComparer.Default);

    public Compilation Compilation => compilation;

    public bool HasCultures => hasCultures;

    public CancellationToken Cancellation => cancellation;

    /// <summary>Returns true if this project declares the symbol. An IDE also has the source of other projects.</summary>
    public bool Declares(ISymbol symbol) =>
        symbol.IsInSource() && SymbolEqualityComparer.Default.Equals(symbol.ContainingAssembly, compilation.Assembly);

    /// <summary>Records a message type that a handler accepts.</summary>
    public void AddMessage(ITypeSymbol type) => _messages.Add(type);

    /// <summary>Returns true if a handler accepts this type, which means that all replicas receive the same value.</summary>
    public bool IsMessage(ITypeSymbol type) => _messages.Contains(type);

    /// <summary>Returns true if a method of this project returns a sequence in an undefined order.</summary>
    public bool ReturnsUnordered(ISymbol method)
    {
        method = method.OriginalDefinition;
        if (!method.IsInSource())
            return false;
        if (_returnsUnordered.TryGetValue(method, out var known))
            return known;

        // The provisional entry ensures that a recursive method is analyzed only once.
        _returnsUnordered.Add(method, false);
        return _returnsUnordered[method] = BodiesOf(method).SelectMany(body => body.DescendantsAndSelf()).Any(
            operation => OrderDetector.IsReturned(operation, this));
    }

    /// <summary>
    /// Returns the code that runs when a method is called or a static field is initialized. For a constructor, this includes the
    /// initializers of its type. Empty for symbols from other assemblies and for symbols without a body.
    /// </summary>
    public IEnumerable<IOperation> BodiesOf(ISymbol symbol)
    {
        if (symbol is IMethodSymbol { PartialImplementationPart: { } implementation })
            symbol = implementation;
        foreach (var reference in symbol.DeclaringSyntaxReferences)
        {
            if (BodyOf(reference.GetSyntax(cancellation)) is { } body)
                yield return body;
        }

        if (symbol is not IMethodSymbol { MethodKind: MethodKind.Constructor } constructor || ChainsToThisConstructor(constructor))
            yield break;
        foreach (var member in constructor.ContainingType.GetMembers().Where(
            member => !member.IsStatic && member is IFieldSymbol or IPropertySymbol))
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

    private bool ChainsToThisConstructor(IMethodSymbol constructor) => constructor.DeclaringSyntaxReferences.Any(reference =>
        reference.GetSyntax(
            cancellation) is ConstructorDeclarationSyntax { Initializer.ThisOrBaseKeyword.RawKind: (int)Microsoft.CodeAnalysis.CSharp.SyntaxKind.ThisKeyword });

    private IOperation? BodyOf(SyntaxNode declaration) =>
        CodeIn(declaration) is { } code ? ModelOf(code.SyntaxTree).GetOperation(code, cancellation) : null;

    private SemanticModel ModelOf(SyntaxTree tree)
    {
        if (!_models.TryGetValue(tree, out var model))
        {
            // An analyzer is given the semantic model of one file, but handlers call into other files. Only those files are bound.
#pragma warning disable RS1030
            _models.Add(tree, model = compilation.GetSemanticModel(tree));
#pragma warning restore RS1030
        }

        return model;
    }
}
