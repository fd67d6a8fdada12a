using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a replica reports a fault for as long as it is not a member, and that a removed member is notified.</summary>
[Trait("Category", "Slow")]
public sealed class MembershipTests : PeeredTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Hazard(32)]
    public void Unknown_storage_id_is_still_not_a_member_after_a_restart(bool isBeingAdded)
    {
        var replica = StartReplica(Settings);
        foreach (var peer in Peers)
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
        N2.Replica = N2.Expect<BootstrapHello>().Self.Identity;
        N2.Skip<BootstrapHello>();
        N2.Tell(new GroupExists(Name, GroupId, LogIndex.Zero));
        AwaitStatus(replica, status => status.FaultKind == ReplicaFault.NotAMember);
        N2.SendHeartbeat(3, round: 1);
        N2.ExpectBody<HeartbeatResponse>();
        if (isBeingAdded)
        {
            // The replica first reads configurations from before it was added, which do not count as a removal.
            N2.Append(3, EntryId.Zero, 1, ConfigurationAt(1, 3, N2.Member, N3.Member));
            N2.ExpectBody<AppendResponse>();
            AwaitStatus(replica, status => status.CommitIndex == 1);
        }

        StopReplica(replica);
        Event<SmrReplicaFaulted>();

        replica = StartReplica(Settings);

        var fault = Event<SmrReplicaFaulted>();
        Assert.Equal(ReplicaFault.NotAMember, fault.Kind);
        Assert.Contains("has no member with this storage id", fault.Detail, StringComparison.Ordinal);
        var status = AwaitStatus(replica, status => status is { Role: "Follower", Term: 3 });
        Assert.Equal((false, ReplicaFault.NotAMember, fault.Detail), (status.IsHealthy, status.FaultKind, status.Fault));
    }

    [Fact]
    public void Leader_that_removes_itself_reports_its_removal_also_after_a_restart()
    {
        var (replica, _) = StartReadyLeader();
        AcknowledgeNext(N3, 1);
        AcknowledgeNext(N3, 2);
        N3.AwaitProcessed();
        replica.Tell(new ChangeMembership(MembershipStep.Remove, "n1", "") { Force = true }, CreateTestProbe().Ref);
        AcknowledgeNext(N2, 3);
        AcknowledgeNext(N3, 3);
        AwaitStatus(replica, status => status.LastLogIndex == 4);
        Assert.True(Status(replica).IsHealthy);
        AcknowledgeNext(N2, 4);
        AcknowledgeNext(N3, 4);

        ExpectRemoved();
        Assert.False(Status(replica).IsHealthy);

        // The followers alone can commit the removal. The replica applies it only when its own write is durable.
        AwaitStatus(replica, status => status.AppliedIndex == 4);
        StopReplica(replica);
        replica = StartReplica(Settings);
        ExpectRemoved();
        AwaitStatus(replica, status => status is { Role: "Follower", IsHealthy: false });
    }

    [Fact]
    public void Removed_member_is_notified_on_commit_and_on_each_pre_vote_or_hello()
    {
        var (replica, _) = StartReadyLeader();
        replica.Tell(new ChangeMembership(MembershipStep.Remove, "n3", "") { Force = true }, CreateTestProbe().Ref);
        AcknowledgeNext(N2, 3);
        AwaitStatus(replica, status => status.LastLogIndex == 4);
        N3.Send(3, new PreVote(new EntryId(new LogIndex(3), new Term(2))));
        AcknowledgeNext(N2, 4);

        ExpectRemovalNotice(4);
        N3.Send(3, new PreVote(new EntryId(new LogIndex(3), new Term(2))));
        ExpectRemovalNotice(4);
        N3.Tell(new BootstrapHello(Name, N3.Member, MayBootstrap: false, GroupId));
        ExpectRemovalNotice(4);

        void ExpectRemovalNotice(long at)
        {
            var notice = (GroupExists)N3.Probe.FishForMessage(message => message is GroupExists, TimeSpan.FromSeconds(20));
            Assert.Equal(Removed(at), notice with { Committed = default, Lineage = LogLineage.Unknown });
        }
    }

    [Fact]
    public void Removed_replica_is_faulted_until_a_later_configuration_includes_it()
    {
        var replica = StartFollower();
        var self = N2.Replica;
        N2.Tell(Removed(2));
        ExpectRemoved();

        // A repeated notification is ignored, and catching up passes through configurations from before the removal.
        N2.Tell(Removed(2));
        N2.Skip<AppendResponse>();
        N2.Append(1, EntryId.Zero, 1, ConfigurationAt(1, self));
        AwaitStatus(replica, status => status.CommitIndex == 1);
        Assert.Equal(ReplicaFault.NotAMember, Status(replica).FaultKind);

        N2.Append(1, new EntryId(new LogIndex(1), new Term(1)), 2, ConfigurationAt(2, self));

        Assert.IsType<SmrReplicaRecovered>(Event<SmrEvent>(happened => happened is SmrReplicaFaulted or SmrReplicaRecovered));
        Assert.True(Status(replica).IsHealthy);
    }

    [Fact]
    public void Learner_without_a_leader_checks_its_membership_and_learns_of_its_removal()
    {
        var settings = Settings with
        {
            Raft = Settings.Raft with
            {
                ElectionTimeoutMin = TimeSpan.FromMilliseconds(200),
                ElectionTimeoutMax = TimeSpan.FromMilliseconds(400)
            },
        };

        // With these timeouts the replica may request pre-votes at any time, so the test expects no particular message at n2.
        var replica = StartBootstrapped(settings);
        N2.Append(1, EntryId.Zero, 1, ConfigurationAt(1, N2.Replica, MemberRole.Learner));
        AwaitStatus(replica, status => status.CommitIndex == 1);

        var asked = (BootstrapHello)N3.Probe.FishForMessage(
            message => message is BootstrapHello { MayBootstrap: false }, TimeSpan.FromSeconds(20));
        Assert.Equal((N2.Replica, GroupId), (asked.Self.Identity, asked.Group));
        Assert.True(Status(replica).IsHealthy);
        N3.Probe.FishForMessage(message => message is BootstrapHello, TimeSpan.FromSeconds(20));

        N3.Tell(Removed(9));
        ExpectRemoved();
    }

    [Fact]
    public void Outdated_removal_and_removal_from_an_unknown_sender_are_ignored()
    {
        var replica = StartFollower();
        N2.Append(1, EntryId.Zero, 1, ConfigurationAt(1, N2.Replica));
        N2.ExpectBody<AppendResponse>();
        N2.Tell(Removed(1));
        N2.Tell(new GroupExists(Name, GroupId with { Id = Guid.Empty }, new LogIndex(9)));
        Ask<GroupDescription>(replica, new DescribeGroup(Name));
        replica.Tell(Removed(9), CreateTestProbe().Ref);

        Assert.True(N2.ExpectSilence().IsHealthy);
        Assert.True(Status(replica).IsHealthy);
    }

    private static GroupExists Removed(long at) => new(Name, GroupId, new LogIndex(at));

    private void ExpectRemoved()
    {
        var fault = Event<SmrReplicaFaulted>();
        Assert.Equal(ReplicaFault.NotAMember, fault.Kind);
        Assert.Contains("it was removed. Stop its node, or add the member again.", fault.Detail, StringComparison.Ordinal);
    }

    private static void AcknowledgeNext(Peer peer, long index) =>
        peer.Acknowledge(2, peer.FishBody<AppendEntries>(append => Ends(append, index)));

    private static bool Ends(AppendEntries append, long index) => !append.Entries.IsEmpty && append.Entries.Span[^1].Index.Value == index;

    private Entry ConfigurationAt(long index, Identity self, MemberRole role = MemberRole.Voter) =>
        ConfigurationAt(index, 1, new Member(self, role), N2.Member, N3.Member);

    private static Entry ConfigurationAt(long index, long term, params Member[] members) => new(
        new EntryId(new LogIndex(index), new Term(term)), EntryKind.Configuration, index, 0,
        ConfigurationCodec.Encode(Raft.Membership.Configuration.Create(members)));
}
