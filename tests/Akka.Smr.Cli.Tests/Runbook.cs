using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests;

/// <summary>Runs the commands in a section of a page in docs/operations, in their order, with <c>--yes</c> and <c>--json</c>.</summary>
internal sealed partial class Runbook
{
    private readonly Queue<string> _commands;
    private readonly Tool _tool;
    private readonly string _folder;
    private readonly ITestOutputHelper _output;
    private string _last = "";

    public Runbook(string heading, Tool tool, string folder, ITestOutputHelper output, string page = "runbooks.md")
    {
        var section = SectionOf(page, heading);
        _commands = new(CommandsIn(section));
        Hocon = HoconBlock().Match(section).Groups[1].Value;
        (_tool, _folder, _output) = (tool, folder, output);
    }

    /// <summary>The settings that the section gives.</summary>
    public string Hocon { get; }

    /// <summary>The values of the variables in the commands, such as <c>$EAST</c>.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    public static string SectionOf(string page, string heading) => File.ReadAllText(Repository.PathOf($"docs/operations/{page}"))
        .Split("\n## ").Single(part => part.StartsWith($"{heading}\n", StringComparison.Ordinal));

    public static IEnumerable<string> CommandsIn(string section) =>
        CommandLine().Matches(section).Select(static match => match.Groups[1].Value);

    /// <summary>Runs the next command, which must be the expected one.</summary>
    public Task<Outcome> Next(string expected)
    {
        Assert.Equal(expected, _last = _commands.Dequeue());
        return Run();
    }

    /// <summary>Runs the next command until it succeeds, and returns its JSON.</summary>
    public Task<JsonNode> Done(string expected)
    {
        Assert.Equal(expected, _last = _commands.Dequeue());
        return Repeat();
    }

    /// <summary>Runs the last command again. As the manual advises, exit code 3 is retried: a busy machine can cause an election.</summary>
    public async Task<JsonNode> Repeat() =>
        (await Polling.Until(_last, Run, static outcome => outcome.Code != ExitCode.Unavailable)).Expect(ExitCode.Success).Json;

    public void AssertComplete() => Assert.Empty(_commands);

    [GeneratedRegex(@"^ *(smr [^#\n]*[^#\s])", RegexOptions.Multiline)]
    private static partial Regex CommandLine();

    [GeneratedRegex("```hocon\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex HoconBlock();

    private async Task<Outcome> Run()
    {
        var started = Stopwatch.GetTimestamp();
        var line = string.Join(' ', _last.Split(' ').Skip(1).Select(word => Variables.GetValueOrDefault(word, word)));
        var outcome = await _tool.RunProcess($"{line} --yes --json --timeout {Polling.DefaultTimeout.TotalSeconds}", _folder);
        _output.WriteLine($"{_last}: {outcome.Code} after {Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s {outcome.Error}");
        return outcome;
    }
}
