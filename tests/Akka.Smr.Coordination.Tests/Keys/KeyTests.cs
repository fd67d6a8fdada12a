using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Keys;

[Collection(SharedNodes.Name)]
public sealed class KeyTests(CoordinationNodes nodes)
{
    private readonly string _prefix = nodes.NewPrefix();

    private KeyStore Keys => nodes.ClientNode.Keys;

    [Fact]
    public async Task Entry_reports_its_value_revisions_and_version()
    {
        var key = _prefix + "schlüssel";
        Assert.Null(await Keys.Get(key));
        var first = await Keys.Put(key, "one");
        var second = await nodes[0].Keys.Put(key, "two");
        Assert.True(second > first);

        var found = await nodes[1].Keys.Get(key);
        Assert.NotNull(found);
        Assert.Equal(
            (key, "two", first, second, 2L, 0L),
            (found.Key, found.Text, found.CreateRevision, found.ModRevision, found.Version, found.Session));
        Assert.Equal("one", (await Keys.Get(key, new ReadOptions { Revision = first }))!.Text);
        Assert.True((await Keys.Get(key, new ReadOptions { KeysOnly = true }))!.Value.IsEmpty);

        Assert.Equal(1, await Keys.Delete(key));
        Assert.Equal(0, await Keys.Delete(key));
        Assert.Null(await Keys.Get(key));
    }

    [Fact]
    public async Task The_largest_value_that_can_be_written_can_be_read()
    {
        var key = _prefix + "large";
        var largest = new byte[nodes.ClientNode.Store.MaxEntryBytes - Encoding.UTF8.GetByteCount(key)];
        await Keys.Put(key, largest);
        Assert.Equal(largest.Length, (await Keys.Get(key))!.Value.Length);

        var refused = await Assert.ThrowsAsync<SmrRejectedException>(() => Keys.Put(key, new byte[largest.Length + 1]));
        Assert.Equal(SmrRejection.TooLarge, refused.Reason);
        refused = await Assert.ThrowsAsync<SmrRejectedException>(
            () => Keys.Transact([], [KeyOperation.Put(key, new byte[largest.Length + 1])]));
        Assert.Equal(SmrRejection.TooLarge, refused.Reason);
    }

    [Fact]
    public async Task List_returns_only_the_keys_in_its_range()
    {
        string[] names = ["a", "a/1", "a/2", "a\uffff", "b"];
        foreach (var name in names)
            await Keys.Put(_prefix + name, name);

        Assert.Equal(names, await Names(KeyRange.Prefix(_prefix)));
        Assert.Equal(["a/1", "a/2"], await Names(KeyRange.Prefix(_prefix + "a/")));
        Assert.Equal(["a", "a/1", "a/2", "a\uffff"], await Names(KeyRange.Prefix(_prefix + "a")));
        Assert.Equal(["a"], await Names(_prefix + "a"));
        Assert.Empty(await Names(KeyRange.Prefix(_prefix + "c")));
        Assert.Superset(names.ToHashSet(), (await Names(KeyRange.All)).ToHashSet());

        var limited = await Keys.List(KeyRange.Prefix(_prefix), new ReadOptions { Limit = 2 });
        Assert.Equal((2, 5L), (limited.Entries.Count, limited.Count));
        Assert.Equal(2, await Keys.Delete(KeyRange.Prefix(_prefix + "a/")));
        Assert.Equal(["a", "a\uffff", "b"], await Names(KeyRange.Prefix(_prefix)));

        async Task<string[]> Names(KeyRange keys) =>
            [.. (await Keys.List(keys)).Entries.Select(entry => entry.Key.Replace(_prefix, "", StringComparison.Ordinal))];
    }

    [Fact]
    public async Task Transaction_applies_all_operations_of_one_branch()
    {
        var (from, to) = (_prefix + "from", _prefix + "to");
        await Keys.Put(from, "10");
        var put = (await Keys.Get(from))!;

        var moved = await Keys.Transact(
            [KeyCondition.HasValue(from, "10"), KeyCondition.ModifiedAt(from, put.ModRevision),
                KeyCondition.CreatedAt(from, put.CreateRevision), KeyCondition.Missing(to)],
            [KeyOperation.Put(to, "10"), KeyOperation.Delete(from), KeyOperation.Get(KeyRange.Prefix(_prefix))]);
        Assert.True(moved.Succeeded);
        Assert.Equal([to], moved.Read.Single().Entries.Select(entry => entry.Key));
        Assert.Equal(moved.Revision, (await Keys.Get(to))!.ModRevision);

        var again = await Keys.Transact(
            [KeyCondition.Exists(from)], [KeyOperation.Delete(to)], [KeyOperation.Get(to), KeyOperation.Get(from)]);
        Assert.False(again.Succeeded);
        Assert.Equal([1L, 0L], again.Read.Select(read => read.Count));
        Assert.Equal(moved.Revision, (await Keys.Get(to))!.ModRevision);
    }

    [Fact]
    public async Task PutNext_keys_sort_in_creation_order()
    {
        var made = new List<KeyEntry>();
        for (var i = 0; i < 5; i++)
            made.Add(await nodes[i % CoordinationNodes.Members].Keys.PutNext(_prefix, Encoding.UTF8.GetBytes($"{i}")));
        Assert.Equal(["0", "1", "2", "3", "4"], (await Keys.List(KeyRange.Prefix(_prefix))).Entries.Select(entry => entry.Text));
        Assert.Equal(made.Select(entry => entry.Key), (await Keys.List(KeyRange.Prefix(_prefix))).Entries.Select(entry => entry.Key));
        Assert.All(made, entry => Assert.Equal(_prefix.Length + 20, entry.Key.Length));
    }

    [Fact]
    public async Task Concurrent_compare_and_swap_increments_lose_no_update()
    {
        var key = _prefix + "count";
        await Keys.Put(key, "0");
        await Task.WhenAll(Enumerable.Range(0, 12).Select(async i =>
        {
            var keys = nodes[i % 4].Keys;
            while (true)
            {
                var seen = (await keys.Get(key))!;
                var next = $"{int.Parse(seen.Text, null) + 1}";
                if ((await keys.Transact([KeyCondition.ModifiedAt(key, seen.ModRevision)], [KeyOperation.Put(key, next)])).Succeeded)
                    return;
            }
        }));
        Assert.Equal("12", (await Keys.Get(key))!.Text);
    }

    [Fact]
    public async Task Invalid_keys_and_arguments_are_rejected()
    {
        await Assert.ThrowsAnyAsync<ArgumentException>(() => Keys.Get(""));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => Keys.Put("half a \ud800 letter", "x"));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => Keys.List(default));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => Keys.Get(_prefix, new ReadOptions { Revision = -1 }));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Keys.Put(_prefix, "x", cancellationToken: new CancellationToken(canceled: true)));
    }

    [Fact]
    public async Task Store_rejection_carries_an_error_code()
    {
        var twice = await Assert.ThrowsAsync<StoreRefusedException>(
            () => Keys.Transact([], [KeyOperation.Put(_prefix, "1"), KeyOperation.Put(_prefix, "2")]));
        Assert.Equal(StoreRefusedException.DuplicateKey, twice.Code);
        var early = await Assert.ThrowsAsync<StoreRefusedException>(() => Keys.Get(_prefix, new ReadOptions { Revision = long.MaxValue }));
        Assert.Equal(StoreRefusedException.FutureRevision, early.Code);
    }
}
