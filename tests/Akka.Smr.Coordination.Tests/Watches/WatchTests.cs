using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Watches;

[Collection(SharedNodes.Name)]
[Trait("Category", "Slow")]
public sealed class WatchTests(CoordinationNodes nodes)
{
    private readonly string _prefix = nodes.NewPrefix();

    private KeyStore Keys => nodes.ClientNode.Keys;

    [Fact]
    public async Task Watch_delivers_changes_made_after_the_call()
    {
        await Keys.Put(_prefix + "a", "before");
        var watch = Take(Keys.Watch(KeyRange.Prefix(_prefix), new WatchOptions { WithPrevious = true }), 4);
        var put = await Keys.Put(_prefix + "a", "1");
        await nodes[0].Keys.Put("another" + _prefix, "1");
        await nodes[1].Keys.Put(_prefix + "b", "2");
        await nodes[2].Keys.Delete(KeyRange.Prefix(_prefix));

        var changes = await watch;
        Assert.Equal(["a=1", "b=2", "a gone", "b gone"], changes.Select(Show));
        Assert.Equal(["before", null, "1", "2"], changes.Select(change => change.Previous?.Text));
        Assert.Equal(put, changes[0].Entry.ModRevision);
    }

    [Fact]
    public async Task Watch_replays_changes_from_a_given_revision()
    {
        var first = await Keys.Put(_prefix, "1");
        await Keys.Put(_prefix, "2");
        await Keys.Put(_prefix, "3");
        Assert.Equal(
            ["1", "2", "3"],
            (await Take(nodes[0].Keys.Watch(_prefix, new WatchOptions { FromRevision = first }), 3)).Select(change => change.Entry.Text));
        var late = await Take(nodes[1].Keys.Watch(_prefix, new WatchOptions { FromRevision = first + 1 }), 2);
        Assert.Equal(["2", "3"], late.Select(change => change.Entry.Text));
        Assert.All(late, change => Assert.Null(change.Previous));
    }

    [Fact]
    public async Task Many_watches_of_a_node_get_each_change_once()
    {
        var since = new WatchOptions { FromRevision = (await Keys.List(_prefix)).Revision + 1 };
        var watches = Enumerable.Range(0, 300).Select(i => i % 10 == 0
            ? Take(Keys.Watch(KeyRange.Prefix(_prefix), since), 600)
            : Take(Keys.Watch($"{_prefix}{i}", since), 2)).ToList();
        await Task.WhenAll(Enumerable.Range(0, 300).Select(async i =>
        {
            await nodes[i % 4].Keys.Put($"{_prefix}{i}", "1");
            await nodes[(i + 1) % 4].Keys.Put($"{_prefix}{i}", "2");
        }));
        for (var i = 0; i < watches.Count; i++)
        {
            var changes = await watches[i];
            Assert.Equal(
                changes.Select(change => change.Entry.ModRevision).Order().Distinct(), changes.Select(change => change.Entry.ModRevision));
            if (i % 10 != 0)
                Assert.Equal(["1", "2"], changes.Select(change => change.Entry.Text));
        }
    }

    [Fact]
    public async Task Slow_watcher_blocks_no_other_and_misses_no_change()
    {
        await using var slow = Keys.Watch(KeyRange.Prefix(_prefix)).GetAsyncEnumerator();
        var first = slow.MoveNextAsync();
        var quick = Take(Keys.Watch(KeyRange.Prefix(_prefix)), 400);

        // Several times the size of the node's shared watch buffer.
        var large = new byte[16 * 1024];
        for (var i = 0; i < 400; i += 20)
            await Task.WhenAll(Enumerable.Range(i, 20).Select(n => Keys.Put($"{_prefix}{n:D3}", large)));
        Assert.Equal(400, (await quick).Count);

        Assert.True(await first);
        var seen = new SortedSet<string>(StringComparer.Ordinal) { slow.Current.Entry.Key };
        var revision = slow.Current.Entry.ModRevision;
        while (seen.Count < 400)
        {
            Assert.True(await slow.MoveNextAsync().AsTask().WaitAsync(CoordinationNodes.WaitTimeout));
            Assert.True(slow.Current.Entry.ModRevision > revision);
            revision = slow.Current.Entry.ModRevision;
            Assert.True(seen.Add(slow.Current.Entry.Key));
        }
    }

    [Fact]
    public async Task Lists_and_revisions_larger_than_one_reply_are_delivered_in_full()
    {
        // Deleting all keys creates one revision with more changes than fit in one reply.
        var large = new byte[1000];
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => Keys.Transact(
            [], [.. Enumerable.Range(0, 60).Select(n => KeyOperation.Put($"{_prefix}{i:D2}{n:D2}{new string('x', 30)}", large))])));
        var list = await Keys.List(KeyRange.Prefix(_prefix));
        Assert.Equal((3000, 3000L), (list.Entries.Count, list.Count));
        Assert.Equal(2500, (await Keys.List(KeyRange.Prefix(_prefix), new ReadOptions { Limit = 2500 })).Entries.Count);

        var watch = Take(Keys.Watch(KeyRange.Prefix(_prefix), new WatchOptions { WithPrevious = true }), 3000);
        Assert.Equal(3000, await Keys.Delete(KeyRange.Prefix(_prefix)));
        var changes = await watch;
        Assert.Equal(list.Entries.Select(entry => entry.Key), changes.Select(change => change.Entry.Key));
        Assert.All(changes, change => Assert.Equal(1000, change.Previous!.Value.Length));
        Assert.Single(changes.Select(change => change.Entry.ModRevision).Distinct());
    }

    [Fact]
    public async Task A_watch_ends_when_it_is_cancelled()
    {
        using var cancellation = new CancellationTokenSource();
        var watch = Take(Keys.Watch(_prefix, cancellationToken: cancellation.Token), 1);
        Assert.False(watch.IsCompleted);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);
    }

    internal static async Task<List<KeyChange>> Take(IAsyncEnumerable<KeyChange> watch, int count)
    {
        var changes = new List<KeyChange>();
        using var timeout = new CancellationTokenSource(CoordinationNodes.WaitTimeout);
        await foreach (var change in watch.WithCancellation(timeout.Token))
        {
            changes.Add(change);
            if (changes.Count == count)
                break;
        }

        return changes;
    }

    private string Show(KeyChange change) =>
        change.Entry.Key.Replace(_prefix, "", StringComparison.Ordinal) + (change.IsDeletion ? " gone" : $"={change.Entry.Text}");
}
