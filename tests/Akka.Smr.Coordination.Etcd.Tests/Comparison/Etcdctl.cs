using System.Diagnostics;
using System.Text;
using Akka.Smr.Cluster.Tests;

namespace Akka.Smr.Coordination.Etcd.Tests.Comparison;

/// <summary>One run of etcdctl against one server.</summary>
internal sealed class Etcdctl : IAsyncDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();
    private readonly Task _reading;

    /// <param name="server">The server's address.</param>
    /// <param name="arguments">Global options, followed by the command.</param>
    public Etcdctl(Uri server, params string[] arguments)
    {
        _process = Process.Start(new ProcessStartInfo(
            Programs.Etcdctl!,
            ["--endpoints", server.GetLeftPart(UriPartial.Authority), "--dial-timeout=30s", "--command-timeout=30s", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["ETCDCTL_API"] = "3" },
        })!;
        _reading = Task.WhenAll(
            Read(_process.StandardOutput, _output, static _ => true),
            Read(_process.StandardError, _errors, static line => line.StartsWith("Error:", StringComparison.Ordinal)));
    }

    /// <summary>The output so far, with errors last and without log lines.</summary>
    public string Output
    {
        get
        {
            lock (_output)
                return $"{_output}{_errors}";
        }
    }

    /// <summary>Runs a command to completion.</summary>
    /// <returns>The output and the exit code.</returns>
    public static async Task<string> Run(Uri server, string[] arguments, string input = "")
    {
        await using var run = new Etcdctl(server, arguments);
        await run.WriteInput(input);
        run._process.StandardInput.Close();
        return await run.WaitForExit();
    }

    /// <summary>Writes to the standard input of etcdctl.</summary>
    public async Task WriteInput(string input)
    {
        await _process.StandardInput.WriteAsync(input);
        await _process.StandardInput.FlushAsync();
    }

    /// <summary>Waits until the output contains the text.</summary>
    public Task<string> Until(string text) =>
        Polling.Until($"etcdctl prints {text}", () => Task.FromResult(Output), output => output.Contains(text, StringComparison.Ordinal));

    /// <summary>Waits until the process exits.</summary>
    /// <returns>The output and the exit code.</returns>
    public async Task<string> WaitForExit()
    {
        using var timeout = new CancellationTokenSource(Polling.DefaultTimeout);
        await _process.WaitForExitAsync(timeout.Token);
        await _reading;
        return $"{Output}[{_process.ExitCode}]\n";
    }

    /// <summary>Interrupts the process, as Ctrl-C does.</summary>
    public void Interrupt()
    {
        using var kill = Process.Start("kill", ["-INT", $"{_process.Id}"]);
        kill.WaitForExit();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task Read(StreamReader from, StringBuilder to, Predicate<string> include)
    {
        while (await from.ReadLineAsync() is { } line)
        {
            lock (_output)
            {
                if (include(line))
                    to.Append(line).Append('\n');
            }
        }
    }
}
