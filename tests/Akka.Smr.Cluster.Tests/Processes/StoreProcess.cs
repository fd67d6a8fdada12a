using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>A process that runs the example or another program in the tests' output folder. Records all its output.</summary>
internal sealed class StoreProcess : IAsyncDisposable
{
    private const int Interrupt = 2;
    private const nint Default = 0;

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();

    // A shell without job control makes background processes ignore SIGINT, and children inherit that. Restore the default, so that child
    // processes handle SIGINT as in a terminal wherever the tests run.
    static StoreProcess() => SetDisposition(Interrupt, Default);

    /// <summary>Runs the current build of the example.</summary>
    public StoreProcess(params IEnumerable<string> arguments)
        : this(CurrentBuild, null, arguments)
    {
    }

    /// <summary>Runs the given program, with an optional heap limit.</summary>
    public StoreProcess(FileInfo program, long? heapBytes, IEnumerable<string> arguments)
    {
        _process = new Process
        {
            StartInfo = new ProcessStartInfo("dotnet", [program.FullName, .. arguments])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }.ForShortRun(),
        };
        if (heapBytes is { } limit)
            _process.StartInfo.Environment["DOTNET_GCHeapHardLimit"] = limit.ToString("X", CultureInfo.InvariantCulture);
        _process.OutputDataReceived += OnOutput;
        _process.ErrorDataReceived += OnOutput;
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The example as it was built with the tests.</summary>
    public static FileInfo CurrentBuild { get; } = new(Path.Combine(AppContext.BaseDirectory, "KeyValue.dll"));

    /// <summary>Starts the host of <c>tests/Bank</c> with these configuration files.</summary>
    public static StoreProcess Bank(params IEnumerable<string> files) =>
        new(new FileInfo(Path.Combine(AppContext.BaseDirectory, "Bank.dll")), null, files);

    public bool HasExited => _process.HasExited;

    /// <summary>All lines of output so far.</summary>
    public IReadOnlyCollection<string> Output => _output;

    /// <summary>The working set in bytes.</summary>
    public long Memory
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>Returns the processor time and the last output, which distinguish a stuck process from a starved one.</summary>
    public string Describe() =>
        $"{(HasExited ? "has ended" : $"has processor time {_process.TotalProcessorTime}")}:\n{string.Join('\n', _output.TakeLast(20))}";

    /// <summary>Kills the process immediately with SIGKILL.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public Task Pause() => Signal("STOP");

    public Task Resume() => Signal("CONT");

    /// <summary>Requests a graceful exit with SIGTERM or another signal.</summary>
    public Task Terminate(string signal = "TERM") => Signal(signal);

    /// <summary>Writes a line to the standard input of the process.</summary>
    public Task WriteLine(string line) => _process.StandardInput.WriteLineAsync(line);

    /// <summary>Waits until the process exits, and returns its exit code.</summary>
    public async Task<int> WaitForExit(TimeSpan timeout)
    {
        try
        {
            await _process.WaitForExitAsync().WaitAsync(timeout);
        }
        catch (TimeoutException)
        {
            Assert.Fail($"It has not ended. It said: {string.Join(Environment.NewLine, _output)}");
        }

        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint SetDisposition(int signal, nint disposition);

    private void OnOutput(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is not null)
            _output.Enqueue(line.Data);
    }

    private async Task Signal(string name)
    {
        using var kill = Process.Start("kill", [$"-{name}", $"{_process.Id}"]);
        await kill.WaitForExitAsync();
        Assert.Equal(0, kill.ExitCode);
    }
}
