using Akka.Smr.Aggregates.Hosting.Endpoints;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

public sealed class EventsRouteTests
{
    private const long RetainedAfter = 7;

    private static readonly RegionPlan AllInShard2 = new() { Slices = [.. Enumerable.Repeat(2, Slices.Count)] };

    [Fact]
    public void Reader_without_positions_starts_at_the_oldest_retained_event() =>
        Assert.Equal(RetainedAfter, RegionEvents.StartOf(2, RetainedAfter, given: null, AllInShard2, id: null));

    [Theory]
    [InlineData(1, null, 20)]
    [InlineData(3, null, 0)]
    [InlineData(2, "order", 0)]
    [InlineData(3, "order", RetainedAfter)]
    public void Resumed_reader_skips_no_deleted_event_of_a_shard_that_it_needs(int shard, string? id, long expected) =>
        Assert.Equal(expected, RegionEvents.StartOf(shard, RetainedAfter, new() { [1] = 20 }, AllInShard2, id));
}
