using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Simulated;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Watches;

[Trait("Category", "Slow")]
public sealed class WatchCompactionTests
{
    private static readonly WatchOptions WithPrevious = new() { WithPrevious = true };

    [Fact]
    public void Idle_watch_survives_a_compaction_up_to_the_present() => CoordinationWorld.Run(1, world =>
    {
        var keys = world["n1"].Keys;
        for (var round = 0; round < 10; round++)
        {
            var watches = CoordinationWorld.Nodes.Select(node => Take(world[node].Keys.Watch("settings"), 1)).ToList();
            world.World.RunFor(TimeSpan.FromSeconds(3));
            var revisions = world.Await(Task.WhenAll(Enumerable.Range(0, 10).Select(_ => keys.Put("elsewhere", "x"))));
            world.Await(keys.Compact(revisions.Max()));
            world.Await(keys.Put("settings", $"{round}"));
            Assert.All(watches, watch => Assert.Equal($"{round}", world.Await(watch)[0].Entry.Text));
        }
    });

    [Fact]
    public void Running_watch_gets_compacted_changes_but_a_new_watch_does_not() => CoordinationWorld.Run(2, world =>
    {
        var keys = world["n1"].Keys;
        var first = world.Await(keys.Put("a", "1"));
        var watch = Take(world["guest"].Keys.Watch("a", WithPrevious), 3);
        world.World.RunFor(TimeSpan.FromSeconds(1));
        world.World.Network.Around("guest").Partition();
        world.Await(keys.Compact(world.Await(keys.Put("a", "2"))));
        world.Await(keys.Delete("a"));
        world.Await(keys.Compact(world.Await(keys.Put("a", "3"))));
        world.World.Network.All.Heal();

        Assert.Equal([("1", "2"), ("2", ""), (null, "3")], world.Await(watch).Select(change => (change.Previous?.Text, change.Entry.Text)));
        Assert.Throws<RevisionCompactedException>(() => world.Await(Take(keys.Watch("a", new() { FromRevision = first + 1 }), 1)));
    });

    [Fact]
    public void Compacted_previous_value_throws_instead_of_arriving_as_null() => CoordinationWorld.Run(3, world =>
    {
        var keys = world["n1"].Keys;
        var deletion = world.Await(keys.Put("item", "old")) + 1;
        world.Await(keys.Delete("item"));
        world.Await(keys.Compact(deletion));
        world.Await(keys.Put("item", "new"));

        var gone = Assert.Throws<RevisionCompactedException>(() => From(deletion, WithPrevious));
        Assert.Contains("\"item\"", gone.Message, StringComparison.Ordinal);
        Assert.Equal("new", From(gone.FirstRevision, WithPrevious).Entry.Text);
        Assert.True(From(deletion, new WatchOptions()).IsDeletion);

        KeyChange From(long revision, WatchOptions options) =>
            world.Await(Take(keys.Watch("item", options with { FromRevision = revision }), 1))[0];
    });

    [Fact]
    public void Previous_value_arrives_when_both_values_exceed_one_reply() => CoordinationWorld.Run(4, world =>
    {
        var keys = world["guest"].Keys;
        var first = world.Await(keys.Put("a", new byte[100_000]));
        var live = Take(keys.Watch("a", WithPrevious), 2);
        world.World.RunFor(TimeSpan.FromSeconds(1));
        world.Await(keys.Put("a", new byte[100_001]));
        world.Await(keys.Put("a", new byte[100_002]));

        var past = Take(keys.Watch("a", WithPrevious with { FromRevision = first + 1 }), 2);
        foreach (var watch in new[] { live, past })
            Assert.Equal([100_000, 100_001], world.Await(watch).Select(change => change.Previous?.Value.Length));
    });

    private static async Task<List<KeyChange>> Take(IAsyncEnumerable<KeyChange> watch, int count)
    {
        var changes = new List<KeyChange>();
        await foreach (var change in watch.ConfigureAwait(false))
        {
            changes.Add(change);
            if (changes.Count == count)
                break;
        }

        return changes;
    }
}
