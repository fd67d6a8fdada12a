namespace Akka.Smr.Coordination.Etcd.Tests.Comparison;

/// <summary>One run of etcdctl against one server.</summary>
internal sealed class Etcdctl : IAsyncDisposable
{
    private readonly ChildProcess _process;

    /// <param name="server">The server's address.</param>
    /// <param name="arguments">Global options, followed by the command.</param>
    public Etcdctl(Uri server, params string[] arguments)
    {
        _process = new ProcessLauncher(
            Programs.Etcdctl!,
            ["--endpoints", server.GetLeftPart(UriPartial.Authority), "--dial-timeout=30s", "--command-timeout=30s", .. arguments])
        {
            Environment = { ["ETCDCTL_API"] = "3" },
        }.Start();
    }

    /// <summary>The output so far, with errors last and without log lines.</summary>
    public string Output => _process.StandardOutput + string.Concat(_process.StandardError.Split('\n')
        .Where(static line => line.StartsWith("Error:", StringComparison.Ordinal)).Select(static line => $"{line}\n"));

    /// <summary>Runs a command to completion.</summary>
    /// <returns>The output and the exit code.</returns>
    public static async Task<string> Run(Uri server, string[] arguments, string input = "")
    {
        await using var run = new Etcdctl(server, arguments);
        run.WriteInput(input);
        run._process.CloseInput();
        return await run.WaitForExit();
    }

    /// <summary>Writes to the standard input of etcdctl.</summary>
    public void WriteInput(string input) => _process.Write(input);

    /// <summary>Waits until the output contains the text.</summary>
    public Task<string> Until(string text) =>
        Polling.Until($"etcdctl prints {text}", () => Task.FromResult(Output), output => output.Contains(text, StringComparison.Ordinal));

    /// <summary>Waits until the process exits.</summary>
    /// <returns>The output and the exit code.</returns>
    public async Task<string> WaitForExit()
    {
        await _process.WaitForExit();
        return $"{Output}[{_process.ExitCode}]\n";
    }

    /// <summary>Interrupts the process, as Ctrl-C does.</summary>
    public void Interrupt() => _process.Interrupt();

    public ValueTask DisposeAsync() => _process.DisposeAsync();
}
