using System.Runtime.InteropServices;
using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>The test platform ignores a setting that it does not know, and would then pass an emulated run on this machine.</summary>
public sealed class EmulatorTests
{
    [Fact]
    public void Tests_run_on_the_platform_that_the_runner_has_asked_for() => Assert.Matches(
        Environment.GetEnvironmentVariable("SMR_EMULATOR") switch { "wine" => "^win-x64$", "qemu" => "^linux-arm64$", _ => "-" },
        RuntimeInformation.RuntimeIdentifier);
}
