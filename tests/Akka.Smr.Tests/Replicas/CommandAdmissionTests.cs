using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Tests command admission. The leader appends a command only if it can run the command and no member objects.
/// </summary>
[Hazard(65)]
[Trait("Category", "Slow")]
public sealed class CommandAdmissionTests : PeeredTest
{
    [Fact]
    public void Only_the_first_command_of_a_signature_waits_for_the_support_check()
    {
        var (replica, session) = StartLeaderWithPeerVersions(n2: FeatureLevels.Previous, n3: FeatureLevels.Previous);
        var command = Command(new Pay(1));
        replica.Tell(new CommandBatch([command]), CreateTestProbe().Ref);

        Answer(ExpectSupportCheck(N2), N2);
        var question = ExpectSupportCheck(N3);
        Assert.Equal(command.Payload.ToArray(), question.Command.ToArray());
        Assert.Equal(2, Status(replica).LastLogIndex);
        Answer(question, N3);

        var first = Appended(3);
        Assert.Equal((EntryKind.VettedCommand.Strict, session), (first.Entries.Span[0].Kind, first.Session));
        Send(replica, new Pay(2));
        Assert.Equal(EntryKind.VettedCommand.Strict, Appended(4).Entries.Span[^1].Kind);
    }

    [Fact]
    public void Order_stamp_is_logged_with_its_command()
    {
        var (replica, _) = StartLeaderWithPeerVersions(n2: FeatureLevels.Previous, n3: FeatureLevels.Previous);
        var command = new SessionCommand(0, "s"u8.ToArray(), 1, 0, Command(new Pay(1)).Payload).Encode();
        replica.Tell(new CommandBatch([new Request(1, EntryKind.SessionCommand, command) { Order = new(7, 0, 1, 0, 0, 0) }]), TestActor);
        Answer(ExpectSupportCheck(N2), N2);
        Answer(ExpectSupportCheck(N3), N3);

        var appended = N2.FishBody<AppendEntries>(static append => append.Entries.ToArray().Any(static entry => entry.Kind.IsVetted));
        Assert.Equal(2, appended.Entries.ToArray().Single(static entry => entry.Kind.IsVetted).Payload.Span[0]);
    }

    [Fact]
    public void Command_that_needs_a_higher_level_is_refused_without_asking_an_older_member_to_object()
    {
        var (replica, _) = StartLeaderWithPeerVersions(n2: FeatureLevels.Newest, n3: FeatureLevels.Previous);

        Assert.True(Execute(replica, new PayAtNewLevel()) is { Code: ReasonCode.LowFeatureLevel, IsUnsupportedByMember: true });
        Assert.Null(TryReceiveSupportCheck(N3));
    }

    [Fact]
    public void Command_unsupported_by_a_member_is_refused_with_its_name_until_it_is_supported()
    {
        var (replica, _) = StartLeaderWithPeerVersions(n2: FeatureLevels.Previous, n3: FeatureLevels.Previous);
        var asked = Send(replica, new Pay(1));
        Answer(ExpectSupportCheck(N2), N2);
        Answer(ExpectSupportCheck(N3), N3, "Pay is not handled here.");

        var refused = ReplyTo(asked);
        Assert.Equal((ReplyKind.Invalid, true, EntryId.Zero), (refused.Kind, refused.IsUnsupportedByMember, refused.At));
        Assert.StartsWith(
            "n3 can't run it: Pay is not handled here.", Encoding.UTF8.GetString(refused.Payload.Span), StringComparison.Ordinal);
        Assert.Equal(2, Status(replica).LastLogIndex);

        // A member that objected is asked again, because its node may have been upgraded since.
        var again = default(CheckCommandSupport);
        AwaitCondition(
            () => Execute(replica, new Pay(1)).IsUnsupportedByMember && (again = TryReceiveSupportCheck(N3)) is not null,
            TimeSpan.FromSeconds(20));
        Answer(again!, N3);
        N3.AwaitProcessed();
        Send(replica, new Pay(1));
        Assert.Equal(EntryKind.VettedCommand.Strict, Appended(3).Entries.Span[0].Kind);
    }

    [Fact]
    public void Unresponsive_member_delays_admission_only_briefly()
    {
        var (replica, _) = StartLeaderWithPeerVersions(n2: FeatureLevels.Previous, n3: 0);
        Send(replica, new Pay(1));
        Answer(ExpectSupportCheck(N2), N2);

        Assert.Equal(3, Appended(3).Entries.Span[0].Index.Value);
    }

    [Fact]
    public void Commands_keep_their_order_while_one_waits_for_a_support_check()
    {
        var (replica, _) = StartLeaderWithPeerVersions(n2: FeatureLevels.Previous, n3: FeatureLevels.Previous);
        Send(replica, new Pay(1));
        foreach (var peer in Peers)
            Answer(ExpectSupportCheck(peer), peer);
        Appended(3);

        var proxy = CreateTestProbe();
        replica.Tell(new CommandBatch([Command(new Print(1))]), proxy.Ref);
        replica.Tell(new CommandBatch([Command(new Pay(2))]), proxy.Ref);
        foreach (var peer in Peers)
            Answer(ExpectSupportCheck(peer), peer);

        var entries = Appended(5).Entries;
        Assert.Contains("Print", Encoding.UTF8.GetString(entries.Span[^2].Payload.Span), StringComparison.Ordinal);
        Assert.Contains("Pay", Encoding.UTF8.GetString(entries.Span[^1].Payload.Span), StringComparison.Ordinal);
    }

