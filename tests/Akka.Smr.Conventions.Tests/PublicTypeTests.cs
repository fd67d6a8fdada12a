using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Conventions.Tests;

/// <summary>Checks the public types of all packages. It reads their sources, because no test project references them all.</summary>
public partial class PublicTypeTests
{
    // The compiler loads the analyzers, and the template's types become the user's.
    private static readonly string[] NotLibraries = ["Akka.Smr.Analyzers", "Akka.Smr.Analyzers.CodeFixes", "Akka.Smr.Templates"];

    /// <summary>A program that imports both namespaces would stop compiling. The listed names were released, so they must stay.</summary>
    [Fact]
    public void No_further_public_types_share_a_simple_name() => Assert.Equal(
        [
            "Akka.Smr.Aggregates.TransactionResult",
            "Akka.Smr.Coordination.Keys.TransactionResult",
            "Akka.Smr.Coordination.Sessions.SessionOptions",
            "Akka.Smr.Raft.Sessions.SessionOptions",
        ],
        DeclaredTypes().GroupBy(static type => type[type.LastIndexOf('.')..]).Where(static same => same.Count() > 1)
            .SelectMany(static same => same).Order(StringComparer.Ordinal));

    [Fact]
    public void Every_public_type_of_every_package_is_in_an_approved_API()
    {
        var approved = Directory.GetDirectories(Repository.PathOf("tests"))
            .SelectMany(static project => Directory.GetFiles(project, "PublicApi*.txt")).SelectMany(File.ReadLines)
            .Where(static line => !line.StartsWith(' ')).Select(static line => line[(line.IndexOf(' ', StringComparison.Ordinal) + 1)..]);

        Assert.Empty(DeclaredTypes().Except(approved.Select(WithArity)));
    }

    /// <summary>Returns the full names of the top-level public types.</summary>
    private static List<string> DeclaredTypes() =>
    [
        .. Directory.GetDirectories(Repository.PathOf("src")).Where(static project => !NotLibraries.Contains(Path.GetFileName(project)))
            .SelectMany(static project => Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories)
                .Where(file => Path.GetRelativePath(project, file).Split(Path.DirectorySeparatorChar)[0] is not ("obj" or "bin")))
            .Select(File.ReadAllText)
            .SelectMany(static text => Declaration().Matches(text).Select(type => $"{Namespace().Match(text).Groups[1]}.{type.Groups[1]}"))
            .Select(WithArity).Distinct(),
    ];

    private static string WithArity(string type) =>
        type.Split('<') is [var name, var parameters, ..] ? $"{name}`{parameters.Split(',').Length}" : type;

    [GeneratedRegex(
        @"^public [a-z ]*?(?:class|struct|record(?: struct| class)?|interface|enum|delegate \S+) (\w+(?:<[^>]*>)?)",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
