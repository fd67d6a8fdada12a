using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Membership;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Tests that two groups bootstrapped under one name in separate cluster partitions stop with an error when they meet. The replica is n1
/// and has bootstrapped a group with n2 through the cluster. n3 is a cluster node but not a member.
/// </summary>
[Hazard(34)]
[Trait("Category", "Slow")]
public sealed class DuplicateGroupTests : PeeredTest
{
    private static readonly GroupId OtherGroup = new(new Guid("99999999-2222-3333-4444-555555555555"), 0);

    // The interval is short so that n3 is probed often during a test.
    private GroupSettings ByCluster => Settings with
    {
        Members = [],
        BootstrapExpect = 2,
        EncounterInterval = TimeSpan.FromMilliseconds(100),
    };

    [Fact]
    public void Response_from_another_group_stops_the_replica_with_both_group_ids_and_a_remedy()
    {
        ExpectError("two groups were bootstrapped under the name bank");
        var replica = StartMember();

        var question = N3.Expect<GetGroupId>();
        Assert.Equal((Name, GroupId, "n1"), (question.GroupName, question.Group, question.Member));
        N3.Tell(new GroupIdResponse(Name, OtherGroup, "n3"));

        var fault = Event<SmrReplicaFaulted>();
        Assert.Equal(ReplicaFault.TwoGroups, fault.Kind);
        foreach (var words in new[] { $"n3 at {N3.NodeAddress}", $"{OtherGroup}", $"n1 at {OwnAddress}", $"{GroupId}", "wipe their disks" })
            Assert.Contains(words, fault.Detail, StringComparison.Ordinal);
        var status = AwaitStatus(replica, seen => seen.Role == "Stopped");
        Assert.Equal((false, ReplicaFault.TwoGroups, fault.Detail), (status.IsHealthy, status.FaultKind, status.Fault));
    }

    [Fact]
    public void Probe_from_another_group_stops_the_replica_and_is_answered_even_after_the_stop()
    {
        ExpectError("two groups were bootstrapped under the name bank");
        var replica = StartMember();
        N3.Skip<GetGroupId>();

        for (var i = 0; i < 2; i++)
        {
            N3.Tell(new GetGroupId(Name, OtherGroup, "n3"));
            Assert.Equal((GroupId, "n1"), ContentOf(N3.Expect<GroupIdResponse>()));
            AwaitStatus(replica, seen => seen.Role == "Stopped");
        }

        Assert.Equal(ReplicaFault.TwoGroups, Event<SmrReplicaFaulted>().Kind);
    }

    [Fact]
    public void Nodes_without_a_group_or_in_the_same_group_are_probed_again_and_cause_no_fault()
    {
        var replica = StartMember();
        foreach (var group in new[] { default, GroupId, GroupId with { Epoch = 7 } })
        {
            N3.Expect<GetGroupId>();
            N3.Tell(new GroupIdResponse(Name, group, "n3"));
        }

        N3.Expect<GetGroupId>();
        N3.Skip<GetGroupId>();
        Assert.True(N3.ExpectSilence().IsHealthy);
        Assert.True(Status(replica).IsHealthy);
    }

    [Fact]
    [Hazard(58)]
    public void Node_outside_the_cluster_is_answered_but_not_trusted()
    {
        var replica = StartMember(N2);
        N3.Tell(new GetGroupId("other", OtherGroup, "n3"));
        N3.Tell(new GetGroupId(Name, OtherGroup, "n3"));
        Assert.Equal((GroupId, "n1"), ContentOf(N3.Expect<GroupIdResponse>()));
        N3.Tell(new GroupIdResponse(Name, OtherGroup, "n3"));
        N2.Tell(new GroupIdResponse(Name, OtherGroup, "no name = at all"));

        Assert.True(N3.ExpectSilence().IsHealthy);
        Assert.True(Status(replica).IsHealthy);
    }

