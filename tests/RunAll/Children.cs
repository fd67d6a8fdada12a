using System.Diagnostics;
using System.Runtime.InteropServices;

namespace RunAll;

/// <summary>Starts child processes, and kills them on SIGTERM. Unlike Ctrl-C, that signal reaches only the runner.</summary>
internal static class Children
{
    private static readonly Lock Gate = new();
    private static readonly List<Process> Started = [];

    public static Process Start(ProcessStartInfo start)
    {
        lock (Gate)
        {
            Started.Add(Process.Start(start)!);
            return Started[^1];
        }
    }

    public static async Task WaitForExit(Process process)
    {
        await process.WaitForExitAsync();
        lock (Gate)
            Started.Remove(process);
    }

    public static PosixSignalRegistration KillOnTermination() => PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ =>
    {
        // The lock is never released, so the runner neither starts another run nor exits before the last descendant is killed.
        Gate.Enter();
        foreach (var process in Started)
            process.Kill(entireProcessTree: true);
    });
}
