using Akka.Smr.Analyzers.CodeFixes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Analyzers.Tests.Support;

/// <summary>Loads a project into a workspace, as an editor does, and applies its code fixes.</summary>
internal static class CodeFixRunner
{
    private const int MaxFixes = 50;

    /// <summary>
    /// Applies every offered fix in turn, and returns the resulting text of a file. Asserts that the project still compiles.
    /// </summary>
    public static async Task<string> ApplyAll(UserProject project, string file)
    {
        using var workspace = new AdhocWorkspace();
        var solution = workspace.AddProject("Sample", LanguageNames.CSharp).Solution;
        var id = solution.ProjectIds[0];
        solution = solution.WithProjectCompilationOptions(id, project.Compilation.Options)
            .WithProjectParseOptions(id, new CSharpParseOptions(LanguageVersion.Latest))
            .WithProjectMetadataReferences(id, project.Compilation.References);
        foreach (var tree in project.Compilation.SyntaxTrees)
            solution = solution.AddDocument(DocumentId.CreateNewId(id), tree.FilePath, await tree.GetTextAsync(), filePath: tree.FilePath);

        for (var applied = 0; await Next(solution.GetProject(id)!) is { } action; applied++)
        {
            Assert.True(applied < MaxFixes, "A code fix does not remove the diagnostic that it is offered for.");
            solution = (await action.GetOperationsAsync(CancellationToken.None)).OfType<ApplyChangesOperation>().Single().ChangedSolution;
        }

        var compilation = (await solution.GetProject(id)!.GetCompilationAsync())!;
        Assert.Empty(compilation.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error));
        return (await solution.GetProject(id)!.Documents.Single(document => document.Name == file).GetTextAsync()).ToString();
    }

    private static async Task<CodeAction?> Next(Project project)
    {
        var diagnostics = await UserProject.DiagnosticsOf((await project.GetCompilationAsync())!);
        foreach (var diagnostic in diagnostics)
        {
            CodeAction? offered = null;
            var context = new CodeFixContext(project.GetDocument(diagnostic.Location.SourceTree)!, diagnostic, (action, _) =>
                offered ??= action, CancellationToken.None);
            await new StateMachineCodeFix().RegisterCodeFixesAsync(context);
            if (offered is not null)
                return offered;
        }

        return null;
    }
}
