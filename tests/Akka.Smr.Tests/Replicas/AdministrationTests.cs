using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Sessions;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that every admin request is answered, and that a refusal explains the remedy.</summary>
[Trait("Category", "Slow")]
public sealed class AdministrationTests : PeeredTest
{
    [Fact]
    [Hazard(11)]
    public void Leadership_is_transferred_to_the_named_member()
    {
        var (replica, _) = StartReadyLeader();
        var asker = Tell(replica, new TransferLeadership("n2"));

        N2.FishBody<TimeoutNow>(_ => true);
        N2.Send(3, new RequestVote(new EntryId(new LogIndex(2), new Term(2)), Force: true));
        N2.FishBody<RequestVoteResponse>(vote => vote.Granted);
        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));

        Assert.True(Answer(asker).Succeeded);
        AwaitStatus(replica, status => status.Leader == "n2");
    }

    [Theory]
    [InlineData(true, 2, true)]
    [InlineData(false, 2, false)]
    [InlineData(false, 1, true)]
    public void Automatic_transfer_is_refused_unless_the_target_confirms_that_it_is_fit(bool isReplaying, long term, bool isHealthy)
    {
        var (replica, _) = StartReadyLeader();
        var asker = Tell(replica, new TransferLeadership("n2") { IsAutomatic = true });

        N2.Probe.FishForMessage(message => message is GetStatus, TimeSpan.FromSeconds(20));
        N2.Tell(new StatusReport(Status(replica) with { Node = "n2", IsReplaying = isReplaying, Term = term, IsHealthy = isHealthy }));

        Assert.Contains("n2 has not confirmed that it is healthy and has applied its log", Answer(asker).Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Leadership_transfer_times_out_if_the_target_does_not_take_over()
    {
        var (replica, _) = StartReadyLeader(
            Settings with { Raft = Settings.Raft with { LeadershipTransferTimeout = TimeSpan.FromMilliseconds(100) } });
        var answer = Answer(Tell(replica, new TransferLeadership("n2")));
        Assert.False(answer.Succeeded);
        Assert.NotEmpty(answer.Error);
        Assert.Equal("Leader", Status(replica).Role);
    }

    [Theory]
    [InlineData("nobody", "the new leader must be a voter that has caught up")]
    [InlineData("n1", "")]
    public void Transfer_to_an_unknown_member_or_to_the_leader_itself_keeps_the_leader(string to, string words)
    {
        var (replica, _) = StartReadyLeader();
        var answer = Answer(Tell(replica, new TransferLeadership(to)));
        Assert.Contains(words, answer.Error, StringComparison.Ordinal);
        Assert.Equal("Leader", Status(replica).Role);
    }

    [Fact]
    public void Leaving_node_waits_until_the_leadership_transfer_completes_or_times_out()
    {
        var (replica, _) = StartReadyLeader(
            Settings with { Raft = Settings.Raft with { LeadershipTransferTimeout = TimeSpan.FromMilliseconds(300) } });
        var node = Tell(replica, PrepareToLeave.Instance);

        N2.FishBody<TimeoutNow>(_ => true);

        node.ExpectMsg<ReadyToLeave>(TimeSpan.FromSeconds(20));
    }

    [Fact]
    public void Only_member_is_ready_to_leave_without_a_transfer() =>
        Tell(StartSingleMember(), PrepareToLeave.Instance).ExpectMsg<ReadyToLeave>(TimeSpan.FromSeconds(20));

    [Theory]
    [InlineData(MembershipStep.Add, "n4", "nowhere", "needs a name and the address of its node")]
    [InlineData(MembershipStep.AddLearner, "", "akka.tcp://s@127.0.0.1:1", "needs a name and the address of its node")]
    [InlineData(MembershipStep.Add, "n4", "akka.tcp://s@127.0.0.1:1", "No replica named n4 has answered at that address")]
    [InlineData(MembershipStep.Promote, "n4", "", "No member is called n4")]
    [InlineData(MembershipStep.Remove, "n4", "", "No member is called n4")]
    [InlineData(MembershipStep.Remove, "n1", "", "a group must have one to seven voters")]
    internal void Invalid_change_of_a_single_member_group_is_refused_with_a_reason(
        MembershipStep step, string name, string address, string words)
    {
        var replica = StartSingleMember(SingleMember with { RequestTimeout = TimeSpan.FromMilliseconds(300) });
        var answer = Answer(Tell(replica, new ChangeMembership(step, name, address)));
        Assert.False(answer.Succeeded || answer.IsUnknown);
        Assert.Contains(words, answer.Error, StringComparison.Ordinal);
        Assert.Equal("n1", Assert.Single(Status(replica).Members).Name);
    }

    [Fact]
    public void Lease_too_short_to_be_renewed_by_heartbeats_is_refused()
    {
        var replica = StartSingleMember();
        var answer = Answer(Tell(replica, new ChangeLease(new LeaseTerms(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(10)))));
        Assert.False(answer.Succeeded || answer.IsUnknown);
        Assert.Contains("raft.heartbeat-interval", answer.Error, StringComparison.Ordinal);
        Assert.Null(Status(replica).Lease);
    }

    [Fact]
    public void Group_bootstraps_with_the_configured_lease_and_can_disable_it()
    {
        var terms = new LeaseTerms(TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(100));
        var replica = StartSingleMember(SingleMember with { Lease = terms });
        Assert.Equal(terms, Status(replica).Lease);

        Assert.True(Answer(Tell(replica, new ChangeLease(null))).Succeeded);

        Assert.Null(Status(replica).Lease);
    }

    [Fact]
    public void Priority_change_is_validated_and_shown_in_the_status()
    {
        var replica = StartSingleMember(SingleMember with { Members = [new MemberAddress("n1", OwnAddress) { Priority = 1 }] });
        Assert.Equal(1, Assert.Single(Status(replica).Members).Priority);
        Assert.True(Answer(Tell(replica, new ChangeMembership(MembershipStep.ChangePriority, "n1", "") { Priority = 3 })).Succeeded);
        Assert.Equal(3, Assert.Single(Status(replica).Members).Priority);

        var refused = Answer(Tell(replica, new ChangeMembership(MembershipStep.ChangePriority, "n1", "") { Priority = 4 }));
        Assert.Equal((false, "The priority must be between 0 and 3, but was 4."), (refused.Succeeded, refused.Error));
    }

    [Theory]
    [InlineData(MemberKind.Witness, MembershipStep.Add, "has started as a witness")]
    [InlineData(MemberKind.Witness, MembershipStep.AddLearner, "has started as a witness")]
    [InlineData(MemberKind.Full, MembershipStep.AddWitness, "has started as a full member")]
    internal void Adding_a_node_as_the_wrong_member_kind_is_refused(MemberKind kind, MembershipStep step, string words)
    {
        var (replica, _) = StartReadyLeader();
        var asker = Tell(replica, new ChangeMembership(step, "n3", N3.NodeAddress));
        N3.Probe.FishForMessage(message => message is GetIdentity, TimeSpan.FromSeconds(20));

        N3.Tell(new BootstrapHello(Name, N3.Member with { Kind = kind }, MayBootstrap: false, Group: default));

        Assert.Contains(words, Answer(asker).Error, StringComparison.Ordinal);
        Assert.Equal(2, Status(replica).LastLogIndex);
    }

    [Fact]
    [Hazard(40)]
    public void Session_limits_are_set_at_bootstrap_and_can_be_changed_later()
    {
        var founded = new SessionOptions { WindowCommands = 8 };
        var replica = StartSingleMember(SingleMember with { Sessions = founded });
        Assert.Equal(founded, Status(replica).Sessions);
        Assert.Equal(8, Ask<GroupDescription>(replica, new DescribeGroup(Name)).WindowCommands);

        var other = founded with { WindowCommands = 2 };
        Assert.True(Answer(Tell(replica, new ChangeSessions(other))).Succeeded);

        Assert.Equal(other, Status(replica).Sessions);
        Assert.Equal(ReplyKind.OutsideWindow, ReplyToSession(replica, sequence: 1, then: 4));

        // The log and the snapshot take precedence over later node settings.
        Assert.True(Answer(Tell(replica, DemandSnapshot.Instance)).Succeeded);
        StopReplica(replica);
        replica = StartSingleMember(SingleMember with { Sessions = new SessionOptions() });
        Assert.Equal(other, Status(replica).Sessions);
        Assert.Equal(ReplyKind.OutsideWindow, ReplyToSession(replica, sequence: 3, then: 4));
    }

    [Fact]
    public void Invalid_session_limits_are_refused_with_the_setting_key()
    {
        var replica = StartSingleMember();
        var answer = Answer(Tell(replica, new ChangeSessions(new SessionOptions { WindowCommands = 0 })));
        Assert.Contains("sessions.window-commands = 0: it must be between 1 and 65536", answer.Error, StringComparison.Ordinal);
        answer = Answer(Tell(replica, new ChangeSessions(new SessionOptions { MaxNameBytes = 100 })));
        Assert.Contains("max-name-bytes can't fall below 256", answer.Error, StringComparison.Ordinal);
        Assert.Equal(new SessionOptions(), Status(replica).Sessions);
    }

    [Fact]
    [Hazard(60)]
    public void Group_without_session_limits_adopts_those_of_the_leader()
    {
        InitialSessions = null;
        var limits = new SessionOptions { WindowCommands = 99 };
        var (replica, _) = StartReadyLeader(Settings with { Sessions = limits });

        AwaitStatus(replica, status => status.Sessions == limits);
    }

    [Fact]
    public void Identity_request_to_a_new_member_is_retried_until_it_answers()
    {
        var (replica, _) = StartReadyLeader();
        Tell(replica, new ChangeMembership(MembershipStep.Add, "n3", N3.NodeAddress));
        N3.Probe.FishForMessage(message => message is GetIdentity, TimeSpan.FromSeconds(20));
        N3.Probe.FishForMessage(message => message is GetIdentity, TimeSpan.FromSeconds(20));

        N3.Tell(new BootstrapHello(Name, N3.Member, MayBootstrap: false, Group: default));

        AwaitStatus(replica, status => status.LastLogIndex == 3);
    }

    [Theory]
    [Hazard(34)]
    [InlineData("99999999-2222-3333-4444-555555555555", 0)]
    [InlineData("11111111-2222-3333-4444-555555555555", 1)]
    public void Adding_a_member_of_another_group_is_refused_with_both_group_ids(string id, int epoch)
    {
        var (replica, _) = StartReadyLeader();
        var asker = Tell(replica, new ChangeMembership(MembershipStep.AddLearner, "n3", N3.NodeAddress));
        N3.Probe.FishForMessage(message => message is GetIdentity, TimeSpan.FromSeconds(20));
        var theirs = new GroupId(new Guid(id), epoch);

        N3.Tell(new BootstrapHello(Name, N3.Member, MayBootstrap: false, theirs));

        var answer = Answer(asker);
        Assert.Equal((false, false, false), (answer.Succeeded, answer.IsUnknown, answer.IsRetryable));
        Assert.Contains(
            $"n3 belongs to another group of this name, {theirs}, but this group is {GroupId}.", answer.Error, StringComparison.Ordinal);
        Assert.Contains("wipe its disk, start it with bootstrap = join, and add it again", answer.Error, StringComparison.Ordinal);
        Assert.Equal((2, true), (Status(replica).LastLogIndex, Status(replica).IsHealthy));
    }

    [Fact]
    public void Leader_of_its_own_group_reports_its_group_id_when_asked_for_its_identity()
    {
        var replica = StartSingleMember();
        var hello = Ask<BootstrapHello>(replica, new GetIdentity(Name));
        Assert.NotEqual(Guid.Empty, hello.Group.Id);
        Assert.False(hello.MayBootstrap);
    }

    [Fact]
    public void Concurrent_addition_of_the_same_member_is_refused()
    {
        var replica = StartSingleMember();
        Tell(replica, new ChangeMembership(MembershipStep.Add, "n4", "akka.tcp://s@127.0.0.1:1"));
        var second = Answer(Tell(replica, new ChangeMembership(MembershipStep.Add, "n4", "akka.tcp://s@127.0.0.1:1")));
        Assert.Contains("being added already", second.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(23)]
    public void Change_in_progress_when_leadership_is_lost_has_an_unknown_outcome()
    {
        var (replica, _) = StartReadyLeader();
        var asker = Tell(replica, new ChangeMembership(MembershipStep.Remove, "n3", "") { Force = true });
        AwaitStatus(replica, status => status.LastLogIndex == 3);

        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));

        var answer = Answer(asker);
        Assert.True(answer.IsUnknown);
        Assert.Contains("Check the members and the leader in the group's status", answer.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(23)]
    public void Addition_not_yet_proposed_when_leadership_is_lost_is_refused_as_retryable()
    {
        var (replica, _) = StartReadyLeader();
        var asker = Tell(replica, new ChangeMembership(MembershipStep.Add, "n3", N3.NodeAddress));
        N3.Probe.FishForMessage(message => message is GetIdentity, TimeSpan.FromSeconds(20));

        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));

        var answer = Answer(asker);
        Assert.Equal((false, false, true), (answer.Succeeded, answer.IsUnknown, answer.IsRetryable));
        Assert.Equal(
            ("Leadership was lost before the change began, so the change was not made.", N2.NodeAddress), (answer.Error, answer.Leader));

        // A late reply changes nothing, and the requester is not answered twice.
        N3.Tell(new BootstrapHello(Name, N3.Member, MayBootstrap: false, Group: default));
        Assert.Equal(2, Status(replica).LastLogIndex);
        Assert.True(Answer(Tell(replica, new ChangeMembership(MembershipStep.Add, "n3", N3.NodeAddress))).IsRetryable);
        Assert.False(asker.HasMessages);
    }

    [Fact]
    [Hazard(27)]
    public void Change_during_another_change_is_refused()
    {
        var (replica, _) = StartReadyLeader();
        Tell(replica, new ChangeMembership(MembershipStep.Remove, "n3", "") { Force = true });
        AwaitStatus(replica, status => status.LastLogIndex == 3);

        var second = Answer(Tell(replica, new ChangeMembership(MembershipStep.Remove, "n2", "")));

        Assert.Contains("another change is under way", second.Error, StringComparison.Ordinal);
    }

    /// <summary>Runs two commands in a named session and returns the reply kind of the second.</summary>
    private ReplyKind ReplyToSession(IActorRef replica, long sequence, long then)
    {
        Run(sequence);
        return Run(then);

        ReplyKind Run(long number)
        {
            var command = new SessionCommand(0, "s"u8.ToArray(), number, 0, Command(new Pay(1)).Payload);
            return Assert.Single(
                Ask<ReplyBatch>(replica, new CommandBatch([new Request(number, EntryKind.SessionCommand, command.Encode())])).Replies).Kind;
        }
    }

    private TestProbe Tell(IActorRef replica, object request)
    {
        var asker = CreateTestProbe();
        replica.Tell(request, asker.Ref);
        return asker;
    }

    private static AdministrationDone Answer(TestProbe asker) => asker.ExpectMsg<AdministrationDone>(TimeSpan.FromSeconds(20));
}
