using System.Diagnostics;

namespace RunAll;

/// <summary>Runs a program to its end. The runner cannot use the tests' launcher, because it starts before that library is built.</summary>
internal static class Command
{
    public static async Task<(int ExitCode, string Output, string Errors)> Run(
        string[] command, bool hasLowPriority = false, (string Name, string Value)? variable = null)
    {
        // On Linux, Process.PriorityClass changes only the first thread.
        if (hasLowPriority && !OperatingSystem.IsWindows())
            command = ["nice", "-n", "15", .. command];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        if (variable is var (name, value))
            start.Environment[name] = value;
        using var process = Children.Start(start);
        if (hasLowPriority && OperatingSystem.IsWindows())
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        var streams = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await Children.WaitForExit(process);
        return (process.ExitCode, streams[0], streams[1]);
    }
}
