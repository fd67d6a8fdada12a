using System.Diagnostics;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>One node of the application Market or Harbor, which a test restarts with another version.</summary>
internal sealed class ApplicationNode(string folder, int[] ports, int number) : IAsyncDisposable
{
    private const string ReplyPrefix = "reply ";

    // Longer than the application's own patience, so that a failure has its explanation.
    private static readonly TimeSpan ReplyTimeout = 2 * Polling.DefaultTimeout;

    private readonly Dictionary<FileInfo, ChildProcess> _processes = [];
    private FileInfo? _program;

    /// <summary>Gets each command with its duration, and the errors that each process has logged.</summary>
    public ITestOutputHelper? Log { get; init; }

    private ChildProcess Process => _processes[_program!];

    /// <summary>Directs the following commands to a process of this program. It is started unless it still runs.</summary>
    public void Start(FileInfo program)
    {
        _program = program;
        if (!_processes.ContainsKey(program))
            _processes[program] = StoreProcess.Start(program, null, ["node", folder, string.Join(',', ports), $"{number}"]);
    }

    /// <summary>Executes a command and returns its reply. The node checks the results itself, and ends if one is wrong.</summary>
    public async Task<string> Run(string command)
    {
        var started = Stopwatch.GetTimestamp();
        Process.WriteLine(command);
        var reply = await Process.WaitForLine(ReplyPrefix, ReplyTimeout);
        while (!reply.StartsWith(ReplyPrefix, StringComparison.Ordinal))
            reply = await Process.WaitForLine(ReplyPrefix, ReplyTimeout);
        Log?.WriteLine($"n{number} {command}: {Stopwatch.GetElapsedTime(started).TotalSeconds:F1} s");
        return reply[ReplyPrefix.Length..];
    }

    public Task Kill() => End(_program!);

    /// <summary>Stops Market by a coordinated shutdown.</summary>
    public async Task Stop()
    {
        Process.WriteLine("stop");
        await Process.ExpectExit(0);
        await End(_program!);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in _processes.Keys.ToList())
            await End(program);
    }

    private async Task End(FileInfo program)
    {
        await using var process = _processes[program];
        _processes.Remove(program);
        foreach (var line in process.Output.Where(static line => !line.StartsWith(ReplyPrefix, StringComparison.Ordinal)))
            Log?.WriteLine($"n{number}: {line}");
    }
}
