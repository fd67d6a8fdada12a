using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Cli.Tests.Server;

/// <summary>A process whose input and output a test uses line by line.</summary>
internal sealed class RunningProgram : IDisposable
{
    private readonly Process _process;
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly ConcurrentQueue<string> _output = new();

    public RunningProgram(string program, string[] arguments, params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo(program, arguments).ForShortRun();
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        foreach (var (name, value) in variables)
            start.Environment[name] = value;
        _process = Process.Start(start)!;
        _ = ReadAll();
    }

    private string Output => string.Join('\n', _output.TakeLast(40));

    public static RunningProgram Smr(string[] arguments, params (string, string)[] variables) =>
        new("dotnet", [Tool.Built("src", "Akka.Smr.Cli"), .. arguments], variables);

    public Task Type(string line) => _process.StandardInput.WriteLineAsync(line);

    /// <summary>Returns the next line that contains some words.</summary>
    public async Task<string> Expect(string words)
    {
        using var limit = new CancellationTokenSource(Polling.DefaultTimeout);
        await using var registration = limit.Token.Register(() => _lines.Writer.TryComplete());
        await foreach (var line in _lines.Reader.ReadAllAsync())
        {
            if (line.Contains(words, StringComparison.Ordinal))
                return line;
        }

        throw new InvalidOperationException($"No line has [{words}]:\n{Output}");
    }

    public async Task ExpectExit(int code)
    {
        await _process.WaitForExitAsync().WaitAsync(Polling.DefaultTimeout);
        Assert.True(_process.ExitCode == code, $"The exit code is {_process.ExitCode}:\n{Output}");
    }

    public async Task Terminate()
    {
        using var kill = Process.Start("sh", ["-c", $"kill -TERM {_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }

    private async Task ReadAll()
    {
        await Task.WhenAll(Read(_process.StandardOutput), Read(_process.StandardError));
        _lines.Writer.TryComplete();

        async Task Read(StreamReader reader)
        {
            while (await reader.ReadLineAsync() is { } line)
            {
                _output.Enqueue(line);
                _lines.Writer.TryWrite(line);
            }
        }
    }
}
