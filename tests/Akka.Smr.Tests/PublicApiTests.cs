using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Tests;

/// <summary>
/// Compares the public API with PublicApi.txt, and that of the Raft core, which ships in the same package, with PublicApi.Raft.txt. After a
/// deliberate change, run with SMR_REWRITE=1 and review the diff. A removed or changed line is a breaking change.
/// </summary>
public class PublicApiTests
{
    [Theory]
    [InlineData(typeof(Smr), "PublicApi.txt")]
    [InlineData(typeof(Raft.RaftReplica), "PublicApi.Raft.txt")]
    public void Public_api_matches_the_approved_file(Type member, string name)
    {
        var file = Path.Combine(Path.GetDirectoryName(SourceFile())!, name);
        string[] actual = [.. PublicApi.Print(member.Assembly.GetExportedTypes())];
        if (Environment.GetEnvironmentVariable("SMR_REWRITE") == "1")
            File.WriteAllLines(file, actual);
        var approved = File.ReadAllLines(file);
        Assert.Equal(approved.Except(actual), []);
        Assert.Equal(actual.Except(approved), []);
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
