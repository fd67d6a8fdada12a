using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>Tests incomplete code, as an editor sees it during typing. The analyzer may report anything, but must not throw.</summary>
[Trait("Category", "Slow")]
public sealed class HalfWrittenTests
{
    private const int Cuts = 12;

    private static int Stride => Soak.IsOn ? 1 : 12;

    [Theory]
    [MemberData(nameof(SampleTests.Samples), MemberType = typeof(SampleTests))]
    public async Task Analyzer_does_not_throw_on_a_truncated_file(string sample)
    {
        foreach (var (name, text) in SampleTests.FilesOf(sample))
        {
            for (var cut = 1; cut <= Cuts; cut += Stride)
                await Check(sample, name, text[..(text.Length * cut / (Cuts + 1))]);
        }
    }

    [Theory]
    [MemberData(nameof(SampleTests.Samples), MemberType = typeof(SampleTests))]
    public async Task Analyzer_does_not_throw_when_tokens_are_missing(string sample)
    {
        foreach (var (name, text) in SampleTests.FilesOf(sample))
        {
            // Removes every n-th token, with a different offset in each round.
            var tokens = CSharpSyntaxTree.ParseText(text).GetRoot().DescendantTokens().ToList();
            for (var first = 0; first < Cuts; first += Stride)
            {
                var left = tokens.Where((_, at) => at % Cuts != first).Select(token => token.ToFullString());
                await Check(sample, name, string.Concat(left));
            }
        }
    }

    private static async Task Check(string sample, string changed, string text) =>
        await new UserProject([.. SampleTests.FilesOf(sample).Select(file => file.Name == changed ? (changed, text) : file)]).Diagnostics();
}
