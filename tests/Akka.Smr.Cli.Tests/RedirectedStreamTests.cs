using System.Diagnostics;
using System.Text;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Runs the tool with a locale whose encoding is not UTF-8, as Windows' code pages are not.</summary>
[Trait("Category", "Quick")]
public sealed class RedirectedStreamTests
{
    private const string Text = "Łódź-東京";

    [Fact]
    public async Task Redirected_output_and_errors_are_UTF8_without_a_byte_order_mark()
    {
        using var folder = new TemporaryFolder();
        string[] arguments = [ExampleProgram.Install("src", "Akka.Smr.Cli"), "verify", Path.Combine(folder.Path, Text), "--json"];
        using var tool = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["LC_ALL"] = "en_US.ISO-8859-1" },
        })!;

        var streams = await Task.WhenAll(Read(tool.StandardOutput), Read(tool.StandardError));

        Assert.All(streams, static text => Assert.Matches($"^(Error|{{).*{Text}", text));

        static async Task<string> Read(StreamReader reader)
        {
            using var bytes = new MemoryStream();
            await reader.BaseStream.CopyToAsync(bytes);
            return Encoding.UTF8.GetString(bytes.ToArray());
        }
    }
}
