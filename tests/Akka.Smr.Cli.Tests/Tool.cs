using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Smr.Cli.Output;
using Bank.Depot;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Runs the tool, in this process or as a process of its own.</summary>
/// <param name="Url">The value of SMR_URL.</param>
internal sealed record Tool(string? Url = null)
{
    public string? Token { get; init; } = DepotApp.Token;

    public string? EtcdPassword { get; init; }

    /// <summary>The operator's answer to a prompt; null if there is no terminal.</summary>
    public string? Typed { get; init; }

    /// <summary>Returns the path of a program with precompiled assemblies. The tests' applications are built that way.</summary>
    public static string Built(string folder, string project) => folder == "tests/Applications"
        ? Path.Combine(
            Repository.Root, folder, project, "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, "net11.0", $"{project}.dll")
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
        var result = await new ProcessLauncher("dotnet", [Built("src", "Akka.Smr.Cli"), .. Split(line)])
        {
            Folder = folder,
            IsShortRun = true,
            Environment = { ["SMR_URL"] = Url, ["SMR_TOKEN"] = Token },
        }.Run(3 * Polling.DefaultTimeout);
        return new Outcome(line, (ExitCode)result.ExitCode, result.StandardOutput, result.StandardError);
    }

    private static string[] Split(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private string? Variable(string name) =>
        name switch { "SMR_URL" => Url, "SMR_TOKEN" => Token, "SMR_ETCD_PASSWORD" => EtcdPassword, _ => null };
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
