using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests when and where a request is retried, and its outcome on timeout.</summary>
[Trait("Category", "Slow")]
public sealed class RetryTests : ProxyTest
{
    private readonly FakeReplica _n1;
    private readonly FakeReplica _n2;
    private readonly FakeReplica _n3;

    public RetryTests() => (_n1, _n2, _n3) = (Replica("n1"), Replica("n2"), Replica("n3"));

    [Fact]
    [Hazard(22)]
    public void Refusal_with_a_leader_hint_is_retried_on_that_leader_immediately()
    {
        Proxy(Group, _n1, _n2, _n3).Tell(new Add(3), TestActor);
        var first = _n1.Commands();
        _n1.Refuse(first, RefusalReason.NotLeader, _n3.Address);

        var again = _n3.Commands();
        Assert.Equal(first.Single().Payload.ToArray(), again.Single().Payload.ToArray());
        Assert.NotEqual(first[0].Id, again[0].Id);
        _n3.Complete(again);
        ExpectMsg(new Total(6));

        // The last known leader is tried first from now on.
        var proxy = LastSender;
        proxy.Tell(new Add(4), TestActor);
        _n3.Complete(_n3.Commands());
        ExpectMsg(new Total(8));
    }

    [Fact]
    [Hazard(53)]
    public void Lost_connection_retries_inflight_commands_on_another_replica_immediately()
    {
        var patient = Group with { RetryInterval = TimeSpan.FromSeconds(10), RequestTimeout = TimeSpan.FromSeconds(30) };
        Proxy(patient, _n1, _n2).Tell(new Add(3), TestActor);
        var first = _n1.Commands();

        Sys.EventStream.Publish(new DisassociatedEvent(Address.Parse("akka.tcp://test@here:1"), Address.Parse(_n1.Address), false));
        var again = _n2.Commands();
        Assert.Equal(first.Single().Payload.ToArray(), again.Single().Payload.ToArray());
        _n2.Complete(again);

        ExpectMsg(new Total(6));
    }

    [Fact]
    public void Hint_to_a_leader_outside_the_member_list_is_followed()
    {
        var n9 = Replica("n9");
        Proxy(Group, _n1).Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader, n9.Address);

