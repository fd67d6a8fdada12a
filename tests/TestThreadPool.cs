using System.Runtime.CompilerServices;

namespace Akka.Smr;

/// <summary>
/// Gives a test host spare pool threads. Synchronous tests block one each, and the pool would otherwise add the threads that their actors
/// need only slowly.
/// </summary>
internal static class TestThreadPool
{
    private const int SpareThreads = 8;

    [ModuleInitializer]
    internal static void Enlarge()
    {
        ThreadPool.GetMinThreads(out var workers, out var completionPorts);
        ThreadPool.SetMinThreads((2 * workers) + SpareThreads, completionPorts);
    }
}
