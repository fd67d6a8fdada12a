using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Conventions.Tests;

/// <summary>Checks the size of the classes in all product projects.</summary>
public sealed partial class SourceSizeTests
{
    private const int MaxLines = 400;

    // SmrClient is a released facade, whose documented members only check arguments and forward.
    private static readonly string[] Exceptions = ["Akka.Smr.SmrClient"];

    [Fact]
    public void No_class_exceeds_the_line_limit_through_partial_files()
    {
        var source = Path.Combine(Repository.Root, "src");
        var parts =
            from file in Directory.EnumerateFiles(source, "*.cs", SearchOption.AllDirectories)
            where Path.GetRelativePath(source, file).Split(Path.DirectorySeparatorChar) is not [_, "obj" or "bin", ..]
            let text = File.ReadAllText(file)
            from type in PartialType().Matches(text)
            group text.AsSpan().Count('\n') by $"{Namespace().Match(text).Groups[1].Value}.{type.Groups[1].Value}";
        var tooLarge = parts.Where(type => type.Sum() > MaxLines).Select(type => type.Key);

        Assert.Equal(Exceptions, tooLarge.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"^[a-z ]*\bpartial (?:(?:class|record|struct) )+(\w+)", RegexOptions.Multiline)]
    private static partial Regex PartialType();

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
