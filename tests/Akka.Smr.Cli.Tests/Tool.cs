using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Cli.Output;
using Akka.Smr.Cluster.Tests;
using Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Runs the tool, in this process or as a process of its own.</summary>
/// <param name="Url">The value of SMR_URL.</param>
internal sealed record Tool(string? Url = null)
{
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", ".."));

    public string? Token { get; init; } = DepotApp.Token;

    /// <summary>The operator's answer to a prompt; null if there is no terminal.</summary>
    public string? Typed { get; init; }

    /// <summary>Returns the path of a program with precompiled assemblies. Those in <c>tests</c> are built that way.</summary>
    public static string Built(string folder, string project) => folder == "tests"
        ? Path.Combine(Root, folder, project, "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, "net10.0", $"{project}.dll")
        : ExampleProgram.Install(folder, project);

    /// <summary>Runs a command line whose arguments are separated by spaces. Further arguments may contain spaces.</summary>
    public Task<Outcome> Run(string line, params string[] more) => Run([.. Split(line), .. more], new StringWriter(), default);

    public async Task<Outcome> Run(string[] arguments, TextWriter output, CancellationToken cancellationToken)
    {
        using var error = new StringWriter();
        var terminal = new Terminal(new StringReader(Typed ?? ""), output, error, Variable) { IsInteractive = Typed is not null };
        var code = await SmrTool.Run(arguments, terminal, cancellationToken);
        return new Outcome(string.Join(' ', arguments), (ExitCode)code, output.ToString()!, error.ToString());
    }

    /// <summary>Runs a command that must succeed, and returns its JSON.</summary>
    public async Task<JsonNode> Json(string line, params string[] more) =>
        (await Run($"--json {line}", more)).Expect(ExitCode.Success).Json;

    public async Task<Outcome> RunProcess(string line, string folder)
    {
        var start = new ProcessStartInfo("dotnet", [Built("src", "Akka.Smr.Cli"), .. Split(line)])
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["SMR_URL"] = Url, ["SMR_TOKEN"] = Token },
        };
        using var process = Process.Start(start.ForShortRun())!;
        try
        {
            var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync().WaitAsync(3 * Polling.DefaultTimeout);
            return new Outcome(line, (ExitCode)process.ExitCode, await output, await error);
        }
        finally
        {
            process.Kill();
        }
    }

    private static string[] Split(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static string SourceFile([CallerFilePath] string path = "") => path;

    private string? Variable(string name) => name switch { "SMR_URL" => Url, "SMR_TOKEN" => Token, _ => null };
}

/// <summary>The exit code and output of a run of the tool.</summary>
internal sealed record Outcome(string Line, ExitCode Code, string Out, string Error)
{
    public JsonNode Json => JsonNode.Parse(Out)!;

    public string[] Lines => Out.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Asserts the exit code, and that the output or the error stream contains some words.</summary>
    public Outcome Expect(ExitCode code, string words = "")
    {
        Assert.True(
            Code == code && (Out + Error).Contains(words, StringComparison.Ordinal), $"Expected {code} and \"{words}\" from {this}");
        return this;
    }

    public override string ToString() => $"smr {Line}: {Code}\n{Error}\n{Regex.Replace(Out, @"\s+", " ")}";
}