        n9.Complete(n9.Commands());
        ExpectMsg(new Total(6));
    }

    [Fact]
    [Hazard(22)]
    public void Refusal_without_a_hint_tries_the_next_replica_after_a_backoff()
    {
        Proxy(ShortBackoff, _n1, _n2, _n3).Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader);
        _n2.Refuse(_n2.Commands(), RefusalReason.NotLeader);
        _n3.Refuse(_n3.Commands(), RefusalReason.NotLeader);
        _n1.Complete(_n1.Commands());

        ExpectMsg(new Total(6));
    }

    [Theory]
    [InlineData(RefusalReason.StorageStalled)]
    [InlineData(RefusalReason.Halted)]
    internal void Stalled_or_halted_replica_is_skipped(RefusalReason reason)
    {
        Proxy(ShortBackoff, _n1, _n2).Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), reason);
        _n2.Complete(_n2.Commands());

        ExpectMsg(new Total(6));
    }

    [Theory]
    [InlineData(RefusalReason.Transferring)]
    [InlineData(RefusalReason.TermNotCommitted)]
    [InlineData(RefusalReason.Overloaded)]
    internal void Temporary_refusal_is_retried_on_the_same_leader(RefusalReason reason)
    {
        Proxy(ShortBackoff, _n1, _n2).Tell(new Add(3), TestActor);
        _n1.Refuse(_n1.Commands(), reason);
        _n1.Complete(_n1.Commands());

        ExpectMsg(new Total(6));
    }

    [Fact]
    [Hazard(23)]
    public void Unanswered_command_is_retried_elsewhere_with_the_same_session_and_sequence_number()
    {
        Clock.Pause();
        Proxy(ShortTimeouts, _n1, _n2).Tell(new Add(3), TestActor);
        var lost = FakeReplica.Read(_n1.Commands().Single());
        AdvanceClock(ShortTimeouts.RetryInterval);
        var again = _n2.Commands();

        var command = FakeReplica.Read(again.Single());
        Assert.Equal((lost.SessionId, lost.Sequence), (command.SessionId, command.Sequence));
        _n2.Complete(again);
        ResumeClock();
        ExpectMsg(new Total(6));
        ExpectNoMsg(Soon);
    }

    [Fact]
    public void Late_reply_to_an_earlier_attempt_completes_the_command()
    {
        Clock.Pause();
        Proxy(ShortTimeouts, _n1, _n2).Tell(new Add(3), TestActor);
        var late = _n1.Commands();
        AdvanceClock(ShortTimeouts.RetryInterval);
        var again = _n2.Commands();
        _n1.Complete(late);
        ExpectMsg(new Total(6));

        _n2.Complete(again);
        ResumeClock();
        ExpectNoMsg(Soon);
    }

    [Fact]
    [Hazard(21)]
    public void Command_with_an_unknown_reply_is_retried()
    {
        Proxy(ShortBackoff, _n1, _n2).Tell(new Add(3), TestActor);
        var lost = _n1.Commands();
        _n1.Reply(lost, ReplyKind.Unknown);

        var again = _n1.Commands();
        Assert.Equal(lost.Single().Payload.ToArray(), again.Single().Payload.ToArray());
        _n1.Complete(again);
        ExpectMsg(new Total(6));
    }

    [Fact]
    [Hazard(42)]
    public void Command_unanswered_until_the_timeout_has_an_unknown_outcome()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1)).Execute<Total>(new Add(3));
        _n1.Commands();
        ResumeClock();

        Assert.Equal((SmrOutcome.Unknown, UnknownReason.TimedOut), (Within(result).Outcome, Within(result).Unknown));
    }

    [Fact]
    [Hazard(23)]
    [Hazard(42)]
    public void Refusals_after_an_unanswered_attempt_leave_the_outcome_unknown()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1, _n2)).Execute<Total>(new Add(3));
        _n1.Commands();
        AdvanceClock(ShortTimeouts.RetryInterval);
        _n2.Refuse(_n2.Commands(), RefusalReason.NotLeader);
        RefuseRetriesAndTimeOut(RefusalReason.NotLeader, _n1, _n2);

        Assert.Equal(SmrOutcome.Unknown, Within(result).Outcome);
    }

    [Fact]
    [Hazard(23)]
    public void Command_is_rejected_once_late_refusals_account_for_every_attempt()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1, _n2)).Execute<Total>(new Add(3));
        var late = _n1.Commands();
        AdvanceClock(ShortTimeouts.RetryInterval);
        var second = _n2.Commands();
        _n1.Refuse(late, RefusalReason.NotLeader);
        _n2.Refuse(second, RefusalReason.NotLeader);
        RefuseRetriesAndTimeOut(RefusalReason.NotLeader, _n1, _n2);

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NoLeader), (Within(result).Outcome, Within(result).Rejection));
    }

    [Theory]
    [Hazard(23)]
    [InlineData(ReplyKind.Invalid)]
    [InlineData(ReplyKind.OutsideWindow)]
    [InlineData(ReplyKind.SessionTableFull)]
    internal void Rejection_of_a_retry_leaves_the_outcome_of_an_unanswered_attempt_unknown(ReplyKind kind)
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1, _n2)).Execute<Total>(new Add(3), "s", 1);
        _n1.Commands();
        AdvanceClock(ShortTimeouts.RetryInterval);
        _n2.Reply(_n2.Commands(), kind, "no");
        ResumeClock();

        Assert.Equal((SmrOutcome.Unknown, UnknownReason.TimedOut), (Within(result).Outcome, Within(result).Unknown));
    }

    [Theory]
    [InlineData(RefusalReason.NotLeader, SmrRejection.NoLeader)]
    [InlineData(RefusalReason.Overloaded, SmrRejection.Overloaded)]
    [InlineData(RefusalReason.StorageStalled, SmrRejection.Unavailable)]
    internal void Command_refused_until_the_timeout_is_rejected(RefusalReason reason, SmrRejection rejection)
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1, _n2)).Execute<Total>(new Add(3));
        _n1.Refuse(_n1.Commands(), reason);
        RefuseRetriesAndTimeOut(reason, reason == RefusalReason.Overloaded ? _n1 : _n2, _n1);

        Assert.Equal((SmrOutcome.Rejected, rejection), (Within(result).Outcome, Within(result).Rejection));
        Assert.Equal(rejection == SmrRejection.Overloaded, Within(result).RetryAfter > TimeSpan.Zero);
    }

    [Fact]
    [Hazard(22)]
    public void Command_is_rejected_if_no_replica_responds()
    {
        _n1.DescribesGroup = false;
        var result = Client(Proxy(ShortTimeouts, _n1)).Execute<Total>(new Add(3));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NoLeader), (Within(result).Outcome, Within(result).Rejection));
        Assert.Equal(SmrOutcome.Rejected, Within(Client(Proxy(ShortTimeouts)).Execute<Total>(new Add(3))).Outcome);
    }

    [Fact]
    public void RetryAfter_of_a_refusal_is_respected()
    {
        var proxy = Proxy(Group, _n1);
        proxy.Tell(new Add(3), TestActor);
        var first = _n1.Commands();
        var before = Sys.Scheduler.MonotonicClock;
        _n1.Refuse(first, RefusalReason.Overloaded, retryAfter: TimeSpan.FromMilliseconds(300));
        _n1.Complete(_n1.Commands());

        Assert.True(Sys.Scheduler.MonotonicClock - before >= TimeSpan.FromMilliseconds(200));
        ExpectMsg(new Total(6));
    }

    [Fact]
    public void Circular_leader_hints_are_retried_with_backoff()
    {
        Clock.Pause();
        var result = Client(Proxy(ShortTimeouts, _n1, _n2)).Execute<Total>(new Add(3));
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader, _n2.Address);
        _n2.Refuse(_n2.Commands(), RefusalReason.NotLeader, _n1.Address);
        _n1.Refuse(_n1.Commands(), RefusalReason.NotLeader, _n2.Address);
        AdvanceClock(ShortTimeouts.RetryInterval);
        _n2.Refuse(_n2.Commands(), RefusalReason.NotLeader, _n1.Address);
        ResumeClock();
        var asked = 4;
        while (!result.IsCompleted)
        {
            foreach (var (replica, other) in new[] { (_n1, _n2), (_n2, _n1) })
            {
                if (replica.Next(TimeSpan.FromMilliseconds(20)) is not CommandBatch batch)
                    continue;
                asked++;
                replica.Refuse(batch.Requests, RefusalReason.NotLeader, other.Address);
            }
        }

        // Three immediate attempts, then backoff delays that double from a few milliseconds to 100 ms. Without backoff there would be
        // thousands.
        Assert.InRange(asked, 4, 60);
    }

    [Fact]
    public void Proxy_leaves_a_silent_replica_although_its_backoff_has_reached_the_request_timeout()
    {
        Clock.Pause();
        var client = Client(Proxy(Group with { RequestTimeout = 2 * Group.RetryInterval }, _n1, _n2));
        var lost = client.Execute<Total>(new Add(1));
        _n1.Commands();
        AdvanceClock(Group.RetryInterval);
        _n2.Commands();
        AdvanceClock(Group.RetryInterval);
        Assert.Equal(SmrOutcome.Unknown, Within(lost).Outcome);

        var next = client.Execute<Total>(new Add(2));
        _n2.Commands();
        AdvanceClock(1.9 * Group.RetryInterval);

        _n1.Complete(_n1.Commands());
        Assert.True(Within(next).IsDone);
    }

    // A quarter of the retry interval covers each of the first backoff delays. The request then times out with no attempt in flight.
    private void RefuseRetriesAndTimeOut(RefusalReason reason, params FakeReplica[] replicas)
    {
        foreach (var replica in replicas)
        {
            AdvanceClock(ShortTimeouts.RetryInterval / 4);
            replica.Refuse(replica.Commands(), reason);
        }

        AdvanceClock(ShortTimeouts.RequestTimeout);
    }
}
