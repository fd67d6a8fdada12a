using System.Diagnostics;

namespace Transfers;

/// <summary>Runs a node in a separate process, so that it can be killed.</summary>
internal sealed class NodeProcess : IDisposable
{
    private readonly Process _process;

    private NodeProcess(Process process) => _process = process;

    /// <summary>Starts this program as a node, and forwards the node's log to standard error.</summary>
    public static NodeProcess Start(string name)
    {
        // With "dotnet Transfers.dll" the process is the dotnet host. With "dotnet run" it is the program's own executable.
        var program = Environment.ProcessPath ?? "dotnet";
        string[] dll = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(NodeProcess).Assembly.Location] : [];
        var start = new ProcessStartInfo(program, [.. dll, "node", name]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is { Length: > 0 } text)
                Console.Error.WriteLine($"{name}: {text}");
        };
        process.Start();
        process.BeginOutputReadLine();
        return new NodeProcess(process);
    }

    /// <summary>Kills the process immediately, like <c>kill -9</c>.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
    }
}
