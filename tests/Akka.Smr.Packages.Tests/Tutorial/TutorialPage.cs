using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Packages.Tests.Tutorial;

/// <summary>Carries out the tutorial's instructions that change the reader's projects.</summary>
internal sealed partial class TutorialPage(string folder, string version)
{
    private readonly string[] _sections = File.ReadAllText(Repository.PathOf("docs/tutorial.md")).ReplaceLineEndings("\n").Split("\n## ");

    /// <summary>Returns the contents of a section's only block of plain text.</summary>
    public string OutputIn(int section) =>
        Block().Matches(_sections[section]).Single(static block => block.Groups["language"].Value == "text").Groups["code"].Value.Trim();

    /// <summary>Creates, changes and removes the files that the sections name, and adds their projects and packages.</summary>
    public async Task Edit(params int[] sections)
    {
        foreach (var block in sections.SelectMany(section => Block().Matches(_sections[section])).Select(static match => match.Groups))
        {
            var (file, code) = (Path.Combine(folder, block["file"].Value), block["code"].Value);
            switch (block["language"].Value)
            {
                case "csharp" or "hocon":
                    await File.WriteAllTextAsync(file, code);
                    break;
                case "diff":
                    await File.WriteAllTextAsync(file, code.Split("@@\n").Aggregate(await File.ReadAllTextAsync(file), Patch));
                    break;
                case "sh":
                    foreach (var line in code.Split('\n'))
                        await Run(line.Split(' '));
                    break;
            }
        }
    }

    private static string Patch(string text, string hunk)
    {
        var parts = $"\n{text}".Split($"\n{Without('+')}");
        Assert.True(parts.Length == 2, $"This change does not match exactly once:\n{hunk}");
        return $"{parts[0]}\n{Without('-')}{parts[1]}"[1..];

        string Without(char mark) =>
            string.Concat(hunk.Split('\n')[..^1].Where(line => line[0] != mark).Select(static line => $"{line[1..]}\n"));
    }

    [GeneratedRegex(
        @"(?:`(?<file>[^`\n]+)`:\n\n)?^```(?<language>\w+)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    private async Task Run(string[] words)
    {
        switch (words)
        {
            case ["dotnet", "tool", ..]:
                await Cli.Run(folder, [.. words[1..], "--version", version]);
                break;
            case ["dotnet", "add", _, "package", _]:
                await Cli.Run(folder, [.. words[1..], "--version", version, "--no-restore"]);
                break;
            case ["dotnet", "new", ..] or ["dotnet", "add", _, "package", ..]:
                await Cli.Run(folder, [.. words[1..], "--no-restore"]);
                break;
            case ["dotnet", "add", ..]:
                await Cli.Run(folder, words[1..]);
                break;
            case ["rm", not "-r", ..]:
                Array.ForEach(words[1..], file => File.Delete(Path.Combine(folder, file)));
                break;
        }
    }
}
