using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Tests.Docs;

public sealed class ArchitecturePageTests
{
    [Fact]
    public void Example_of_a_component_is_quoted_from_its_source()
    {
        var example = Read("docs/internals/architecture.md").Split("```csharp\n")[1].Split("```")[0];
        var source = Read("src/Akka.Smr/Replicas/Receipts/FinalSnapshot.cs").Replace("\n    ", "\n", StringComparison.Ordinal);

        Assert.Contains(example, source, StringComparison.Ordinal);
    }

    private static string Read(string path, [CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", path));
}
