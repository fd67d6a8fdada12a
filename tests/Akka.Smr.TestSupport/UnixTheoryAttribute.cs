using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>A theory about Unix file systems.</summary>
public sealed class UnixTheoryAttribute : TheoryAttribute
{
    /// <summary>Skips it on other Unix systems too.</summary>
    public bool LinuxOnly { get; set; }

    public override string? Skip
    {
        get => OperatingSystem.IsWindows() || (LinuxOnly && !OperatingSystem.IsLinux()) ? "Not for this operating system." : base.Skip;
        set => base.Skip = value;
    }
}
