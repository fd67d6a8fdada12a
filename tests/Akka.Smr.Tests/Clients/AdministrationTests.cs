using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests the client's administrative calls.</summary>
[Trait("Category", "Slow")]
public sealed class AdministrationTests : ProxyTest
{
    private static readonly GroupStatus SomeStatus = new() { Group = "g", Node = "n1", Role = "Leader", Members = [] };

    private static readonly LeaseTerms Terms = new(TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(100));

    private readonly FakeReplica _local;
    private readonly FakeReplica _n1;

    public AdministrationTests() => (_local, _n1) = (Replica("local"), Replica("n1"));

    [Fact]
    public void Status_digest_and_log_requests_go_to_the_local_replica()
    {
        var client = Client(ProxyWithLocalReplica(_local, Group, _n1));
        var status = client.Status();
        Answer<GetStatus>(_local, new StatusReport(SomeStatus));
        var digest = client.Digest();
        Answer<GetDigest>(_local, new DigestAnswer(new StateDigest(7, "ab", null, "cd")));
        var log = client.Log(3, 9);
        Assert.Equal(
            new GetLog(new LogIndex(3), new LogIndex(9)), Answer<GetLog>(_local, new LogDescription([new LogLine(3, 1, "noop", 5)])));

        Assert.Equal(SomeStatus.Node, Within(status).Node);
        Assert.Equal(7, Within(digest).AppliedIndex);
        Assert.Equal([new LogLine(3, 1, "noop", 5)], Within(log));
    }

    [Fact]
    public void Status_request_without_a_local_replica_moves_on_to_a_replica_that_responds()
    {
        var status = Client(Proxy(ShortTimeouts with { RequestTimeout = Group.RequestTimeout }, _local, _n1)).Status();
        Assert.IsType<GetStatus>(_local.Next(FakeReplica.WaitTimeout));
        Answer<GetStatus>(_n1, new StatusReport(SomeStatus));

        Assert.Equal(SomeStatus.Node, Within(status).Node);
    }

    [Fact]
    public void Request_for_a_specific_member_goes_only_to_its_address()
    {
        var client = Client(ProxyWithLocalReplica(_local, Group, _n1));
        var member = new GroupMember("n1", _n1.Address, "voter");
        var status = client.StatusOf(member);
        Answer<GetStatus>(_n1, new StatusReport(SomeStatus));
        var snapshot = client.TakeSnapshotOn(member);
        Answer<DemandSnapshot>(_n1, new AdministrationDone(false, false, "The disk is full.", null));

        Assert.Equal(SomeStatus.Node, Within(status).Node);
        Assert.Equal("The disk is full.", Within(snapshot).Detail);
    }

    [Fact]
    public void Status_request_moves_on_to_a_local_replica_that_starts_during_the_call()
    {
        var proxy = Proxy(ShortTimeouts with { RequestTimeout = Group.RequestTimeout }, _n1);
        var status = Client(proxy).Status();
        Assert.IsType<GetStatus>(_n1.Next(FakeReplica.WaitTimeout));

        proxy.Tell(new ReplicaMoved(_local.Ref, []), ActorRefs.NoSender);

        Answer<GetStatus>(_local, new StatusReport(SomeStatus));
        Assert.Equal(SomeStatus.Node, Within(status).Node);
    }

    [Fact]
    public async Task Unanswered_status_request_throws()
    {
        var status = Client(ProxyWithLocalReplica(_local, ShortTimeouts)).Status();

        var rejected = await Assert.ThrowsAsync<SmrRejectedException>(() => status);
        Assert.Equal(SmrRejection.Unavailable, rejected.Reason);
        await Assert.ThrowsAsync<SmrRejectedException>(() => Client(Proxy(ShortTimeouts)).Status());
    }

    [Fact]
    public void Result_has_the_code_of_a_refusal_or_a_timeout()
    {
        var refused = Client(ProxyWithLocalReplica(_local, Group)).RemoveMember("n2");
        Answer<ChangeMembership>(_local, new AdministrationDone(false, false, "No.", null) { Code = ReasonCode.NoLiveMajority });
        var unanswered = Client(ProxyWithLocalReplica(_local, ShortTimeouts)).AskForBackup(new ReadBackup(default), null, default);

        Assert.Equal((ReasonCode.NoLiveMajority, ReasonCode.NoAnswer), (Within(refused).Code, Within(unanswered).Code));
    }

