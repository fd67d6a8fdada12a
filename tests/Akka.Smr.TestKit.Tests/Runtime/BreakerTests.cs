using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Runtime;

/// <summary>
/// A replica cannot start without its snapshot store, which holds the high-water mark. Akka's default circuit breaker would block that
/// store for a minute (seed 301064).
/// </summary>
public sealed class BreakerTests
{
    private const int FailuresThatOpen = 5;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Circuit_breaker_of_a_recovered_snapshot_store_closes_after_a_second(bool isAsSimulated)
    {
        var world = new SimulatedWorld(1);
        var node = world.AddNode("n1", isAsSimulated ? SimulatedGroup.NodeSettings : SmrDefaults.Config);
        var system = (ExtendedActorSystem)node.Start();
        var persistence = Persistence.Persistence.Instance.Apply(system);
        var store = persistence.SnapshotStoreFor(PluginInstances.Declare(system, new GroupSettings { Name = "bank" }).SnapshotPluginId);
        object Load() =>
            world.RunUntil(store.Ask<object>(new LoadSnapshot("mark", SnapshotSelectionCriteria.Latest, long.MaxValue)), Second);

        for (var i = 0; i < FailuresThatOpen; i++)
        {
            node.Disk.FailNextRead();
            Assert.IsType<LoadSnapshotFailed>(Load());
        }

        // The disk has recovered, but the circuit breaker is open.
        Assert.IsType<LoadSnapshotFailed>(Load());
        world.RunFor(1.1 * Second);

        Assert.IsType<LoadSnapshotResult>(Load());
    }
}
