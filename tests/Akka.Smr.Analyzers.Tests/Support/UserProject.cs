using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using Xunit;

namespace Akka.Smr.Analyzers.Tests.Support;

/// <summary>A small in-memory project that references the same Akka.NET and Akka.Smr assemblies as the tests.</summary>
internal sealed class UserProject
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private static readonly CSharpParseOptions Latest = new(LanguageVersion.Latest);

    /// <summary>The base compilation of all projects, so that they share the loaded assembly metadata.</summary>
    private static readonly CSharpCompilation Empty = CSharpCompilation.Create(
        "Sample",
        [CSharpSyntaxTree.ParseText(Usings, Latest, "Usings.cs")],
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(
            path => MetadataReference.CreateFromFile(path)),
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));

    private readonly Dictionary<string, string> _options = [];

    public UserProject(params (string Name, string Text)[] files)
        : this(OutputKind.DynamicallyLinkedLibrary, files)
    {
    }

    public UserProject(OutputKind kind, params (string Name, string Text)[] files)
    {
        Files = [.. files.Select(file => (file.Name, file.Text.ReplaceLineEndings("\n")))];
        Compilation = Empty.WithOptions(Empty.Options.WithOutputKind(kind))
            .AddSyntaxTrees(Files.Select(file => CSharpSyntaxTree.ParseText(SourceText.From(file.Text), Latest, file.Name)));
    }

    public ImmutableArray<(string Name, string Text)> Files { get; }

    public CSharpCompilation Compilation { get; }

    /// <summary>Sets an MSBuild property, in the way that the build passes it to analyzers.</summary>
    public UserProject With(string property, string value)
    {
        _options["build_property." + property] = value;
        return this;
    }

    /// <summary>Fails if the project does not compile.</summary>
    public UserProject Compiles()
    {
        Assert.Empty(Compilation.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error));
        return this;
    }

    /// <summary>Returns the analyzer's diagnostics, sorted by file and position. Asserts that the analyzer does not throw.</summary>
    public Task<ImmutableArray<Diagnostic>> Diagnostics() => DiagnosticsOf(Compilation, _options);

    /// <inheritdoc cref="Diagnostics" />
    public static async Task<ImmutableArray<Diagnostic>> DiagnosticsOf(
        Compilation compilation, Dictionary<string, string>? properties = null)
    {
        Exception? failure = null;
        var options = new CompilationWithAnalyzersOptions(
            new AnalyzerOptions([], new Options(properties ?? [])), (thrown, _, _) =>
                failure = thrown, concurrentAnalysis: true, logAnalyzerExecutionTime: false);
        var diagnostics = await compilation.WithAnalyzers([new StateMachineAnalyzer()], options).GetAnalyzerDiagnosticsAsync();
        Assert.Null(failure);
        return [.. diagnostics.OrderBy(diagnostic => diagnostic.Location.SourceTree!.FilePath, StringComparer.Ordinal).ThenBy(
            diagnostic => diagnostic.Location.SourceSpan.Start)];
    }

    /// <summary>Compares the diagnostics with the end-of-line comments, such as <c>// SMR0001 SMR0003</c>.</summary>
    public async Task AssertExpectedDiagnostics()
    {
        Compiles();
        var expected = Files.SelectMany(file =>
            file.Text.Split('\n').SelectMany((line, at) => ExpectedIds(line).Select(id => $"{file.Name}:{at + 1} {id}"))).ToList();
        var unexpected = new List<string>();
        foreach (var diagnostic in await Diagnostics())
        {
            if (!expected.Remove(
                $"{diagnostic.Location.SourceTree!.FilePath}:{diagnostic.Location.GetLineSpan().StartLinePosition.Line + 1} "
                + $"{diagnostic.Id}"))
                unexpected.Add(diagnostic.ToString());
        }

        Assert.True(
            expected.Count + unexpected.Count == 0,
            $"Missing diagnostics:\n{string.Join("\n", expected)}\nUnexpected diagnostics:\n{string.Join("\n", unexpected)}");
    }

    private static string[] ExpectedIds(string line) =>
        line.LastIndexOf("// SMR", StringComparison.Ordinal) is > 0 and var at
            ? line[(at + 3)..].Split(' ', StringSplitOptions.RemoveEmptyEntries)
            : [];

    private sealed class Options(Dictionary<string, string> values) : AnalyzerConfigOptionsProvider
    {
        public override AnalyzerConfigOptions GlobalOptions { get; } = new Values(values);

        public override AnalyzerConfigOptions GetOptions(SyntaxTree tree) => GlobalOptions;

        public override AnalyzerConfigOptions GetOptions(AdditionalText textFile) => GlobalOptions;
    }

    private sealed class Values(Dictionary<string, string> values) : AnalyzerConfigOptions
    {
        public override bool TryGetValue(string key, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out string? value) =>
            values.TryGetValue(key, out value);
    }
}
