using System.Diagnostics;
using System.Globalization;
using KeyValue.Hosting;

namespace KeyValue.Launching;

/// <summary>The process of one node. It is restarted when it exits.</summary>
internal sealed class LaunchedNode(NodeEndpoints endpoints, string peers, LaunchOptions options) : IDisposable
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    private Process? _process;
    private StreamWriter? _log;
    private long _endedAt;

    public NodeEndpoints Endpoints => endpoints;

    /// <summary>The process id, or null while no process is running.</summary>
    public int? ProcessId { get; private set; }

    /// <summary>A short description of why no process is running.</summary>
    public string ExitDescription { get; private set; } = "";

    /// <summary>The exit code of a failure that a restart cannot fix, or null if there has been none.</summary>
    public int? FatalExitCode { get; private set; }

    /// <summary>True if a restart would not help.</summary>
    public bool HasFailedPermanently => FatalExitCode is not null;

    public void Start()
    {
        var folder = Path.Combine(options.Data, endpoints.Name);
        Directory.CreateDirectory(folder);
        _log ??= new StreamWriter(Path.Combine(folder, "node.log"), append: true) { AutoFlush = true };
        _process = new Process { StartInfo = StartInfo(folder), EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Log(line.Data);
        _process.ErrorDataReceived += (_, line) => Log(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        ProcessId = _process.Id;
    }

    /// <summary>Detects that the process has exited, and restarts it after a delay.</summary>
    public void Poll()
    {
        if (_process is { HasExited: true } ended)
        {
            FatalExitCode = ended.ExitCode is ExitCode.BadConfiguration or ExitCode.StorageDamaged or ExitCode.DiskFault
                ? ended.ExitCode
                : null;
            ExitDescription = string.Create(
                CultureInfo.InvariantCulture,
                $"ended with {ended.ExitCode}{(HasFailedPermanently ? $", see {Path.Combine(options.Data, endpoints.Name, "node.log")}" : $", restarts after {RestartDelay.TotalSeconds:0} s")}");
            ended.Dispose();
            _process = null;
            ProcessId = null;
            _endedAt = Stopwatch.GetTimestamp();
        }
        else if (_process is null && !HasFailedPermanently && Stopwatch.GetElapsedTime(_endedAt) > RestartDelay)
        {
            Start();
        }
    }

    /// <summary>Shuts the node down gracefully by closing its standard input.</summary>
    public async Task Stop()
    {
        if (_process is null)
            return;
        try
        {
            _process.StandardInput.Close();
            await _process.WaitForExitAsync().WaitAsync(ShutdownTimeout).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is TimeoutException or IOException)
        {
            _process.Kill();
            await _process.WaitForExitAsync().ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _process?.Dispose();
        _log?.Dispose();
    }

    private ProcessStartInfo StartInfo(string folder)
    {
        // With "dotnet KeyValue.dll" the process is the dotnet host. With "dotnet run" it is the program's own executable.
        var program = Environment.ProcessPath ?? "dotnet";
        string[] dll = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(LaunchedNode).Assembly.Location] : [];
        string[] args =
        [
            .. dll, "--node", endpoints.Name, "--http", $"127.0.0.1:{endpoints.HttpPort}", "--akka", $"127.0.0.1:{endpoints.AkkaPort}",
            "--data", folder, "--peers", peers, "--leave-with-input", .. options.Shared,
        ];
        return new ProcessStartInfo(program,
            args)
        { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
    }

    private void Log(string? line)
    {
        if (line is null)
            return;
        lock (endpoints)
        {
            _log!.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{DateTime.UtcNow:O} {line}"));
        }
    }
}
