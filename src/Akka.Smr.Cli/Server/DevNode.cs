using System.Diagnostics;
using Akka.Shared;

namespace Akka.Smr.Cli.Server;

/// <summary>One server of <c>smr dev</c>, in a process of its own, so that it can be killed.</summary>
internal sealed class DevNode(string name, string folder, long peerPort, long httpPort, long etcdPort, long kafkaPort)
{
    private Process? _process;
    private Task _running = Task.CompletedTask;

    public string Name => name;

    public string Peer => $"127.0.0.1:{peerPort}";

    public string Etcd => $"127.0.0.1:{etcdPort}";

    public string Kafka => $"127.0.0.1:{kafkaPort}";

    public string Dashboard => $"http://127.0.0.1:{httpPort}/smr";

    public bool IsRunning => !_running.IsCompleted;

    private string LogFile => Path.Combine(folder, $"{name}.log");

    /// <summary>Starts the process, and waits until it listens.</summary>
    public async Task Start(IEnumerable<string> commonArguments, CancellationToken cancellation)
    {
        await Stop();
        PrivateFiles.CreateFolder(folder);
        var log = new StreamWriter(PrivateFiles.Open(LogFile, FileMode.Append, FileAccess.Write, FileShare.Read)) { AutoFlush = true };
        var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = Process.Start(StartInfo(commonArguments))!;
        var output = CopyOutput(_process, TextWriter.Synchronized(log), listening);
        _running = output;
        if (await Task.WhenAny(listening.Task, output).WaitAsync(cancellation) == output)
            throw new CommandException(ExitCode.Refused, $"{name} has not started. {await output} Its log is {LogFile}.");
    }

    /// <summary>Ends the process at once, like a crash.</summary>
    public Task Kill()
    {
        _process?.Kill();
        return Stop();
    }

    /// <summary>Lets the node hand over its leadership and exit.</summary>
    public async Task Stop()
    {
        using var process = _process;
        _process = null;
        process?.StandardInput.BaseStream.Close();
        await _running;
    }

    /// <summary>Copies the output to the log until the process exits, and returns the last line of its standard error.</summary>
    private static async Task<string?> CopyOutput(Process process, TextWriter log, TaskCompletionSource listening)
    {
        await using (log)
        {
            var lastLines = await Task.WhenAll(Copy(process.StandardError), Copy(process.StandardOutput));
            await process.WaitForExitAsync();
            return lastLines[0];
        }

        async Task<string?> Copy(StreamReader output)
        {
            string? last = null;
            while (await output.ReadLineAsync() is { } line)
            {
                await log.WriteLineAsync(last = line);
                if (line.StartsWith(ServeCommand.Listening, StringComparison.Ordinal))
                    listening.TrySetResult();
            }

            return last;
        }
    }

    private ProcessStartInfo StartInfo(IEnumerable<string> commonArguments)
    {
        // An installed tool has an executable of its own, whereas the dotnet host needs the assembly.
        var program = Environment.ProcessPath ?? "dotnet";
        string[] assembly = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(DevNode).Assembly.Location] : [];
        string[] ports = [$"--peer-port={peerPort}", $"--http-port={httpPort}", $"--etcd-port={etcdPort}", $"--kafka-port={kafkaPort}"];
        var data = Path.Combine(folder, name);
        var start = new ProcessStartInfo(program, [.. assembly, "serve", "--data", data, .. ports, .. commonArguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // The shell may have the variables of a production cluster.
        foreach (var variable in new ServeOptions().Variables)
            start.Environment.Remove(variable);
        start.Environment[ServeCommand.StopWithInput] = "true";
        return start;
    }
}
