using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RunAll;

/// <summary>Starts child processes, and kills them on SIGTERM. Unlike Ctrl-C, that signal reaches only the runner.</summary>
internal static class Children
{
    private static readonly Lock Gate = new();
    private static readonly List<Process> Started = [];

    /// <summary>Starts a process. The caller must not dispose it.</summary>
    public static Process Start(ProcessStartInfo start)
    {
        lock (Gate)
        {
            Started.Add(Process.Start(start)!);
            return Started[^1];
        }
    }

    public static PosixSignalRegistration KillOnTermination() => PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ =>
    {
        // The lock is never released, so that no further run starts before the runner ends.
        Gate.Enter();
        foreach (var process in Started.Where(static process => !process.HasExited))
            process.Kill(entireProcessTree: true);
    });
}
