using System.Diagnostics;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>Describes a child process of a test or benchmark, and starts it.</summary>
public sealed class ProcessLauncher(string program, params IEnumerable<string> arguments)
{
    private readonly ProcessStartInfo _start = new(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true };

    /// <summary>The child's variables, which are at first those of this process. A null value removes a variable.</summary>
    public IDictionary<string, string?> Environment => _start.Environment;

    /// <summary>The working directory; null for that of this process.</summary>
    public string? Folder { get; init; }

    /// <summary>
    /// True for a .NET program that runs for only seconds. It and its children are not profiled, and optimize a method only after 0x8000
    /// calls instead of 30. Compiling the other methods again would cost more than it saves.
    /// </summary>
    public bool IsShortRun { get; init; }

    /// <summary>Receives each line on the thread that reads its stream. An exception in the handler ends this process.</summary>
    public Action<ChildProcess, OutputLine>? OnLine { get; init; }

    /// <summary>Starts the process, and records all its output.</summary>
    public ChildProcess Start()
    {
        Signals.StopIgnoringInterrupt();
        return Start(capturesErrors: true, keptLines: int.MaxValue);
    }

    /// <summary>Starts a process whose errors go to the console. Only its last lines are recorded, because it may run for hours.</summary>
    public ChildProcess StartForBenchmark() => Start(capturesErrors: false, keptLines: 40);

    /// <summary>Runs the process to its end, without input. After the timeout, kills it and throws with its output.</summary>
    public async Task<ProcessResult> Run(TimeSpan? timeout = null)
    {
        using var child = Start();
        child.CloseInput();
        var exitCode = await child.WaitForExit(timeout).ConfigureAwait(false);
        return new ProcessResult(child.CommandLine, exitCode, child.StandardOutput, child.StandardError);
    }

    private ChildProcess Start(bool capturesErrors, int keptLines)
    {
        _start.WorkingDirectory = Folder;
        _start.RedirectStandardError = capturesErrors;
        if (IsShortRun)
        {
            Environment["DOTNET_TieredPGO"] = "0";
            Environment["DOTNET_TC_CallCountThreshold"] = "8000";
        }

        return new ChildProcess(_start, keptLines, OnLine);
    }
}
