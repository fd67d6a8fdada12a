using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Replicas.Repair;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Repair;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

public sealed class RepairRulesTests
{
    private static readonly GroupId Group = new(new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), 0);
    private static readonly EntryId End = new(new LogIndex(9), new Term(2));
    private static readonly Member Own = MemberAt("n1", "one");
    private static readonly Member Peer = MemberAt("n2", "two");

    private static readonly StoredRecord Last = new(Group, Own.Identity, 1, 1, default, new StorageRecord(5, null, null, null, default))
    {
        Promises = new LogPromises(End, default, TimeSpan.Zero, IsRepairing: false),
    };

    private static readonly Salvage Found = new() { Self = Own.Identity, IsIdentityIntact = true, IsEndIntact = true, Last = Last };

    private static readonly SurvivorReport Leader = new(Peer, SurvivorStage.Running)
    {
        Group = Group,
        Last = End,
        Configuration = Raft.Membership.Configuration.Create([Own, Peer], sessions: new SessionOptions()),
        IsLeader = true,
        CanRepair = true,
    };

    [Fact]
    public void Group_with_a_member_of_an_earlier_version_is_not_repaired()
    {
        Assert.IsType<RepairDecision.Discard>(Decide(Found, Leader));
        Assert.IsType<RepairDecision.Discard>(Decide(Found, Leader with { SupportedLevel = FeatureLevels.Previous }));
        var outdated = new SurvivorReport(MemberAt("n3", "three"), SurvivorStage.Running) { Group = Group, SupportedLevel = 0 };
        Assert.Equal(new RepairDecision.Refuse(FeatureLevels.DescribeOutdated("n3")), Decide(Found, Leader, outdated));
    }

    [Fact]
    public void Last_record_of_an_earlier_version_has_no_floor_and_needs_a_new_storage_id() =>
        Assert.IsType<RepairDecision.Replace>(Decide(Found with { Last = Last with { Promises = null } }, Leader));

    [Fact]
    public void Copy_at_another_address_does_not_take_the_place_of_its_original() => Assert.All(
        new[] { Found, Found with { IsEndIntact = false }, new Salvage() },
        static found => Assert.IsType<RepairDecision.Refuse>(new RepairRules(found, MemberAt("n1", "copy"), false).Decide([Leader])));

    [Fact]
    public void Holder_of_a_slot_repairs_at_its_new_address() =>
        Assert.IsType<RepairDecision.Discard>(new RepairRules(Found, MemberAt("n1", "next"), false) { HoldsSlot = true }.Decide([Leader]));

    [Fact]
    public void Group_that_is_being_recovered_or_was_restored_is_no_source()
    {
        var fence = new RecoveryFence(1, 7);

        Assert.IsType<RepairDecision.Wait>(Decide(Found with { Last = Last with { RecoveryFence = fence } }, Leader));
        Assert.IsType<RepairDecision.Wait>(Decide(Found, Leader, Leader with { Stage = SurvivorStage.Fenced, RecoveryFence = fence }));
        Assert.IsType<RepairDecision.Wait>(Decide(Found, Leader with { Group = new GroupId(Guid.AllBitsSet, 0) }));
    }

    private static RepairDecision Decide(Salvage found, params SurvivorReport[] reports) =>
        new RepairRules(found, Own, isStandby: false).Decide(reports);

    private static Member MemberAt(string name, string host) => new(
        new Identity(MemberNames.IdOf(name), new StorageId(name[^1])), MemberRole.Voter, MemberKind.Full, 0,
        MemberNames.AddressField(name, $"akka.tcp://bank@{host}:1"));
}