    [Fact]
    public void Admin_commands_follow_the_leader_hint()
    {
        var client = Client(ProxyWithLocalReplica(_local, Group, _n1));
        var calls = new (Func<Task<SmrResult<bool>>> Call, object Expected)[]
        {
            (() => client.TransferLeadership("n2"), new TransferLeadership("n2")),
            (() => client.TakeSnapshot(), DemandSnapshot.Instance),
            (() => client.AddMember("n4", "akka.tcp://s@h:4"), new ChangeMembership(MembershipStep.Add, "n4", "akka.tcp://s@h:4")),
            (() => client.AddLearner("n4", "akka.tcp://s@h:4"), new ChangeMembership(MembershipStep.AddLearner, "n4", "akka.tcp://s@h:4")),
            (() => client.PromoteMember("n4"), new ChangeMembership(MembershipStep.Promote, "n4", "")),
            (() => client.RemoveMember("n4"), new ChangeMembership(MembershipStep.Remove, "n4", "")),
            (() => client.ChangeLease(Terms), new ChangeLease(Terms)),
            (() => client.ChangeLease(null), new ChangeLease(null)),
        };
        foreach (var (call, expected) in calls)
        {
            var result = call();
            Assert.Equal(expected, Answer<ISmrMessage>(_local, new AdministrationDone(false, false, "I do not lead.", _n1.Address)));
            Assert.Equal(expected, Answer<ISmrMessage>(_n1, new AdministrationDone(true, false, "", _n1.Address)));
            Assert.True(Within(result) is { IsDone: true, Value: true });
        }
    }

    [Fact]
    public void Circular_leader_hints_are_followed_a_limited_number_of_times()
    {
        var result = Client(ProxyWithLocalReplica(_local, Group, _n1)).TransferLeadership("n2");
        var asked = 0;
        while (!result.IsCompleted && asked < 100)
        {
            foreach (var (replica, other) in new[] { (_local, _n1), (_n1, _local) })
            {
                if (replica.Next(TimeSpan.FromMilliseconds(20)) is not TransferLeadership)
                    continue;
                asked++;
                replica.Tell(new AdministrationDone(false, false, "I do not lead.", other.Address));
            }
        }

        Assert.InRange(asked, 2, 10);
        Assert.Equal((SmrOutcome.Rejected, "I do not lead."), (Within(result).Outcome, Within(result).Detail));
    }

    [Fact]
    public void Refused_or_interrupted_change_is_reported_as_rejected_or_unknown()
    {
        var client = Client(ProxyWithLocalReplica(_local, Group));
        var refused = client.RemoveMember("n9");
        Answer<ChangeMembership>(_local, new AdministrationDone(false, false, "n9 is no member.", null));
        Assert.Equal(
            (SmrOutcome.Rejected, SmrRejection.InvalidChange, "n9 is no member."),
            (Within(refused).Outcome, Within(refused).Rejection, Within(refused).Detail));

        var impossible = client.ChangeLease(Terms);
        Answer<ChangeLease>(_local, new AdministrationDone(false, false, "Too short.", null));
        Assert.Equal(
            (SmrOutcome.Rejected, SmrRejection.InvalidChange, "Too short."),
            (Within(impossible).Outcome, Within(impossible).Rejection, Within(impossible).Detail));

        var unknown = client.RemoveMember("n2");
        Answer<ChangeMembership>(_local, new AdministrationDone(false, true, "Leadership was lost.", null));
        Assert.Equal(
            (SmrOutcome.Unknown, UnknownReason.LeadershipLost, "Leadership was lost."),
            (Within(unknown).Outcome, Within(unknown).Unknown, Within(unknown).Detail));
    }

