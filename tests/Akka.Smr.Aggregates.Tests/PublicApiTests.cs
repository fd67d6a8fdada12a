using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>
/// Compares the public API with PublicApi.txt, and that of the hosting package with PublicApi.Hosting.txt. After a deliberate change, run
/// with SMR_REWRITE=1 and review the diff: a removed or changed line is a breaking change.
/// </summary>
public class PublicApiTests
{
    [Theory]
    [InlineData(typeof(AggregateBase), "PublicApi.txt")]
    [InlineData(typeof(Aggregates.Hosting.AggregatesOptions), "PublicApi.Hosting.txt")]
    public void Public_API_matches_the_approved_file(Type member, string name)
    {
        var file = Path.Combine(Path.GetDirectoryName(SourceFile())!, name);
        string[] actual = [.. PublicApi.Print(member.Assembly.GetExportedTypes())];
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllLines(file, actual);
        Assert.Equal(File.ReadAllLines(file), actual);
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
