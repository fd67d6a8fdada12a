using System.Runtime.InteropServices;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>The POSIX signals of Linux and macOS.</summary>
internal static class Signals
{
    public const int Interrupt = 2;
    public const int Terminate = 15;

    private const nint DefaultHandler = 0;
    private const nint IgnoringHandler = 1;

    public static int Stop => OperatingSystem.IsLinux() ? 19 : 17;

    public static int Continue => OperatingSystem.IsLinux() ? 18 : 19;

    public static bool TrySend(int process, int signal) => Send(process, signal) == 0;

    /// <summary>A shell without job control makes background processes ignore SIGINT, and their children would inherit that.</summary>
    public static void StopIgnoringInterrupt()
    {
        // The array is larger than struct sigaction, whose first field is the handler.
        var action = new nint[64];
        if (!OperatingSystem.IsWindows() && GetAction(Interrupt, 0, action) == 0 && action[0] == IgnoringHandler)
            SetHandler(Interrupt, DefaultHandler);
    }

    /// <summary>Returns false while Linux shows a thread of the process that has neither stopped nor ended.</summary>
    public static bool HasStopped(int process)
    {
        try
        {
            return !OperatingSystem.IsLinux() || Directory.GetDirectories($"/proc/{process}/task")
                .Select(static thread => File.ReadAllText($"{thread}/stat"))
                .All(static stat => stat[stat.LastIndexOf(')') + 2] is 'T' or 't' or 'Z');
        }
        catch (IOException)
        {
            // A thread has ended since it was listed.
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Send(int process, int signal);

    [DllImport("libc", EntryPoint = "sigaction")]
    private static extern int GetAction(int signal, nint replacement, [Out] nint[] current);

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint SetHandler(int signal, nint handler);
}