    [Fact]
    public void Change_refused_for_lack_of_a_leader_is_retried_until_there_is_one()
    {
        var result = Client(ProxyWithLocalReplica(_local, Group with { RetryInterval = TimeSpan.FromMilliseconds(20) }, _n1))
            .AddMember("n4", "akka.tcp://s@h:4");
        for (var i = 0; i < 8; i++)
            Answer<ChangeMembership>(_local, new AdministrationDone(false, false, "I do not lead.", null) { IsRetryable = true });
        Answer<ChangeMembership>(_local, new AdministrationDone(false, false, "I lead no more.", _n1.Address) { IsRetryable = true });
        Answer<ChangeMembership>(_n1, new AdministrationDone(true, false, "", null));

        Assert.True(Within(result).IsDone);
    }

    [Fact]
    public void Leader_unknown_to_the_local_replica_is_found_through_its_own_description()
    {
        var (follower, gone) = (Replica("n2"), Replica("n3"));
        (_n1.DescribesGroup, follower.DescribesGroup, gone.DescribesGroup) = (false, false, false);
        var result = Client(ProxyWithLocalReplica(_local, Group, follower, gone, _n1)).AddMember("n4", "akka.tcp://s@h:4");
        Assert.IsType<ChangeMembership>(_local.Next(FakeReplica.WaitTimeout));

        (follower.Leader, _n1.Leader) = (gone.Address, _n1.Address);
        _local.Tell(new AdministrationDone(false, false, "Nobody leads.", null) { IsRetryable = true });
        foreach (var replica in new[] { follower, _n1, _n1 })
            replica.Describe(_local.LastSender);
        Answer<ChangeMembership>(_n1, new AdministrationDone(true, false, "", null));

        Assert.True(Within(result).IsDone);
        Assert.All([follower, gone, _n1], other => Assert.Null(other.Next(TimeSpan.Zero)));
    }

    [Fact]
    public void Change_that_times_out_without_a_leader_is_rejected()
    {
        var result =
            Client(
                ProxyWithLocalReplica(
                    _local, Group with { RequestTimeout = TimeSpan.FromMilliseconds(300), RetryInterval = TimeSpan.FromMilliseconds(20) }))
                        .RemoveMember("n2");
        while (!result.IsCompleted)
        {
            if (_local.Next(TimeSpan.FromMilliseconds(20)) is not null)
                _local.Tell(new AdministrationDone(false, false, "I do not lead.", null) { IsRetryable = true });
        }

        Assert.Equal(
            (SmrOutcome.Rejected, SmrRejection.NoLeader, "I do not lead."),
            (Within(result).Outcome, Within(result).Rejection, Within(result).Detail));
    }

    [Fact]
    public async Task Digest_request_fails_at_once_if_all_replicas_refuse_and_succeeds_if_one_answers()
    {
        var client = Client(Proxy(Group, _local, _n1));
        var refused = client.Digest();
        Answer<GetDigest>(_local, new AdministrationDone(false, false, "The replica is Resting.", null));
        Answer<GetDigest>(_n1, new AdministrationDone(false, false, "The replica is Stopped.", null));
        Assert.Contains(
            "The replica is Stopped.", (await Assert.ThrowsAsync<SmrRejectedException>(() => refused)).Message, StringComparison.Ordinal);

        var answered = client.Digest();
        Answer<GetDigest>(_local, new AdministrationDone(false, false, "The replica is Resting.", null));
        Answer<GetDigest>(_n1, new DigestAnswer(new StateDigest(7, "ab", null, "cd")));
        Assert.Equal(7, Within(answered).AppliedIndex);
    }

    [Fact]
    public void A_change_is_sent_once_and_unknown_when_the_proxy_stops()
    {
        var proxy = ProxyWithLocalReplica(_local, ShortTimeouts with { RetryInterval = TimeSpan.FromMilliseconds(20) });
        var result = Client(proxy).RemoveMember("n2");
        Assert.IsType<ChangeMembership>(_local.Next(FakeReplica.WaitTimeout));
        Assert.Null(_local.Next(Soon));
        Sys.Stop(proxy);

        Assert.Equal(SmrOutcome.Unknown, Within(result).Outcome);
    }

    private static T Answer<T>(FakeReplica replica, object answer)
    {
        var question = Assert.IsAssignableFrom<T>(replica.Next(FakeReplica.WaitTimeout));
        replica.Tell(answer);
        return question;
    }
}
