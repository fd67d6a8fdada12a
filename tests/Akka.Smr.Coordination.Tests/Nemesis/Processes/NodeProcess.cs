using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Smr.Cluster.Tests;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>A process that runs <see cref="NodeProgram"/>.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly ConcurrentQueue<string?> _errors = new();

    /// <param name="arguments">The program's arguments.</param>
    /// <param name="onOutput">Called for every line of standard output.</param>
    public NodeProcess(IEnumerable<string> arguments, Action<NodeProcess, string> onOutput)
    {
        _process = new Process
        {
            StartInfo = new ProcessStartInfo("dotnet", [typeof(NodeProgram).Assembly.Location, .. arguments])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }.ForShortRun(),
        };
        _process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is not null)
                onOutput(this, line.Data);
        };
        _process.ErrorDataReceived += (_, line) => _errors.Enqueue(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Kills the process immediately with SIGKILL.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public void Pause() => Signal("STOP");

    public void Resume() => Signal("CONT");

    /// <summary>Writes a line to the standard input of the process.</summary>
    public void WriteLine(string line)
    {
        try
        {
            _process.StandardInput.WriteLine(line);
        }
        catch (IOException)
        {
            // The process was killed after it sent its request.
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await Kill();
        _process.Dispose();
    }

    private void Signal(string name)
    {
        using var kill = Process.Start("kill", [$"-{name}", $"{_process.Id}"]);
        kill.WaitForExit();
        if (_process.HasExited)
            Assert.Fail($"The process exited with {_process.ExitCode} before SIG{name}:\n{string.Join('\n', _errors)}");
        Assert.Equal(0, kill.ExitCode);
    }
}
