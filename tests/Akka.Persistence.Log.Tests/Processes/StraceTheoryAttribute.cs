using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>A theory that makes system calls of a child process fail, which needs Linux and strace.</summary>
public sealed class StraceTheoryAttribute : TheoryAttribute
{
    public StraceTheoryAttribute()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        if (!OperatingSystem.IsLinux() || !folders.Any(static folder => File.Exists(Path.Combine(folder, "strace"))))
            Skip = "This test needs Linux and strace on PATH.";
    }
}
