using System.Text.Json;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>
/// The benchmark's handle to a node process. The node exits when its standard input closes, so it never outlives the benchmark.
/// </summary>
internal sealed class NodeProcess : IDisposable
{
    public const string Program = "node";
    public const string ServerCollector = "DOTNET_gcServer";

    private static readonly TimeSpan AnswerTime = TimeSpan.FromMinutes(6);
    private readonly SemaphoreSlim _requestLock = new(1);
    private readonly ChildProcess _process;

    private NodeProcess(NodeOptions options, ChildProcess process) => (Options, _process) = (options, process);

    public NodeOptions Options { get; }

    /// <summary>The id of the process.</summary>
    public int Id => _process.Id;

    public int ExitCode => _process.ExitCode;

    /// <summary>The CPU time of all its threads.</summary>
    public TimeSpan Cpu => _process.ProcessorTime;

    /// <summary>Its memory in bytes.</summary>
    public long WorkingSet => _process.Memory;

    /// <summary>
    /// Gives all .NET processes that start from now on the server collector, unless the environment chooses one. The template has it, as
    /// every web project does.
    /// </summary>
    public static void UseCollectorOfTemplate() =>
        Environment.SetEnvironmentVariable(ServerCollector, Environment.GetEnvironmentVariable(ServerCollector) ?? "1");

    /// <summary>Starts a node as one of <paramref name="processes"/>, which stops it on disposal.</summary>
    public static NodeProcess Start(NodeOptions options, Processes processes)
    {
        Directory.CreateDirectory(options.Folder);
        var program = Environment.ProcessPath!;
        string[] dll = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(NodeProcess).Assembly.Location] : [];
        if (options.Build is { } build)
            (program, dll) = ("dotnet", [build]);
        var start = new ProcessLauncher(program, [.. dll, Program, .. options.ToArguments()]);
        return new NodeProcess(options, processes.Start(start));
    }

    /// <summary>Sends a request and returns the reply. Requests are sent one at a time.</summary>
    public async Task<T> Ask<T>(NodeRequest request)
    {
        await _requestLock.WaitAsync();
        try
        {
            _process.WriteLine(JsonSerializer.Serialize(request));
            return JsonSerializer.Deserialize<T>(await _process.ReadLine(AnswerTime))!;
        }
        finally
        {
            _requestLock.Release();
        }
    }

    public Task<NodeStatus> Status() => Ask<NodeStatus>(new NodeRequest(Verb.Status));

    /// <summary>Kills the process. This resembles a power failure, except that the page cache survives.</summary>
    public Task Kill() => _process.Kill();

    /// <summary>Suspends all threads of the process for a while. Its connections stay open.</summary>
    public async Task Pause(TimeSpan time)
    {
        _process.Pause();
        await Task.Delay(time);
        _process.Resume();
    }

    /// <summary>Shuts the node down gracefully, so that it first transfers its leaderships.</summary>
    public async Task Leave()
    {
        _process.CloseInput();
        await _process.WaitForExit(AnswerTime);
    }

    /// <summary>Releases this handle. The process itself is stopped together with the others.</summary>
    public void Dispose() => _requestLock.Dispose();
}
