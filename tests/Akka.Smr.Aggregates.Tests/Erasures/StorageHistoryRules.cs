using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Protocol.Backups;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>Tells older storage from another cluster. The storage was started at 10 and 20, and its copy at 50 and 70.</summary>
public sealed class StorageHistoryRules
{
    private static readonly StorageHistory History = new("a", [10, 20, 50, 70]);

    [Theory]
    [InlineData("a", 20, 40, nameof(ErasureSource.LostHistory))]
    [InlineData("a", 70, 80, nameof(ErasureSource.LostHistory))]
    [InlineData("b", 20, 40, nameof(ErasureSource.OtherCluster))]
    [InlineData("a", 20, 60, nameof(ErasureSource.OtherCluster))]
    [InlineData("a", 30, 80, nameof(ErasureSource.OtherCluster))]
    [InlineData("a", 30, 40, nameof(ErasureSource.Unknown))]
    [InlineData("a", 0, 40, nameof(ErasureSource.Unknown))]
    [InlineData(null, 0, 0, nameof(ErasureSource.Unknown))]
    public void Only_a_purge_before_every_start_on_the_copy_is_of_its_lost_history(string? origin, long start, long at, string source)
    {
        var erasure = new RecordedErasure("jane", Stamp: 35) { Origin = origin, LastStart = start, PurgedAt = at };

        Assert.Equal(source, History.SourceOf(erasure).ToString());
    }

    [Theory]
    [InlineData(35, 45L, true)]
    [InlineData(35, 55L, false)]
    [InlineData(35, null, false)]
    [InlineData(5, 8L, false)]
    public void Region_has_run_past_an_erasure_if_no_start_can_precede_its_next_event(long stamp, long? next, bool hasRunPast) =>
        Assert.Equal(hasRunPast, History.HasRunPast(new RecordedErasure("jane", stamp), next));

    [Fact]
    public void Start_is_recorded_once_even_after_it_was_dropped()
    {
        var starts = Enumerable.Range(1, RegionStarts.MaxCount + 1).Aggregate(new RegionStarts([]), static (all, next) => all.With(next));

        Assert.Equal(Enumerable.Range(2, RegionStarts.MaxCount).Select(static time => (long)time), starts.With(1).With(2).Times);
    }
}
