using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Akka.Smr.Analyzers.CodeFixes;

/// <summary>Adds the using directive for <c>System.Globalization</c>, which some fixes need and few files have.</summary>
internal static class Usings
{
    public const string Globalization = "System.Globalization";

    /// <summary>Inserts the directive among the other <c>System</c> directives, in alphabetical order.</summary>
    public static SyntaxNode Add(SyntaxNode root)
    {
        if (root is not CompilationUnitSyntax file)
            return root;
        var end = file.Usings.FirstOrDefault()?.GetTrailingTrivia().ToFullString() is { Length: > 0 } own ? own : "\n";
        var added = SyntaxFactory.ParseCompilationUnit($"using {Globalization};{end}").Usings[0];
        var position = file.Usings.TakeWhile(other => other.Name?.ToString() is { } name
            && name.StartsWith("System", StringComparison.Ordinal) && string.CompareOrdinal(name, Globalization) < 0).Count();
        if (position > 0 || file.Usings.Count == 0)
            return file.WithUsings(file.Usings.Insert(position, added));

        // Keep any text above the first directive, such as a licence header, at the top.
        var first = file.Usings[0];
        return file.WithUsings(
            file.Usings.Replace(first, first.WithoutLeadingTrivia()).Insert(0, added.WithLeadingTrivia(first.GetLeadingTrivia())));
    }
}
