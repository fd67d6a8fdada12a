using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Checks that the key tree behaves like a sorted dictionary and stays balanced.</summary>
public sealed class KeyTreeTests
{
    [Fact]
    public void Tree_matches_a_sorted_dictionary_under_random_operations()
    {
        var random = new Random(1);
        var (tree, expected) = (default(KeyTree), new SortedDictionary<string, KeyValue>(StringComparer.Ordinal));
        for (var step = 0; step < 20_000; step++)
        {
            var name = $"{random.Next(400):000}";
            var entry = Entry(name);
            if (random.Next(2) == 0)
            {
                tree = expected.ContainsKey(name) && random.Next(2) == 0 ? tree.Replace(entry) : tree.Set(entry);
                expected[name] = entry;
            }
            else if (expected.Remove(name))
            {
                tree = tree.Remove(entry.Key);
            }

            Assert.Equal(expected.Count, tree.Count);
            if (step % 100 != 0)
                continue;
            Assert.Equal(expected.Values, tree.All);
            var bounds = KeyBounds.Of(Entry(name).Key, Bytes("200"));
            Assert.Equal(expected.Values.Where(other => bounds.Contains(other.Key)), tree.In(bounds));
            Assert.Equal(tree.In(bounds).Count(), tree.CountIn(bounds));
            KeyValue[] removed = [.. tree.All.Where(other => bounds.Contains(other.Key) || random.Next(3) == 0)];
            Assert.Equal(tree.All.Except(removed), tree.RemoveAll(removed).All);
        }
    }

    [Fact]
    public void Earlier_tree_is_unaffected_by_later_changes()
    {
        var before = default(KeyTree).Append([.. Enumerable.Range(0, 1000).Select(i => Entry($"{i:0000}"))]);
        KeyValue[] kept = [.. before.All];
        var after = before;
        foreach (var entry in kept)
            after = after.Remove(entry.Key).Set(Entry(entry.Key.ToStringUtf8() + "x"));
        Assert.Equal(kept, before.All);
        Assert.DoesNotContain(after.All, kept.Contains);
    }

    /// <summary>Every change allocates one node per level, so the allocated bytes indicate the depth.</summary>
    [Fact]
    public void Tree_stays_balanced_when_keys_are_inserted_in_order()
    {
        var (oneByOne, inRuns) = (default(KeyTree), default(KeyTree));
        for (var run = 0; run < 200; run++)
        {
            KeyValue[] entries = [.. Enumerable.Range(run * 100, 100).Select(i => Entry($"{i:00000}"))];
            inRuns = inRuns.Append(entries);
            oneByOne = entries.Aggregate(oneByOne, (tree, entry) => tree.Set(entry));
        }

        Assert.Equal(oneByOne.All, inRuns.All);
        foreach (var tree in (KeyTree[])[oneByOne, inRuns])
        {
            foreach (var key in (string[])["00000", "10000", "19999"])
            {
                var entry = Entry(key);
                var before = GC.GetAllocatedBytesForCurrentThread();
                tree.Set(entry);
                Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 1, 30 * 64);
            }
        }
    }

    [Fact]
    public void Deletion_of_a_range_copies_no_path_for_each_key()
    {
        var keys = default(KeyTree).Append([.. Enumerable.Range(0, 20_000).Select(i => Entry($"{i:00000}"))]);
        var batch = new WriteBatch(StoreState.Initial with { Keys = keys });
        var before = GC.GetAllocatedBytesForCurrentThread();

        var deleted = batch.Delete(KeyBounds.Of(Bytes("00010"), Bytes("19990")));

        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / deleted.Count, 1, History.EventBytes);
        Assert.Equal(20, batch.Keys.Count);
    }

    private static KeyValue Entry(string name) => new() { Key = ByteString.CopyFromUtf8(name) };
}
