using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>
/// Compares the public API with PublicApi.txt. After a deliberate change, run with SMR_REWRITE=1 and review the diff: a removed or changed
/// line is a breaking change.
/// </summary>
[Trait("Category", "Quick")]
public class PublicApiTests
{
    [Fact]
    public void Public_API_matches_the_approved_file()
    {
        var file = Path.Combine(Path.GetDirectoryName(SourceFile())!, "PublicApi.txt");
        string[] actual = [.. PublicApi.Print(typeof(AggregateHistory).Assembly.GetExportedTypes())];
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllLines(file, actual);
        Assert.Equal(File.ReadAllLines(file), actual);
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
