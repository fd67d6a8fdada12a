using System.Diagnostics;

namespace TwoSites;

/// <summary>Runs a node in a separate process, so that it can be killed.</summary>
internal sealed class NodeProcess : IDisposable
{
    private readonly Process _process;
    private readonly TextWriter _log;

    /// <summary>Starts this program as a node, and appends its output to a file.</summary>
    public NodeProcess(string name, string logFile)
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
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Kills the process immediately, like <c>kill -9</c>.</summary>
    public void Kill() => _process.Kill();

    public void Dispose()
    {
        Kill();
        _process.WaitForExit();
        _process.Dispose();
        _log.Dispose();
    }
}
