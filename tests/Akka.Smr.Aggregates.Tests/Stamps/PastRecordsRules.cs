using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Shards.Stamps;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Stamps;

/// <summary>Compares the records that a replica keeps within its memory limit with the complete past.</summary>
public sealed class PastRecordsRules
{
    private const int MaxBytes = 6000;

    private static readonly string[] Ids = [.. Enumerable.Range(0, 30).Select(static number => $"a{number}")];

    [Fact]
    public void Thinning_leaves_exactly_the_right_aggregates_changed_at_every_readable_stamp()
    {
        var (random, records, oldest, onlyPinned) = (new Random(1), new PastRecords(codec: null!), 0L, 0);
        var changedAt = Ids.ToDictionary(static id => id, static _ => 0L);
        for (var stamp = 1L; stamp <= 2000; stamp++)
        {
            var id = Ids[random.Next(random.Next(5) == 0 ? Ids.Length : 2)];
            records.Add(id, record: null, changedAt[id] = stamp, TimeSpan.Zero);
            if (random.Next(30) == 0)
                records.Pinned.Add(random.NextInt64(oldest, stamp + 1));
            if (random.Next(100) == 0)
                oldest = Math.Max(oldest, records.RemoveOldest());
            while (records.Bytes > MaxBytes)
                oldest = Math.Max(oldest, records.Thin(MaxBytes));

            for (var at = Math.Max(0, stamp - 200); stamp % 20 == 0 && at <= stamp; at++)
            {
                if (at < oldest && !records.Pinned.Contains(at))
                    continue;
                onlyPinned += at < oldest ? 1 : 0;
                Assert.Equal(Ids.Where(one => changedAt[one] > at), Ids.Where(one => records.Find(Slices.Of(one), one, at) is not null));
            }
        }

        Assert.True(onlyPinned > 50, $"Only {onlyPinned} reads have needed a pin.");
        while (records.OldestAddedAt is not null)
            records.RemoveOldest();
        Assert.Equal(0, records.Bytes);
        Assert.All(Ids, id => Assert.Empty(records.ChangedIn(Slices.Of(id), 0)));
    }
}
