using System.Diagnostics;
using System.Text.Json;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>
/// The benchmark's handle to a node process. The node exits when its standard input closes, so it never outlives the benchmark.
/// </summary>
internal sealed class NodeProcess : IDisposable
{
    public const string Program = "node";

    private static readonly TimeSpan AnswerTime = TimeSpan.FromMinutes(6);
    private readonly SemaphoreSlim _requestLock = new(1);
    private readonly Process _process;

    private NodeProcess(NodeOptions options, Process process) => (Options, _process) = (options, process);

    public NodeOptions Options { get; }

    /// <summary>The id of the process.</summary>
    public int Id => _process.Id;

    public int ExitCode => _process.ExitCode;

    /// <summary>The CPU time of all its threads.</summary>
    public TimeSpan Cpu
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>Its memory in bytes.</summary>
    public long WorkingSet
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>The size of its files in bytes.</summary>
    public long DiskBytes => new DirectoryInfo(Options.Folder).EnumerateFiles().Sum(file => file.Exists ? file.Length : 0);

    /// <summary>Starts a node as one of <paramref name="processes"/>, which stops it on disposal.</summary>
    public static NodeProcess Start(NodeOptions options, Processes processes)
    {
        Directory.CreateDirectory(options.Folder);
        var program = Environment.ProcessPath!;
        string[] dll = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(NodeProcess).Assembly.Location] : [];
        if (options.Build is { } build)
            (program, dll) = ("dotnet", [build]);
        var start = new ProcessStartInfo(
            program, [.. dll, Program, .. options.ToArguments()])
        { RedirectStandardInput = true, RedirectStandardOutput = true };
        return new NodeProcess(options, processes.Start(start));
    }

    /// <summary>Sends a request and returns the reply. Requests are sent one at a time.</summary>
    public async Task<T> Ask<T>(NodeRequest request)
    {
        await _requestLock.WaitAsync();
        try
        {
            await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(request));
            await _process.StandardInput.FlushAsync();
            var answer = await _process.StandardOutput.ReadLineAsync().WaitAsync(AnswerTime);
            return JsonSerializer.Deserialize<T>(answer ?? throw new InvalidOperationException($"Node {Options.Name} has ended."))!;
        }
        finally
        {
            _requestLock.Release();
        }
    }

    public Task<NodeStatus> Status() => Ask<NodeStatus>(new NodeRequest(Verb.Status));

    /// <summary>Kills the process. This resembles a power failure, except that the page cache survives.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Suspends all threads of the process for a while. Its connections stay open.</summary>
    public async Task Pause(TimeSpan time)
    {
        await Signal("STOP");
        await Task.Delay(time);
        await Signal("CONT");
    }

    /// <summary>Shuts the node down gracefully, so that it first transfers its leaderships.</summary>
    public async Task Leave()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
    }

    /// <summary>Releases this handle. The process itself is stopped together with the others.</summary>
    public void Dispose() => _requestLock.Dispose();

    private async Task Signal(string name)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{name} {Id}"]);
        await kill.WaitForExitAsync();
    }
}
