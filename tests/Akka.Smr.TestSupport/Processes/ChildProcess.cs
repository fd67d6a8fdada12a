using System.Diagnostics;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>
/// A process that a <see cref="ProcessLauncher"/> has started. Each wait has a timeout, by default <see cref="Polling.DefaultTimeout"/>,
/// and reports the last output if it fails. Disposal kills the process and its descendants.
/// </summary>
public sealed class ChildProcess : IDisposable, IAsyncDisposable
{
    private const int DescribedLines = 100;

    // The output ends with the process, unless a descendant has inherited the pipes and outlives it.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(30);

    private readonly Process _process;
    private readonly StreamWriter _input;
    private readonly ProcessOutput _output;
    private readonly Lock _inputGate = new();
    private readonly Lock _disposalGate = new();
    private volatile bool _isDisposed;

    internal ChildProcess(ProcessStartInfo start, int keptLines, Action<ChildProcess, OutputLine>? onLine)
    {
        CommandLine = string.Join(' ', start.ArgumentList.Prepend(start.FileName));
        _process = Process.Start(start)!;
        Id = _process.Id;
        _input = _process.StandardInput;
        _output = new ProcessOutput(keptLines, line =>
        {
            if (!_isDisposed)
                onLine?.Invoke(this, line);
        });
        _output.Start(_process.StandardOutput, start.RedirectStandardError ? _process.StandardError : null);
    }

    public int Id { get; }

    public string CommandLine { get; }

    /// <summary>True if the process has exited. Its last lines are then in <see cref="Output"/>.</summary>
    public bool HasExited
    {
        get
        {
            if (IsRunning)
                return false;
            _output.Ended.Wait(DrainTimeout);
            return true;
        }
    }

    public int ExitCode => _process.ExitCode;

    /// <summary>The lines of both streams so far.</summary>
    public IReadOnlyList<string> Output => [.. _output.Lines.Select(static line => line.Text)];

    public string StandardOutput => _output.TextOf(isError: false);

    public string StandardError => _output.TextOf(isError: true);

    /// <summary>The working set in bytes.</summary>
    public long Memory => Refreshed().WorkingSet64;

    public TimeSpan ProcessorTime => Refreshed().TotalProcessorTime;

    private bool IsRunning => !_isDisposed && !_process.HasExited;

    /// <summary>Returns the processor time and the last output, which distinguish a stuck process from a starved one.</summary>
    public string Describe() => $"{CommandLine} {DescribeState()}:\n{string.Join('\n', Output.TakeLast(DescribedLines))}";

    /// <summary>Writes to the standard input. If the process has exited, the text is lost, and the next wait reports the exit.</summary>
    public void Write(string text) => UseInput(() => _input.Write(text));

    /// <inheritdoc cref="Write"/>
    public void WriteLine(string line) => Write($"{line}\n");

    public void CloseInput() => UseInput(_input.Dispose);

    /// <summary>Returns the next unread line of either stream. Throws if the output ends first.</summary>
    public Task<string> ReadLine(TimeSpan? timeout = null) => WaitForLine("", timeout);

    /// <summary>Reads up to the next line that contains the words, and returns that line. Throws if the output ends first.</summary>
    public async Task<string> WaitForLine(string words, TimeSpan? timeout = null)
    {
        using var limit = new CancellationTokenSource(timeout ??= Polling.DefaultTimeout);
        try
        {
            await foreach (var line in _output.Unread.ReadAllAsync(limit.Token).ConfigureAwait(false))
            {
                if (line.Contains(words, StringComparison.Ordinal))
                    return line;
            }
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"{Expected()} within {timeout}. {Describe()}");
        }

        throw new InvalidOperationException($"{Expected()}, but the output has ended. {Describe()}");

        string Expected() => words.Length == 0 ? "Expected a line" : $"Expected a line with \"{words}\"";
    }

    /// <summary>Waits until the process has exited and its output has ended, and returns the exit code.</summary>
    public async Task<int> WaitForExit(TimeSpan? timeout = null)
    {
        try
        {
            var ended = Task.WhenAll(_process.WaitForExitAsync(), _output.Ended);
            await ended.WaitAsync(timeout ??= Polling.DefaultTimeout).ConfigureAwait(false);
            return ExitCode;
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"Expected the process and its output to end within {timeout}. {Describe()}");
        }
    }

    /// <summary>Waits for the exit, and throws if its code differs.</summary>
    public async Task ExpectExit(int code)
    {
        if (await WaitForExit().ConfigureAwait(false) != code)
            throw new InvalidOperationException($"Expected the exit code {code}. {Describe()}");
    }

    /// <summary>Sends SIGKILL to the process alone, as in a crash. The task completes like <see cref="WaitForExit"/>.</summary>
    public Task Kill()
    {
        _process.Kill();
        return WaitForExit();
    }

    /// <summary>Sends SIGKILL to the process and its descendants, and does not wait.</summary>
    public void KillTree()
    {
        if (IsRunning)
            _process.Kill(entireProcessTree: true);
    }

    /// <summary>Sends SIGSTOP. On Linux, also waits until all threads have stopped: they can run for a moment after the signal.</summary>
    public void Pause()
    {
        Send(Signals.Stop);
        if (!SpinWait.SpinUntil(() => !IsRunning || Signals.HasStopped(Id), Polling.DefaultTimeout) || !IsRunning)
            throw new InvalidOperationException($"The process has not paused. {Describe()}");
    }

    /// <summary>Sends SIGCONT.</summary>
    public void Resume() => Send(Signals.Continue);

    /// <summary>Sends SIGTERM.</summary>
    public void Terminate() => Send(Signals.Terminate);

    /// <summary>Sends SIGINT, as Ctrl-C does.</summary>
    public void Interrupt() => Send(Signals.Interrupt);

    public void Dispose()
    {
        lock (_disposalGate)
        {
            if (_isDisposed)
                return;
            KillTree();
            _process.WaitForExit(Polling.DefaultTimeout);
            CloseInput();
            _output.Ended.Wait(DrainTimeout);
            _isDisposed = true;
            _process.Dispose();
        }
    }

    public ValueTask DisposeAsync() => new(Task.Run(Dispose));

    private Process Refreshed()
    {
        _process.Refresh();
        return _process;
    }

    private string DescribeState()
    {
        try
        {
            return IsRunning ? $"has processor time {ProcessorTime}" : $"has exited with {ExitCode}";
        }
        catch (Exception failure) when (failure is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // The process is disposed, or has exited since the check.
            return "has exited";
        }
    }

    private void Send(int signal)
    {
        if (!IsRunning || !Signals.TrySend(Id, signal))
            throw new InvalidOperationException($"Cannot send signal {signal}. {Describe()}");
    }

    private void UseInput(Action use)
    {
        try
        {
            lock (_inputGate)
                use();
        }
        catch (Exception failure) when (failure is IOException || (failure is ObjectDisposedException && !IsRunning))
        {
            // The process no longer reads its input.
        }
    }
}
