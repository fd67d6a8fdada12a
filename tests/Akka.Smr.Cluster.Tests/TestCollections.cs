using Xunit;

[assembly: CollectionBehavior(MaxParallelThreads = 4)]

namespace Akka.Smr.Cluster.Tests;

/// <summary>
/// The test collections. They run side by side, and the tests of each run one at a time. Further collections would make the run longer on
/// two cores, because every node uses processor time while it waits. The last two also take some idle processes, so that all take
/// about equally long.
/// </summary>
internal static class TestCollections
{
    /// <summary>Processes under load, and tests that an unexpected election would fail.</summary>
    public const string Processes = "Processes";

    /// <summary>Processes that are idle most of the time, in tests that retry their requests and so tolerate other load.</summary>
    public const string IdleProcesses = "Idle processes";

    /// <summary>Processes that wait for long timeouts.</summary>
    public const string Timeouts = "Timeouts";

    /// <summary>Actor systems inside the test host.</summary>
    public const string Systems = "Systems";
}

/// <summary>
/// The tests of released versions whose nodes need both cores. They run after the <see cref="TestCollections"/>, beside which their
/// requests would time out on a slow machine.
/// </summary>
[CollectionDefinition(nameof(BusyReleases), DisableParallelization = true)]
public sealed class BusyReleases;
