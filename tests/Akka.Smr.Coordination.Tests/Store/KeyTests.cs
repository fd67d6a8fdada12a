using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Keys, their revisions and versions.</summary>
public sealed class KeyTests
{
    private readonly UnreplicatedStore _store = new();

    [Fact]
    public void The_first_change_makes_revision_2()
    {
        Assert.Equal(1, _store.Execute<RangeResponse>(new RangeRequest { Key = Bytes("a") }).Header.Revision);
        Assert.Equal(2, _store.Put("a"));
    }

    [Fact]
    public void A_key_counts_its_versions_from_its_creation_on()
    {
        _store.Put("a", "1");
        _store.Put("b");
        _store.Put("a", "2");
        var entry = Assert.Single(_store.Execute<RangeResponse>(new RangeRequest { Key = Bytes("a") }).Kvs);
        Assert.Equal((2, 4, 2, "a=2"), (entry.CreateRevision, entry.ModRevision, entry.Version, Text(entry)));

        _store.Delete("a");
        _store.Put("a");
        entry = Assert.Single(_store.Execute<RangeResponse>(new RangeRequest { Key = Bytes("a") }).Kvs);
        Assert.Equal((6, 6, 1), (entry.CreateRevision, entry.ModRevision, entry.Version));
    }

    [Fact]
    public void Deleting_an_empty_range_creates_no_revision()
    {
        _store.Put("a");
        Assert.Equal(0, _store.Delete("b", "c"));
        Assert.Equal(2, _store.State.Revision);
    }

    [Fact]
    public void PutNext_keys_sort_in_creation_order()
    {
        string[] made = [.. Enumerable.Range(0, 12).Select(
            _ => _store.Execute<CreatedKey>(new PutNext { Prefix = Bytes("q/") }).Kv.Key.ToStringUtf8())];
        Assert.Equal(made.Order(StringComparer.Ordinal).Distinct(), made);
        Assert.All(made, name => Assert.Matches("^q/[0-9]{20}$", name));
    }

    [Fact]
    public void Historical_reads_are_correct_in_a_long_history()
    {
        var random = new Random(1);
        var past = new Dictionary<long, string[]> { [1] = [] };
        for (var i = 0; i < 5000; i++)
        {
            var revision = random.Next(4) == 0 && _store.Delete($"{random.Next(9)}") > 0
                ? _store.State.Revision
                : _store.Put($"{random.Next(9)}", $"{i}");
            past[revision] = _store.Read("\0", "\0");
            if (i % 1500 == 1499)
                _store.Execute<CompactionResponse>(new CompactionRequest { Revision = revision - 1200 });
            if (i % 1700 == 1699)
                _store.Restore();
            if (i % 10 != 0)
                continue;
            var asked = random.NextInt64(Math.Max(1, _store.State.Compacted), revision + 1);
            Assert.Equal(past[asked], _store.Read("\0", "\0", asked));
        }
    }

    [Fact]
    public void Old_revision_is_readable_until_it_is_compacted()
    {
        _store.Put("a", "1");
        _store.Put("b", "1");
        _store.Put("a", "2");
        _store.Delete("b");
        _store.Put("a", "3");
        Assert.Equal(["a=1", "b=1"], _store.Read("a", "z", revision: 3));
        _store.Execute<CompactionResponse>(new CompactionRequest { Revision = 4 });
        Assert.Equal(["a=2", "b=1"], _store.Read("a", "z", revision: 4));
        Assert.Equal(StoreError.Compacted, _store.Refusal(new RangeRequest { Key = Bytes("a"), Revision = 3 }));
        Assert.Equal(StoreError.FutureRevision, _store.Refusal(new RangeRequest { Key = Bytes("a"), Revision = 7 }));
    }
}
