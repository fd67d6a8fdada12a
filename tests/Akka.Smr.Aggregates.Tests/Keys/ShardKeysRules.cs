using System.Runtime.Serialization;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Shards.Keys;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>The expiry and the stored form of a shard's keys.</summary>
[Trait("Category", "Slow")]
public sealed class ShardKeysRules
{
    private readonly ShardKeys _keys = new(disk: new MemoryKeyRows());

    [Fact]
    public void Each_new_key_removes_a_bounded_number_of_expired_keys()
    {
        for (var id = 1U; id <= 1000; id++)
            _keys.Apply(new KeyRow(7, KeyRowKind.Key, expiresAt: id, id, []), now: 0);
        _keys.MoveToDisk();

        _keys.Apply(new KeyRow(7, KeyRowKind.Key, expiresAt: 5000, id: 5000, []), now: 6);
        Assert.Equal(1001 - ShardKeys.ExpiredAtOnce, Count(KeyRowKind.Key));
        _keys.Expire(7, now: 6);
        Assert.Equal(1001 - 6, Count(KeyRowKind.Key));
    }

    [Fact]
    public void Only_idle_sessions_beyond_the_limit_are_forgotten()
    {
        void Use(uint session, long now) => _keys.Apply(new KeyRow(7, KeyRowKind.Session, now + 10, session, []), now);
        for (var session = 1U; session <= ShardKeys.IdleSessionsPerSlice + 2; session++)
            Use(session, now: 0);
        Assert.Equal(ShardKeys.IdleSessionsPerSlice + 2, Count(KeyRowKind.Session));

        Use(1, now: 9);
        Use(5000, now: 10);

        Assert.Equal(ShardKeys.IdleSessionsPerSlice, Count(KeyRowKind.Session));
        Assert.NotNull(_keys.Find(7, 1, KeyRowKind.Session));
    }

    [Fact]
    public void Expired_numbers_are_exact_in_small_rows_and_end_with_their_session()
    {
        var random = new Random(1);
        (UInt128 Session, long Number)[] used =
            [(1, long.MaxValue), .. Enumerable.Range(0, 3000).Select(i => ((UInt128)(1 + (i % 2)), random.NextInt64(1, 3000)))];

        foreach (var (session, number) in used)
            _keys.Apply(new KeyRow(7, KeyRowKind.Key, 1, 9, new KeyEntry { Session = session, Number = number }.Write()), now: 1);

        var known =
            from session in new UInt128[] { 1, 2 }
            from number in Enumerable.Range(1, 3000).Select(static one => (long)one).Append(long.MaxValue)
            where _keys.HasExpired(7, session, number)
            select (session, number);
        Assert.Equal(used.Distinct().Order(), known);
        Assert.All(_keys.Scan([7], KeyRow.StartOf(0)), static row => Assert.InRange(row.Body.Length, 1, 300));
        for (var session = 10U; session < ShardKeys.IdleSessionsPerSlice + 30; session++)
            _keys.Apply(new KeyRow(7, KeyRowKind.Session, expiresAt: 10, session, []), now: 2);
        Assert.Equal(0, Count(KeyRowKind.Numbers));
    }

    [Fact]
    public void Expired_random_number_takes_at_most_12_bytes_and_changes_a_bounded_number_of_bytes()
    {
        const int Numbers = 5000;
        var (random, rows) = (new Random(1), new MemoryKeyRows());
        rows.Put(new KeyRow(7, KeyRowKind.Session, expiresAt: 1, id: 1, []), isNew: true);
        void Add() => ExpiredNumbers.Add(rows, rows.Find(7, KeyRowKind.Session, 1)!.Value, random.NextInt64(1, long.MaxValue));
        List<string> All() => rows.Scan(KeyRow.StartOf(7), int.MaxValue).ConvertAll(static row => Convert.ToHexString(row.Bytes));
        for (var i = 0; i < Numbers; i++)
            Add();

        Assert.InRange(rows.Bytes, Numbers, 12 * Numbers);
        for (var i = 0; i < 200; i++)
        {
            var before = All();
            Add();
            Assert.InRange(All().Except(before).Sum(static hex => hex.Length / 2), 1, 1400);
        }
    }

    [Fact]
    public void Change_with_keys_keeps_its_format_and_stops_a_version_without_keys()
    {
        var row = new KeyRow(7, KeyRowKind.Key, expiresAt: 8, id: 9, new KeyEntry { Home = new("r", "a"), Number = 5 }.Write());

        var bytes = new KeyChange([row], Time: 2, SweptSlice: 3, Change: default).Encode();

        Assert.Equal(
            "607E0A25" + "0007" + "00" + "0000000000000008" + "00000000000000000000000000000009" + "0A060A01721201611805" + "10021803",
            Convert.ToHexString(bytes));
        Assert.Throws<SerializationException>(() => AggregateChange.Decode(bytes));
    }

    private int Count(KeyRowKind kind) => _keys.Scan([7], KeyRow.StartOf(0)).Count(row => row.Kind == kind);
}
