using System.Diagnostics;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>One node of the application Market or Harbor, which a test restarts with another version.</summary>
internal sealed class ApplicationNode(string folder, int[] ports, int number) : IAsyncDisposable
{
    private const string ReplyPrefix = "reply ";

    private ChildProcess? _process;

    /// <summary>Gets each command with its duration, and the errors that each process has logged.</summary>
    public ITestOutputHelper? Log { get; init; }

    private ChildProcess Process => _process ?? throw new InvalidOperationException($"n{number} is not running.");

    public void Start(FileInfo program) =>
        _process = StoreProcess.Start(program, null, ["node", folder, string.Join(',', ports), $"{number}"]);

    /// <summary>Executes a command and returns its reply. The node checks the results itself, and ends if one is wrong.</summary>
    public async Task<string> Run(string command)
    {
        var started = Stopwatch.GetTimestamp();
        Process.WriteLine(command);
        var reply = await Process.WaitForLine(ReplyPrefix);
        while (!reply.StartsWith(ReplyPrefix, StringComparison.Ordinal))
            reply = await Process.WaitForLine(ReplyPrefix);
        Log?.WriteLine($"n{number} {command}: {Stopwatch.GetElapsedTime(started).TotalSeconds:F1} s");
        return reply[ReplyPrefix.Length..];
    }

    public Task Kill() => DisposeAsync().AsTask();

    /// <summary>Stops the node by a coordinated shutdown.</summary>
    public async Task Stop()
    {
        Process.WriteLine("stop");
        await Process.ExpectExit(0);
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is null)
            return;
        foreach (var line in _process.Output.Where(static line => !line.StartsWith(ReplyPrefix, StringComparison.Ordinal)))
            Log?.WriteLine($"n{number}: {line}");
        await _process.DisposeAsync();
        _process = null;
    }
}