    [Fact]
    public void Members_are_not_probed_including_a_node_that_has_just_become_one()
    {
        StartMember();
        N3.Expect<GetGroupId>();

        N2.Skip<Raft.Messages.AppendResponse>();
        N2.Append(1, Raft.Log.EntryId.Zero, 1, Configuration(Raft.Membership.Configuration.Create([OwnMember, N2.Member, N3.Member])));

        AwaitAssert(() =>
        {
            N3.Tell(GetStatus.Instance);
            Assert.Equal(3, ((StatusReport)N3.Probe.FishForMessage(message => message is StatusReport)).Status.Members.Count);
        });
        Assert.Equal(3, N3.ExpectSilence().Members.Count);
        Assert.Equal(3, N2.ExpectSilence().Members.Count);
    }

    [Fact]
    public void Empty_or_joining_replica_reports_no_group_and_sends_no_probes()
    {
        var replica = StartReplica(ByCluster);
        SendClusterState(replica);
        ExpectHello();
        N3.Tell(new GetGroupId(Name, OtherGroup, "n3"));
        Assert.Equal((default, "n1"), ContentOf(N3.Expect<GroupIdResponse>()));

        N2.Tell(new GroupExists(Name, GroupId, Raft.Log.LogIndex.Zero));
        AwaitStatus(replica, status => status.FaultKind == ReplicaFault.NotAMember);
        N3.Tell(new GetGroupId(Name, OtherGroup, "n3"));
        Assert.Equal((default, "n1"), ContentOf(N3.Expect<GroupIdResponse>()));
        Assert.Equal("Follower", N3.ExpectSilence().Role);
    }

    [Fact]
    public void Group_with_a_static_member_list_answers_probes_but_sends_none()
    {
        var replica = StartBootstrapped();
        N3.Tell(new GetGroupId(Name, OtherGroup, "n3"));
        Assert.Equal((GroupId, "n1"), ContentOf(N3.Expect<GroupIdResponse>()));
        Assert.True(N3.ExpectSilence().IsHealthy);
        Assert.True(Status(replica).IsHealthy);
    }

    private Member OwnMember { get; set; } = new(Identity.None, MemberRole.Voter);

    private static (GroupId Group, string Member) ContentOf(GroupIdResponse answer)
    {
        Assert.Equal(Name, answer.GroupName);
        return (answer.Group, answer.Member);
    }

    private static Raft.Log.Entry Configuration(Raft.Membership.Configuration configuration) =>
        new(new Raft.Log.EntryId(new Raft.Log.LogIndex(1), new Raft.Log.Term(1)), Raft.Log.EntryKind.Configuration, 1, 0,
            ConfigurationCodec.Encode(configuration));

    /// <summary>Starts the replica as a member that follows n2. The other Up nodes are the given peers, or n2 and n3 by default.</summary>
    private IActorRef StartMember(params Peer[] up)
    {
        var replica = StartReplica(ByCluster);
        SendClusterState(replica, up);
        OwnMember = ExpectHello().Self;
        var initial = Raft.Membership.Configuration.Create([OwnMember, N2.Member]);
        N2.Tell(new BootstrapCompleted(Name, Raft.Snapshots.SnapshotMeta.Founding(GroupId, initial)));
        AwaitStatus(replica, status => status.Role == "Follower");
        N2.SendHeartbeat(1, round: 1);
        N2.ExpectBody<Raft.Messages.HeartbeatResponse>();
        return replica;
    }

    /// <summary>Sends the cluster state to the replica. The peers send nothing until the replica has found its storage empty.</summary>
    private void SendClusterState(IActorRef replica, params Peer[] up)
    {
        var others = (up.Length > 0 ? up : [N2, N3]).Select(peer => Address.Parse(peer.NodeAddress));
        replica.Tell(new ClusterNodesKnown([Address.Parse(OwnAddress), .. others]));
        replica.Tell(new ExpectedMembersKnown([new MemberAddress("n1", OwnAddress), new MemberAddress("n2", N2.NodeAddress)]));
        foreach (var peer in Peers)
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
    }

    private BootstrapHello ExpectHello()
    {
        var hello = N2.Expect<BootstrapHello>();
        N2.Skip<BootstrapHello>();
        foreach (var peer in Peers)
            peer.Replica = hello.Self.Identity;
        return hello;
    }
}
