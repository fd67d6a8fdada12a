using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Runtime;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class DiscardRulesTests
{
    private static readonly GroupId Successor = new(Guid.AllBitsSet, 30_000);
    private static readonly SiteSettings East = new() { Name = "east" };

    private static readonly Member Own = new(
        new Identity(MemberNames.IdOf("n1"), new StorageId(1)), MemberRole.Voter, MemberKind.Full, 0,
        MemberNames.AddressField("n1", "akka.tcp://bank@one:1"));

    private static readonly SurvivorReport Log = new(Own, SurvivorStage.Running)
    {
        Group = Successor with { Epoch = 10_000 },
        Last = new EntryId(new LogIndex(9), new Term(2)),
    };

    [Theory]
    [InlineData(10_000, 9, 0, true)]
    [InlineData(10_000, 8, 20_000, false)]
    [InlineData(20_000, 100, 20_000, true)]
    [InlineData(20_000, 100, 19_000, false)]
    public void Promoted_site_discards_only_a_log_that_was_kept_or_given_up(long cutEpoch, long cutIndex, long discardEpoch, bool expected)
    {
        var record = new SiteRecord(2, "east", SiteChange.Promotion) { PrimaryDiscardEpoch = discardEpoch, DiscardEpoch = 30_000 };
        var position = new CutPosition("orders.1", "orders", Successor with { Epoch = cutEpoch }, cutIndex, 2);
        var site = new SiteView(SiteRole.Primary, record) { PromotedFrom = new SiteCut(1, 1, 0, [position]) };

        Assert.Equal(expected, new DiscardRules("orders.1", isInRegion: true, site, East).MayDiscard(Log, Successor));
    }

    [Theory]
    [InlineData(true, 30_000, 1, true)]
    [InlineData(false, 30_000, 1, false)]
    [InlineData(true, 20_000, 1, false)]
    [InlineData(true, 30_000, 0, false)]
    public void Survivor_discards_its_log_only_in_a_region_whose_recovery_fenced_it(bool isInRegion, long epoch, ulong round, bool expected)
    {
        var rules = new DiscardRules("orders.1", isInRegion, SiteView.None, East);

        Assert.Equal(expected, rules.MayDiscard(Log with { Fence = new RecoveryFence(epoch, round) }, Successor));
    }

    [Theory]
    [InlineData(true, true, 9, 2, true)]
    [InlineData(true, true, 40, 3, true)]
    [InlineData(true, true, 8, 2, false)]
    [InlineData(true, true, 40, 1, false)]
    [InlineData(true, false, 9, 2, false)]
    [InlineData(false, true, 9, 2, false)]
    public void Stopped_shard_discards_a_log_that_the_successor_has(bool isInRegion, bool hasStopped, long index, long term, bool expected)
    {
        var rules = new DiscardRules("orders.1", isInRegion, SiteView.None, East);
        var log = Log with { Fence = hasStopped ? new RecoveryFence(Successor.Epoch, 0) : default };

        Assert.Equal(expected, rules.MayDiscard(log, Successor, new EntryId(new LogIndex(index), new Term(term))));
    }
}
