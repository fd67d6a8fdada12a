using System.Diagnostics;

namespace Akka.Smr.Cluster.Tests;

/// <summary>Configures the runtime of a process that a test runs for only seconds.</summary>
internal static class ShortRuns
{
    /// <summary>
    /// Turns off profiling in the process and its children, and has a method optimized only after 0x8000 calls instead of 30. Compiling
    /// the other methods again would cost more than it saves.
    /// </summary>
    public static ProcessStartInfo ForShortRun(this ProcessStartInfo start)
    {
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["DOTNET_TC_CallCountThreshold"] = "8000";
        return start;
    }
}
