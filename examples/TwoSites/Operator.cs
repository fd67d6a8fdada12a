using System.Collections.Concurrent;
using System.Diagnostics;

namespace TwoSites;

/// <summary>Runs commands of the smr tool as the runbooks give them, and prints them with their output.</summary>
internal sealed class Operator(Layout layout, CancellationToken cancellationToken)
{
    private const int Unavailable = 3;
    private const int Unhealthy = 6;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public Task<string> Run(string command) => Run(command, expected: 0, words: null);

    /// <summary>Repeats a status command until it reports a problem with some words.</summary>
    public Task<string> RunUntilItReports(string words, string command) => Run(command, Unhealthy, words);

    /// <summary>Returns the tool's assembly, which is built together with this example.</summary>
    private static string Tool()
    {
        var built = new DirectoryInfo(AppContext.BaseDirectory);
        var root = built.Parent!.Parent!.Parent!.Parent!.Parent!;
        return Path.Combine(root.FullName, "src", "Akka.Smr.Cli", "bin", built.Parent.Name, built.Name, "Akka.Smr.Cli.dll");
    }

    private async Task<string> Run(string command, int expected, string? words)
    {
        Console.WriteLine($"\n$ {command}");
        while (true)
        {
            var (code, output) = await Start(command);
            var isExpected = code == expected && output.Contains(words ?? "", StringComparison.Ordinal);

            // The runbooks advise to repeat a command that has found no node or no leader.
            if (isExpected || (code != Unavailable && words is null))
            {
                Console.WriteLine(output);
                return isExpected ? output : throw new InvalidOperationException($"{command} has exited with {code}.");
            }

            await Task.Delay(RetryDelay, cancellationToken);
        }
    }

    private async Task<(int Code, string Output)> Start(string command)
    {
        var arguments = command.Split(' ').Skip(1).Select(argument => argument switch
        {
            "$EAST" => $"{layout.UrlOf("e1")}/smr",
            "$WEST" => $"{layout.UrlOf("w1")}/smr",
            _ => argument,
        });

        // --yes answers the prompts that an operator would see.
        using var tool = Process.Start(new ProcessStartInfo("dotnet", [Tool(), .. arguments, "--yes", "--timeout", "120"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["SMR_TOKEN"] = Layout.Token },
        })!;
        var lines = new ConcurrentQueue<string?>();
        tool.OutputDataReceived += (_, line) => lines.Enqueue(line.Data);
        tool.ErrorDataReceived += (_, line) => lines.Enqueue(line.Data);
        tool.BeginOutputReadLine();
        tool.BeginErrorReadLine();
        try
        {
            await tool.WaitForExitAsync(cancellationToken);
            return (tool.ExitCode, string.Join('\n', lines.OfType<string>()));
        }
        finally
        {
            tool.Kill();
        }
    }
}
