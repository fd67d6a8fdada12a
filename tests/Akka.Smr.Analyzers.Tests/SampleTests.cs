using System.Runtime.CompilerServices;
using Akka.Smr.Analyzers.Tests.Support;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>Tests realistic state machines. The analyzer must report exactly the diagnostics that their comments list.</summary>
[Trait("Category", "Slow")]
public sealed class SampleTests
{
    public static TheoryData<string> Samples =>
        [.. Directory.GetFileSystemEntries(Folder()).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Samples))]
    public Task Sample_has_exactly_the_expected_diagnostics(string sample) => new UserProject(FilesOf(sample)).AssertExpectedDiagnostics();

    /// <summary>Returns the files of a sample, which is a single file or a folder.</summary>
    public static (string Name, string Text)[] FilesOf(string sample)
    {
        var path = Path.Combine(Folder(), sample);
        var files = Directory.Exists(path) ? Directory.GetFiles(path, "*.cs") : [path];
        return [.. files.Select(file => (Path.GetFileName(file), File.ReadAllText(file)))];
    }

    private static string Folder([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "Samples");
}
