using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests when a replica with empty storage becomes a member.</summary>
[Trait("Category", "Slow")]
public sealed class BootstrapTests : PeeredTest
{
    private static readonly GroupId OtherGroup = new(new Guid("99999999-2222-3333-4444-555555555555"), 0);

    [Fact]
    public void Initiator_bootstraps_when_all_listed_members_have_announced_themselves_and_notifies_them()
    {
        var replica = StartReplica(InitiatorSettings);
        AwaitStatus(replica, status => status.Role == "Founding");
        SendHello(replica, N2);
        Assert.Equal("Founding", Status(replica).Role);

        SendHello(replica, N3);

        var members = AwaitStatus(replica, status => status.Role == "Follower").Members;
        Assert.Equal([InitiatorSettings.NodeName, "n2", "n3"], members.Select(member => member.Name).Order());
        Assert.All(members, member => Assert.Equal("voter", member.Kind));

        // The bootstrap is not announced until it is durable, so the peers repeat their hello, as real peers do.
        foreach (var peer in Peers)
        {
            AwaitAssert(() =>
            {
                SendHello(replica, peer);
                peer.Probe.FishForMessage(message => message is BootstrapCompleted, TimeSpan.FromMilliseconds(300));
            });
        }
    }

    [Fact]
    public void Other_replicas_repeat_their_hello_until_bootstrap_completes()
    {
        var replica = StartReplica(Settings);
        for (var i = 0; i < 2; i++)
        {
            foreach (var peer in Peers)
                Assert.True(peer.Expect<BootstrapHello>().MayBootstrap);
        }

        Assert.Equal("Founding", Status(replica).Role);
    }

    [Fact]
    public void Single_member_group_bootstraps_and_keeps_its_state_after_a_restart()
    {
        var replica = StartSingleMember();
        Execute(replica, new Pay(5));
        StopReplica(replica);

        replica = StartSingleMember();

        Assert.Equal(new Total(5), Value<Total>(Read(replica, new GetTotal())));
        Assert.Equal("n1", Assert.Single(Status(replica).Members).Name);
    }

    [Fact]
    [Hazard(34)]
    public void Bootstrap_survives_a_restart_of_the_initiator_only_if_it_was_durable()
    {
        var replica = StartReplica(InitiatorSettings);
        AwaitStatus(replica, status => status.Role == "Founding");
        var writes = HangWrites();
        SendHello(replica, N2);
        SendHello(replica, N3);
        writes.ExpectMsg<JournalReached>(TimeSpan.FromSeconds(20));
        StopReplica(replica);
        ReleaseWrites();

        replica = StartReplica(InitiatorSettings);
        AwaitStatus(replica, status => status.Role is "Founding" or "Follower");
        N2.Skip<BootstrapHello>();
        SendHello(replica, N2);
        SendHello(replica, N3);
        AwaitStatus(replica, status => status.Role == "Follower");
        var first = AwaitBootstrapCompleted(replica);
        StopReplica(replica);

        replica = StartReplica(InitiatorSettings);
        AwaitStatus(replica, status => status.Role == "Follower");
        Assert.Equal(first.Group, AwaitBootstrapCompleted(replica).Group);
    }

    [Fact]
    [Hazard(32)]
    public void Replica_with_an_unknown_storage_id_does_not_vote_until_it_is_added()
    {
        var replica = StartReplica(Settings);
        foreach (var peer in Peers)
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
        var hello = N2.Expect<BootstrapHello>();
        N2.Tell(new GroupExists(Name, GroupId, LogIndex.Zero));
        Assert.Equal(ReplicaFault.NotAMember, Event<SmrReplicaFaulted>().Kind);
        foreach (var peer in Peers)
        {
            peer.Replica = hello.Self.Identity;
            peer.Skip<BootstrapHello>();
        }

        // The group still knows the lost storage id, and addresses a vote request to it.
        N3.Replica = hello.Self.Identity with { Storage = new StorageId(77) };
        N3.Send(3, new RequestVote(new EntryId(new LogIndex(9), new Term(2)), Force: true));
        Assert.Equal((ReplicaFault.NotAMember, false), (N3.ExpectSilence().FaultKind, Status(replica).IsHealthy));
        N3.Replica = hello.Self.Identity;

        // Act as the leader that has added the replica: the configuration arrives with the log.
        N2.Send(3, new AppendEntries(7, EntryId.Zero, LogIndex.Zero, default));
        N2.ExpectBody<AppendResponse>();
        var configuration = BootstrapSnapshotWith(hello.Self).Configuration;
        N2.Append(
            3,
            EntryId.Zero,
            1,
            new Entry(new EntryId(new LogIndex(1), new Term(3)), EntryKind.Configuration, 1, 0, ConfigurationCodec.Encode(configuration)));
        Event<SmrReplicaRecovered>();
        Assert.True(Status(replica).IsHealthy);
        N3.Send(4, new RequestVote(new EntryId(new LogIndex(9), new Term(3)), Force: true));
        Assert.True(N3.ExpectBody<RequestVoteResponse>().Granted);
    }

    [Fact]
    [Hazard(34)]
    public void Two_groups_with_the_same_name_stop_the_replica_with_an_error()
    {
        ExpectError("two groups were bootstrapped under the name bank");
        var replica = StartFollower();

        N3.Send(1, new Heartbeat(1, 1, LogIndex.Zero, 0), group: OtherGroup);

        var fault = Event<SmrReplicaFaulted>();
        Assert.Equal(ReplicaFault.TwoGroups, fault.Kind);
        Assert.Contains("wipe their disks", fault.Detail, StringComparison.Ordinal);
        N2.SendHeartbeat(1, round: 2);
        Assert.Equal(("Stopped", ReplicaFault.TwoGroups), (N2.ExpectSilence().Role, Status(replica).FaultKind));
    }

    [Fact]
    [Hazard(33)]
    public void Unknown_sender_of_another_group_and_member_of_another_epoch_are_ignored()
    {
        var replica = StartFollower();

        N3.Send(9, new Heartbeat(1, 1, LogIndex.Zero, 0), from: N3.Member.Identity with { Storage = new StorageId(77) }, group: OtherGroup);
        N3.Send(9, new Heartbeat(1, 1, LogIndex.Zero, 0), group: GroupId with { Epoch = 5 });

        Assert.Equal(1, N3.ExpectSilence().Term);
        Assert.True(Status(replica).IsHealthy);
    }

    private void SendHello(IActorRef replica, Peer peer)
    {
        peer.ConnectToRef(replica);
        peer.Tell(new BootstrapHello(Name, peer.Member, MayBootstrap: true, Group: default));
    }

    private Raft.Snapshots.SnapshotMeta AwaitBootstrapCompleted(IActorRef replica)
    {
        BootstrapCompleted? completed = null;
        AwaitAssert(() =>
        {
            SendHello(replica, N2);
            completed = (BootstrapCompleted)N2.Probe.FishForMessage(
                message => message is BootstrapCompleted, TimeSpan.FromMilliseconds(200));
        });
        return completed!.Founding;
    }
}
