using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>The record of a group's forks: its bound, its stored form, and the keys of groups that older versions have forked.</summary>
public sealed class ForkHistoryTests
{
    // A header as version 1.1.0 writes it after a fork: flag 8, version 1, the gap from 7 to 99, and the term 3.
    private const string ReleasedHeader = "02" + "0000000000000000000000000000000000000000000000000000000000000000"
        + "08" + "01000000" + "0700000000000000" + "6300000000000000" + "0300000000000000";

    private static readonly GroupId Current = GroupOf(500);

    [Fact]
    public void Group_that_an_older_version_has_forked_keeps_its_header_and_its_keys()
    {
        var header = SnapshotHeader.Decode(Convert.FromHexString(ReleasedHeader));

        Assert.Equal(new RestoreIndexGap(7, 99) { AfterTerm = 3 }, header.Forks.LastGap);
        Assert.Equal(ReleasedHeader, Convert.ToHexString(header.Encode()));
        Assert.Equal(0, header.Forks.LastForkIndex);
        Assert.Equal($"{Current.Id:N}-500-5-1", KeyAt(header.Forks, 5));
    }

    [Fact]
    [Hazard(97)]
    public void Effect_that_an_older_version_has_restored_keeps_the_key_of_that_restored_group()
    {
        var forks = ForkHistory.OfGap(new RestoreIndexGap(7, 99)).Add(ForkOf(1), [5]);

        Assert.Equal($"{GroupOf(1).Id:N}-1-5-1", KeyAt(forks, 5));
        Assert.NotNull(forks.ErrorFor(8));
    }

    [Fact]
    [Hazard(97)]
    public void Oldest_forks_are_merged_without_changing_a_key_or_accepting_a_lost_index()
    {
        long[] pending = [5, 1005, 3005];
        var forks = Enumerable.Range(0, 200).Aggregate(ForkHistory.None, (history, number) => history.Add(ForkOf(number), pending));
        forks = SnapshotHeader.Decode(new SnapshotHeader(default, [1, 2]) { Forks = forks }.Encode()).Forks;

        Assert.Equal(ForkHistory.MaxForks, forks.Forks.Count);
        Assert.All(pending, index => Assert.Equal(GroupOf((int)index / 1000), forks.EarlierGroupAt(index)));
        Assert.All(Enumerable.Range(0, 200), number => Assert.NotNull(forks.ErrorFor((number * 1000) + 11)));
        Assert.All(Enumerable.Range(150, 50), number => Assert.Null(forks.ErrorFor((number * 1000) + 10)));
        Assert.Equal(ForkHistory.None.RootIdOf(GroupOf(0)), forks.RootIdOf(Current));
    }

    [Fact]
    public void Last_gap_starts_after_the_last_group_that_has_run_a_command()
    {
        var forks = ForkHistory.None.Add(ForkOf(0), []).Add(ForkOf(1), []).Add(ForkOf(2) with { IsAfterIdleGroup = true }, []);

        Assert.Equal(new RestoreIndexGap(1010, 2999), forks.LastGap);
        Assert.Null(forks.ErrorFor(2005));
    }

    private static GroupId GroupOf(int number) => new(new Guid(number + 1, 0, 0, new byte[8]), number);

    // Each group has the indexes from a multiple of 1000 on, and loses those after its tenth.
    private static Fork ForkOf(int number) => new(GroupOf(number), new RestoreIndexGap((number * 1000) + 10, (number * 1000) + 999));

    private static string KeyAt(ForkHistory forks, long index) =>
        IdempotencyKeys.Of(IdempotencyKeys.PrefixOf(Current), forks, new WorkId(index, 1));
}
