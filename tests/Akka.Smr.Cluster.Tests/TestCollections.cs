using Xunit;

[assembly: CollectionBehavior(MaxParallelThreads = 3)]

namespace Akka.Smr.Cluster.Tests;

/// <summary>The test collections. They run side by side, and the tests of each run one at a time.</summary>
internal static class TestCollections
{
    /// <summary>Processes under load, and tests that an unexpected election would fail.</summary>
    public const string Processes = "Processes";

    /// <summary>Processes that are idle most of the time, in tests that retry their requests and so tolerate other load.</summary>
    public const string IdleProcesses = "Idle processes";

    /// <summary>Actor systems inside the test host.</summary>
    public const string Systems = "Systems";
}