    [Fact]
    public void Rejection_without_a_specific_cause_still_has_a_code()
    {
        StartSingleMember().Tell(new CommandBatch([new Request(1, EntryKind.CloseSession, default)]), TestActor);

        var refused = ExpectMsg<ReplyBatch>().Replies[0];
        Assert.Equal((ReplyKind.Invalid, ReasonCode.Other, false), (refused.Kind, refused.Code, refused.IsUnsupportedByMember));
    }

    [Fact]
    public void A_leader_that_can_not_run_a_command_itself_refuses_it()
    {
        var replica = StartSingleMember();
        var refused = Execute(replica, new GetTotal());
        Assert.Equal(ReasonCode.UnsupportedByMember, refused.Code);
        Assert.Equal((ReplyKind.Invalid, true), (refused.Kind, refused.IsUnsupportedByMember));
        Assert.Contains("The leader n1 cannot run the command", Encoding.UTF8.GetString(refused.Payload.Span), StringComparison.Ordinal);
        Assert.Equal(2, Status(replica).LastLogIndex);
    }

    [Fact]
    public void Retry_of_an_applied_command_returns_its_reply_even_if_it_is_no_longer_supported()
    {
        var replica = StartSingleMember();
        Assert.Equal(new Total(5), Value<Total>(InSession(replica, 1, Command(new Pay(5)).Payload)));

        Assert.Equal(new Total(5), Value<Total>(InSession(replica, 1, new byte[] { 9, 9 })));
        var refused = InSession(replica, 2, new byte[] { 9, 9 });
        Assert.Equal(ReasonCode.UnsupportedByMember, refused.Code);
        Assert.Equal((ReplyKind.Invalid, true), (refused.Kind, refused.IsUnsupportedByMember));
        Assert.Equal(new Total(6), Value<Total>(InSession(replica, 2, Command(new Pay(1)).Payload)));
    }

    [Fact]
    public void Follower_answers_a_support_check_without_running_the_command()
    {
        var replica = StartFollower();
        AwaitStatus(replica, status => status.Role == "Follower");
        Assert.Equal("", CheckSupport(Command(new Pay(1)).Payload).Objection);
        Assert.Contains("GetTotal is a query here", CheckSupport(Query(new GetTotal()).Payload).Objection, StringComparison.Ordinal);
        Assert.NotEmpty(CheckSupport(new byte[] { 9, 9 }).Objection);
        Assert.Equal(new Total(0), Value<Total>(Read(replica, new GetTotal(), ReadConsistency.Local)));

        N2.Tell(new CheckCommandSupport(default, 7, Command(new Pay(1)).Payload));
        N2.ExpectSilence();
    }

    [Fact]
    public void Unsupported_vetted_command_stops_the_replica_permanently_with_a_remedy()
    {
        ExpectError("out of service (MachineFailed)");
        var replica = StartFollower();

        N2.Append(
            1,
            EntryId.Zero,
            1,
            new Entry(new EntryId(new LogIndex(1), new Term(1)), EntryKind.VettedCommand, 1, 0, Query(new GetTotal()).Payload));

        var status = AwaitStatus(replica, seen => seen.Role == "Stopped");
        Assert.Equal(ReplicaFault.MachineFailed, status.FaultKind);
        Assert.StartsWith(
            "Entry 1 of the log holds a command that this version of the state machine can't run: Akka.Smr.Tests.Replicas.GetTotal",
            status.Fault!,
            StringComparison.Ordinal);
        Assert.Equal(RefusalReason.Halted, Read(replica, new GetTotal()).Reason);
    }

    private CommandSupportResponse CheckSupport(ReadOnlyMemory<byte> command)
    {
        N2.Tell(new CheckCommandSupport(GroupId, 7, command));
        var response = N2.Expect<CommandSupportResponse>();
        Assert.Equal((GroupId, N2.Replica, 7), (response.Group, response.From, response.Number));
        return response;
    }

    private Reply InSession(IActorRef replica, long sequence, ReadOnlyMemory<byte> body)
    {
        var command = new SessionCommand(0, "s"u8.ToArray(), sequence, 0, body);
        return Assert.Single(
            Ask<ReplyBatch>(replica, new CommandBatch([new Request(sequence, EntryKind.SessionCommand, command.Encode())])).Replies);
    }

    /// <summary>
    /// Starts a leader whose peers have answered a heartbeat with the given feature levels. Zero means that the peer does not answer.
    /// </summary>
    private (IActorRef Replica, long Session) StartLeaderWithPeerVersions(int n2, int n3)
    {
        var (replica, session) = StartReadyLeader();
        foreach (var (peer, version) in new[] { (N2, n2), (N3, n3) })
        {
            peer.ConfirmsCommands = false;
            if (version > 0)
                peer.AnswerHeartbeat(version);
        }

        foreach (var peer in Peers)
            peer.AwaitProcessed();
        return (replica, session);
    }

    private static CheckCommandSupport ExpectSupportCheck(Peer peer) =>
        (CheckCommandSupport)peer.Probe.FishForMessage(message => message is CheckCommandSupport, TimeSpan.FromSeconds(20));

    /// <summary>Returns a support check that has already arrived, or null.</summary>
    private static CheckCommandSupport? TryReceiveSupportCheck(Peer peer)
    {
        while (peer.Probe.HasMessages)
        {
            if (peer.Probe.ReceiveOne(TimeSpan.Zero) is CheckCommandSupport question)
                return question;
        }

        return null;
    }

    private static void Answer(CheckCommandSupport question, Peer peer, string objection = "") =>
        peer.Tell(new CommandSupportResponse(question.Group, peer.Member.Identity, question.Number, objection));

    /// <summary>Returns the first append to n2 that ends at the given index.</summary>
    private AppendEntries Appended(long last) =>
        N2.FishBody<AppendEntries>(append => !append.Entries.IsEmpty && append.Entries.Span[^1].Index.Value == last);
}
