using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Readme;

/// <summary>The examples in the testing guides are the files that are compiled and run in these folders.</summary>
public sealed partial class ReadmeTests
{
    private const string LinkedWorld = "WorldTests.cs";
    private const string LinkedFailover = "FailoverTests.cs";

    private static readonly string[] Folders =
        ["Akka.Smr.TestKit.Tests/Readme", "Akka.Smr.Aggregates.Tests/Manual/Savings", "Akka.Smr.Hosting.Tests/Manual"];

    [Fact]
    [Trait("Category", "Quick")]
    public void Every_example_is_a_file_that_is_compiled_and_run()
    {
        string[] guides = ["testing.md", "test-tools.md"];
        var page = string.Concat(guides.Select(static guide => File.ReadAllText(Repository.PathOf($"docs/guides/{guide}"))));
        var shown = Example().Matches(page).Select(static example => example.Groups[1].Value);
        var compiled = Folders.SelectMany(static folder => Directory.EnumerateFiles(Path.Combine(Folder(), "..", "..", folder), "*.cs"))
            .Where(static file => Path.GetFileName(file) is not ("ReadmeTests.cs" or LinkedWorld or LinkedFailover))
            .Select(File.ReadAllText);
        Assert.Equal(compiled.Order(StringComparer.Ordinal), shown.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex("```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
