using Akka.Smr.Raft;
using Akka.Smr.Replicas.Durability;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class SnapshotPaceTests
{
    private static readonly RaftOptions Options = new() { SnapshotAfterBytes = 64, MaxLogBytes = 256 };

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    public void Only_a_minority_writes_at_a_time_and_every_voter_gets_its_turn(int voters)
    {
        var paces = Enumerable.Range(0, voters).Select(rank => new SnapshotPace(Options, rank, voters, 100, At(0, rank))).ToList();
        var writers = Enumerable.Range(20, 200)
            .Select(ms => paces.Where((pace, rank) => pace.DelayAfter(50, At(ms, rank)) == TimeSpan.Zero).ToList()).ToList();

        Assert.Equal((voters - 1) / 2, writers.Max(together => together.Count));
        Assert.Equal(voters, writers.SelectMany(together => together).Distinct().Count());
    }

    [Theory]
    [InlineData(64, 80, 50, 90)]
    [InlineData(64, 80, 10, 0)]
    [InlineData(64, 80, 500, 90)]
    [InlineData(64, 100, 500, 0)]
    [InlineData(64, 113, 100, 0)]
    [InlineData(128, 128, 50, 0)]
    public void Voter_waits_for_its_turn_only_while_the_log_has_room(long atStart, long now, long written, int delay)
    {
        var pace = new SnapshotPace(Options, 0, 3, 100, At(0) with { Bytes = atStart });

        Assert.Equal(TimeSpan.FromMilliseconds(delay), pace.DelayAfter(written, At(60) with { Bytes = now }));
    }

    [Fact]
    public void Group_that_has_become_idle_is_not_paced()
    {
        var pace = new SnapshotPace(Options, 0, 3, 100, At(0));

        Assert.NotEqual(TimeSpan.Zero, pace.DelayAfter(50, At(60)));
        Assert.Equal(TimeSpan.Zero, pace.DelayAfter(50, At(360) with { LastIndex = 61 }));
        Assert.Equal(TimeSpan.Zero, pace.DelayAfter(50, At(1560) with { LastIndex = 80 }));
    }

    [Theory]
    [InlineData(50, 1400, 90)]
    [InlineData(50, 1600, 0)]
    [InlineData(100, 3100, 0)]
    [InlineData(500, 1600, 0)]
    public void Voter_waits_for_its_turn_only_while_the_caller_has_time(long written, int waited, int delay)
    {
        var pace = new SnapshotPace(Options, 0, 3, 100, At(0));

        Assert.Equal(TimeSpan.FromMilliseconds(delay), pace.DelayAfter(written, At(60), TimeSpan.FromMilliseconds(waited)));
    }

    // One entry per millisecond. The members' own clocks differ.
    private static LogSample At(int ms, int rank = 0) =>
        new(TimeSpan.FromMilliseconds(ms + (rank * 50)), TimeSpan.FromMilliseconds(ms), ms, Bytes: 64);
}
