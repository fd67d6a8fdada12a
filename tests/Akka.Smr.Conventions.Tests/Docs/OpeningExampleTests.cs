using Xunit;

namespace Akka.Smr.Conventions.Tests.Docs;

/// <summary>Compares the first example of a guide with a file that another test project compiles.</summary>
public sealed class OpeningExampleTests
{
    [Theory]
    [InlineData("coordination/overview.md", "Akka.Smr.Coordination.Tests/Manual/Greeter.cs")]
    [InlineData("coordination/leases.md", "Akka.Smr.Hosting.Tests/Leases/Bank.cs")]
    [InlineData("coordination/etcd.md", "Akka.Smr.Coordination.Etcd.Tests/Manual/EtcdHost.cs")]
    public void Guide_opens_with_a_compiled_example(string guide, string file)
    {
        var code = Read($"tests/{file}").Split("namespace ", 2)[1].Split("\n\n", 2)[1];
        Assert.Equal($"csharp\n{code}", Read($"docs/guides/{guide}").Split("```")[1]);
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Root, path)).ReplaceLineEndings("\n");
}
