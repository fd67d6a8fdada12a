using System.Diagnostics;

namespace TwoSites;

/// <summary>Runs a node in a separate process, so that it can be killed.</summary>
internal sealed class NodeProcess : IDisposable
{
    private readonly Process _process;
    private readonly TextWriter _log;
    private volatile bool _isKilled;

    /// <summary>Starts this program as a node, and appends its output to a file.</summary>
    /// <param name="name">The node's name.</param>
    /// <param name="logFile">The file.</param>
    /// <param name="onFailure">Is called if the process ends without being killed.</param>
    public NodeProcess(string name, string logFile, Action onFailure)
    {
        // With "dotnet TwoSites.dll" the process is the dotnet host. With "dotnet run" it is the program's own executable.
        var program = Environment.ProcessPath ?? "dotnet";
        string[] dll = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(NodeProcess).Assembly.Location] : [];
        _log = TextWriter.Synchronized(new StreamWriter(logFile, append: true) { AutoFlush = true });
        _process = Process.Start(new ProcessStartInfo(program, [.. dll, "child", name])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += (_, line) => _log.WriteLine(line.Data);
        _process.ErrorDataReceived += (_, line) => _log.WriteLine(line.Data);
        _process.Exited += (_, _) =>
        {
            if (!_isKilled)
                onFailure();
        };
        _process.EnableRaisingEvents = true;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Kills the process immediately, like <c>kill -9</c>.</summary>
    public void Kill()
    {
        _isKilled = true;
        _process.Kill();
    }

    public void Dispose()
    {
        Kill();
        _process.WaitForExit();
        _process.Dispose();
        _log.Dispose();
    }
}
