using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Manual;

/// <summary>What the plugin's manual shows is compiled and run here.</summary>
public sealed class ManualTests
{
    private const string Namespace = "namespace Akka.Smr.TestKit.Tests.Manual;\n\n";

    [Fact]
    public void A_till_of_the_second_version_begins_where_the_first_one_ends() => SimulatedCluster.Run<Till>(seeds: 3, cluster =>
    {
        cluster.Ask<int>(new Sell(10, 1));
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(15, cluster.Ask<int>(new Sell(5, 1)));
    });

    [Fact]
    [Trait("Category", "Quick")]
    public void The_manual_shows_the_code_that_is_run()
    {
        var manual = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", "versioning.md"));
        foreach (var file in Directory.EnumerateFiles(Folder(), "*.cs").Where(static file => !file.EndsWith("ManualTests.cs", StringComparison.Ordinal)))
        {
            var code = File.ReadAllText(file);
            Assert.Contains($"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```", manual, StringComparison.Ordinal);
        }
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
