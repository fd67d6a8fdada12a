using System.Runtime.CompilerServices;

namespace Akka.Smr;

/// <summary>Prepares the process that runs a project's tests.</summary>
internal static class TestHost
{
    private const int SpareThreads = 8;

    /// <summary>Synchronous tests block one thread each, and the pool would only slowly add those that their actors need.</summary>
    [ModuleInitializer]
    internal static void EnlargeThreadPool()
    {
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        ThreadPool.SetMinThreads((2 * workers) + SpareThreads, completionPorts);
    }

    /// <summary><c>tests.runsettings</c> sets this variable for the host. Node processes keep the collector that users have.</summary>
    [ModuleInitializer]
    internal static void HideAllocationBudget() => Environment.SetEnvironmentVariable("DOTNET_GCgen0size", null);

    /// <summary>A serialized message that is read after its buffer has returned to the pool is then corrupt at once.</summary>
    [ModuleInitializer]
    internal static void OverwriteReleasedBuffers() => AppContext.SetSwitch("Akka.Smr.OverwriteReleasedBuffers", true);
}
