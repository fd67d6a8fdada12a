using Xunit;

namespace Akka.Smr.TestSupport;

/// <summary>A theory that needs Unix, such as its file permissions or the variable TZ.</summary>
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
