using Xunit;

[assembly: CollectionBehavior(CollectionBehavior.CollectionPerAssembly, MaxParallelThreads = 3)]

namespace Akka.Smr.Cli.Tests;

/// <summary>
/// The test collections. They run side by side, and the tests of each run one at a time. All other classes form a third collection.
/// </summary>
internal static class TestCollections
{
    /// <summary>Clusters of processes under load, and tests whose short timeouts would expire beside those.</summary>
    public const string Processes = "Processes";

    /// <summary>Single processes that wait most of the time.</summary>
    public const string IdleProcesses = "Idle processes";
}
