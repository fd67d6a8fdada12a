using System.Diagnostics;

namespace Wallets;

/// <summary>Runs a node in a separate process, so that it can be killed.</summary>
internal sealed class NodeProcess : IDisposable
{
    public const string IsolateCommand = "isolate";
    public const string IsolatedLine = "isolated";

    private readonly Process _process;
    private readonly TaskCompletionSource _isolated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _failures;

    /// <summary>Starts this program as a node, and forwards the node's output to standard error.</summary>
    public NodeProcess(string name)
    {
        // With "dotnet Wallets.dll" the process is the dotnet host. With "dotnet run" it is the program's own executable.
        var program = Environment.ProcessPath ?? "dotnet";
        string[] dll = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(NodeProcess).Assembly.Location] : [];
        var start = new ProcessStartInfo(program, [.. dll, "node", name]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) =>
        {
            if (line.Data == IsolatedLine)
                _isolated.SetResult();
            else if (line.Data is { Length: > 0 } text)
                Console.Error.WriteLine($"{name}: {text}");
            if (line.Data?.StartsWith(Wallet.FailureLine, StringComparison.Ordinal) == true)
                Interlocked.Increment(ref _failures);
        };
        _process.Start();
        _process.BeginOutputReadLine();
    }

    /// <summary>The number of writes and recoveries that have failed on the node.</summary>
    public int Failures => Volatile.Read(ref _failures);

    /// <summary>Kills the process immediately, like <c>kill -9</c>.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Partitions the node from all others. It keeps running.</summary>
    public async Task Isolate()
    {
        await _process.StandardInput.WriteLineAsync(IsolateCommand);
        await _isolated.Task;
    }

    /// <summary>Shuts the node down gracefully by closing its standard input.</summary>
    public async Task Leave()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
    }
}
