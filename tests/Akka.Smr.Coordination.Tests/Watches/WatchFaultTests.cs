using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Watches;

/// <summary>Tests watches in virtual time while nodes are partitioned.</summary>
[Trait("Category", "Slow")]
public sealed class WatchFaultTests
{
    private const string Prefix = "counted/";

    [Fact]
    public void Watch_on_a_partitioned_member_resumes_after_reconnecting() => SimulatedWorld.Run(5, world =>
    {
        var nodes = new SimulatedNodes(world, "outside");
        var watch = new Watcher(nodes["n1"].Keys);
        world.RunFor(TimeSpan.FromSeconds(5));

        // Partition n1 from the other two members. Its own replica then has no changes to deliver to the watch.
        world.Network.Across(["n1", "outside"], ["n2", "n3"]).Partition();
        world.RunFor(TimeSpan.FromSeconds(30));
        nodes.Await(nodes["n2"].Keys.Put(Prefix, "x"));
        Assert.Empty(watch.Seen);
        world.Network.Across(["n1"], ["n2"]).Heal();
        world.RunUntil(() => watch.Seen.Count == 1, TimeSpan.FromMinutes(1));
    });

    /// <summary>Records the revisions that a watch delivers.</summary>
    private sealed class Watcher
    {
        public Watcher(KeyStore keys) => _ = Follow(keys.Watch(KeyRange.Prefix(Prefix)));

        public List<long> Seen { get; } = [];

        private async Task Follow(IAsyncEnumerable<KeyChange> changes)
        {
            await foreach (var change in changes)
                Seen.Add(change.Entry.ModRevision);
        }
    }
}
