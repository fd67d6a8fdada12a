using Xunit;

namespace Akka.Smr.TestSupport;

/// <summary>A test that is skipped on other operating systems than Linux.</summary>
public sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "This test needs Linux.";
}
