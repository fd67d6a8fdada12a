using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Runtime.Names;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests members whose address differs from the one in the log.</summary>
[Trait("Category", "Slow")]
public sealed class MovedMembersTests : PeeredTest
{
    private const string Nowhere = "akka.tcp://n2@127.0.0.1:1";

    [Theory]
    [Hazard(64)]
    [InlineData("n2")]
    [InlineData("")]
    public void Moved_member_is_found_through_the_static_list_and_its_address_is_updated_once(string name)
    {
        // The log has the member's name and old address. The static list has the new address, with or without a name.
        var listed = name.Length > 0 ? new MemberAddress(name, N2.NodeAddress) : MemberList.Parse(N2.NodeAddress, "members");
        var replica = BeginLeaderOfMoved(Settings with { Members = [Settings.Members[0], listed, Settings.Members[2]] });

        var corrected = N2.FishBody<AppendEntries>(HasConfiguration);

        var configuration = ConfigurationIn(corrected);
        Assert.Equal(
            (N2.NodeAddress, "n2"),
            (MemberNames.AddressOf(configuration.Find(N2.Member.Identity)!), MemberNames.NameOf(configuration.Find(N2.Member.Identity)!)));
        Assert.Equal((3, false), (configuration.Members.Length, configuration.IsJoint));

        // The configuration is not written again, although a correction is due after ten heartbeats.
        N2.Acknowledge(2, corrected);
        for (var i = 0; i < 15; i++)
            N2.FishBody<Heartbeat>(_ => true);
        Assert.Equal(corrected.Entries.Span[^1].Index.Value, Status(replica).LastLogIndex);
    }

    [Fact]
    [Hazard(64)]
    public void Membership_change_during_an_address_update_is_refused_as_retryable()
    {
        var replica = BeginLeaderOfMoved(Settings);
        N2.FishBody<AppendEntries>(HasConfiguration);

        var answer = Ask<AdministrationDone>(replica, new ChangeMembership(MembershipStep.Remove, "n3", ""));

        Assert.Equal((false, true), (answer.Succeeded, answer.IsRetryable));
    }

    [Fact]
    public void Moved_member_that_answers_after_the_leader_has_recorded_its_address_is_no_copy()
    {
        var (_, corrected) = BeginFollowerOfMoved(Settings);
        var first = new EntryId(new LogIndex(1), new Term(1));
        N2.Send(1, new RequestVoteResponse(false));
        N2.Probe.FishForMessage(static message => message is GetIdentity { IsAddressCheck: true });

        N3.Append(1, EntryId.Zero, 1, new Entry(first, EntryKind.Configuration, 1, 0, ConfigurationCodec.Encode(corrected)));
        N3.ExpectBody<AppendResponse>();
        N2.Tell(new BootstrapHello(Name, N2.Member, MayBootstrap: false, GroupId));
        N2.Tell(GetStatus.Instance);

        Assert.IsType<StatusReport>(N2.Probe.FishForMessage(static reply => reply is StatusReport or GroupExists { MemberAt: not null }));
    }

    [Fact]
    public void Refusal_as_a_copy_is_ignored_if_it_names_the_address_of_the_replica_itself()
    {
        var replica = StartFollower();

        N2.Tell(new GroupExists(Name, GroupId, LogIndex.Zero) { MemberAt = OwnAddress, RecordedAt = new LogIndex(9) });
        N2.AwaitProcessed();

        Assert.Null(Status(replica).Fault);
    }

    private static bool HasConfiguration(AppendEntries append) =>
        append.Entries.ToArray().Any(entry => entry.Kind == EntryKind.Configuration && entry.Index.Value > 1);

    private static Raft.Membership.Configuration ConfigurationIn(AppendEntries append) =>
        ConfigurationCodec.TryDecode(append.Entries.ToArray().Last(entry => entry.Kind == EntryKind.Configuration).Payload.Span)!;

    /// <summary>Starts a follower of n3 that has an old address of n2. Also returns the configuration with the new address.</summary>
    private (IActorRef Replica, Raft.Membership.Configuration Corrected) BeginFollowerOfMoved(GroupSettings settings)
    {
        var replica = StartReplica(settings);
        foreach (var peer in Peers)
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
        var hello = N3.Expect<BootstrapHello>();
        foreach (var peer in Peers)
        {
            peer.Replica = hello.Self.Identity;
            peer.Skip<BootstrapHello>();
            peer.Skip<Heartbeat>();
        }

        var bootstrap = BootstrapSnapshotWith(hello.Self);
        var moved = N2.Member with { Address = MemberNames.AddressField("n2", Nowhere) };
        N3.Tell(new BootstrapCompleted(Name, bootstrap with
        {
            Configuration = Raft.Membership.Configuration.Create(
                [.. bootstrap.Configuration.Members.ToArray().Where(member => member.Id != moved.Id), moved], sessions: InitialSessions),
        }));
        AwaitStatus(replica, status => status.Role == "Follower");

        N3.SendHeartbeat(1, round: 1);
        N3.ExpectBody<HeartbeatResponse>();
        return (replica, bootstrap.Configuration);
    }

    private IActorRef BeginLeaderOfMoved(GroupSettings settings)
    {
        var (replica, _) = BeginFollowerOfMoved(settings);

        // The replica requests a vote from a member that it has never received a message from.
        N3.Send(1, new TimeoutNow());
        N2.ExpectBody<RequestVote>();
        N2.Send(2, new RequestVoteResponse(true));

        // The replica asks the new address at once, and again with each probe of the old one. Only then does the vote count.
        for (var request = 0; request <= AddressProbes.Count; request++)
            N2.Probe.FishForMessage(static message => message is GetIdentity { IsAddressCheck: true });
        N2.Skip<GetIdentity>();
        N2.Send(2, new RequestVoteResponse(true));
        N2.Acknowledge(2, N2.ExpectBody<AppendEntries>());
        return replica;
    }
}
