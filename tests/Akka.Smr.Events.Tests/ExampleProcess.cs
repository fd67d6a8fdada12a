using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Smr.Cluster.Tests;

namespace Akka.Smr.Events.Tests;

/// <summary>Runs the Statements example, which is in the tests' output folder, as a separate process.</summary>
internal sealed class ExampleProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();

    public ExampleProcess(int[] ports, string folder, params string[] arguments)
    {
        _process = new Process
        {
            StartInfo = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "Statements.dll"), .. arguments])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment = { ["PORTS"] = string.Join(' ', ports), ["DATA"] = folder },
            }.ForShortRun(),
        };
        _process.OutputDataReceived += OnOutput;
        _process.ErrorDataReceived += OnOutput;
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The standard output and standard error of the process so far.</summary>
    public string Output => string.Join('\n', _output);

    /// <summary>True if the process has exited.</summary>
    public bool HasEnded => _process.HasExited;

    /// <summary>Kills the process immediately with SIGKILL.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await Kill();
        _process.Dispose();
    }

    private void OnOutput(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is not null)
            _output.Enqueue(line.Data);
    }
}
