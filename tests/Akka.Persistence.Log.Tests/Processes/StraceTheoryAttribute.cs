using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>A theory that makes system calls of a child process fail, which needs Linux and strace.</summary>
public sealed class StraceTheoryAttribute : TheoryAttribute
{
    public StraceTheoryAttribute()
    {
        if (!OperatingSystem.IsLinux() || Programs.Find("strace") is null)
            Skip = "This test needs Linux and strace on PATH.";
    }
}
