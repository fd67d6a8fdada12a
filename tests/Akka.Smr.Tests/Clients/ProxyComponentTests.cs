using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Values.Names;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Unit tests of the proxy's components.</summary>
public sealed class ProxyComponentTests
{
    [Fact]
    public void First_session_wraps_a_command_without_copying_and_a_second_leaves_the_sent_bytes_unchanged()
    {
        var request = new PendingRequest(1, TimeSpan.Zero, new Add(1), MessageKind.Command, caller: null);
        byte[] body = [7, 8, 9];
        byte[] bytes = [.. new byte[request.SessionHeaderBytes], .. body];
        request.SetBody(bytes);

        request.Wrap(sessionId: 4, sequence: 3, lowWater: 2);
        Assert.True(request.Payload.Span == bytes);
        request.DetachFromSession();
        request.Wrap(sessionId: 5, sequence: 1, lowWater: 0);

        Assert.Equal(new SessionCommand(4, default, 3, 2, body).Encode(), bytes);
        Assert.Equal(new SessionCommand(5, default, 1, 0, body).Encode(), request.Payload.ToArray());
    }

    [Fact]
    public void First_matching_declared_type_determines_the_message_kind()
    {
        var classifier = new TypeClassifier([Declared<Get>(true), Declared<IChange>(false), Declared<Add>(true), Declared<object>(true)]);

        Assert.Equal(MessageKind.Query, classifier.Classify(typeof(Get)));
        Assert.Equal(MessageKind.Command, classifier.Classify(typeof(Add)));
        Assert.Equal(MessageKind.Command, classifier.Classify(typeof(Blob)));
        Assert.Equal(MessageKind.Query, classifier.Classify(typeof(Stranger)));
        Assert.Equal(MessageKind.None, new TypeClassifier([Declared<Get>(true)]).Classify(typeof(Add)));
    }

    [Fact]
    public void A_type_is_named_by_its_full_name_and_the_simple_name_of_its_assembly() =>
        Assert.Equal("Akka.Smr.Tests.Clients.Add, Akka.Smr.Tests", HandledType.NameOf(typeof(Add)));

    [Fact]
    [Hazard(40)]
    public void Low_water_mark_advances_only_over_settled_sequence_numbers()
    {
        var session = new ProxySession(window: 4);
        Assert.False(session.HasRoom);
        session.Open(7);
        for (var i = 1; i <= 4; i++)
            Assert.Equal(i, session.Next());
        Assert.False(session.HasRoom);
        Assert.Throws<InvalidOperationException>(() => session.Next());

        session.Settle(7, 3);
        session.Settle(7, 2);
        session.Settle(7, 99);
        session.Settle(6, 1);
        Assert.Equal(0, session.LowWater);
        session.Settle(7, 1);
        Assert.Equal(3, session.LowWater);

        // Wrap around several times: ring slots are reused, and none stays marked as settled.
        for (var i = 5; i <= 100; i++)
        {
            Assert.True(session.HasRoom);
            Assert.Equal(i, session.Next());
            session.Settle(7, i - 1);
            Assert.Equal(i - 1, session.LowWater);
            session.Settle(7, i - 1);
        }
    }

    [Fact]
    public void Replaced_session_restarts_its_sequence_numbers()
    {
        var session = new ProxySession(window: 4);
        session.Open(7);
        session.Next();
        session.Next();
        session.Settle(7, 2);
        session.Abandon();
        Assert.False(session.HasRoom);
        session.Settle(7, 1);
        session.Open(8);

        Assert.Equal(1, session.Next());
        Assert.Equal(0, session.LowWater);
        session.Settle(8, 1);
        Assert.Equal(1, session.LowWater);
    }

    [Fact]
    public void Backoff_doubles_up_to_its_maximum_and_jitter_subtracts_up_to_half()
    {
        var longest = new Backoff(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(50), _ => 0);
        Assert.Equal([10, 20, 40, 50, 50], Enumerable.Range(0, 5).Select(_ => longest.Next().TotalMilliseconds));
        Assert.Equal(30, longest.Next(TimeSpan.FromMilliseconds(30)).TotalMilliseconds);
        Assert.Equal(50, longest.Next(TimeSpan.FromMilliseconds(90)).TotalMilliseconds);
        longest.Reset();
        Assert.Equal(10, longest.Next().TotalMilliseconds);

        var shortest = new Backoff(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(50), bound => bound - 1);
        Assert.Equal([5, 10, 20, 25], Enumerable.Range(0, 4).Select(_ => shortest.Next().TotalMilliseconds));
    }

    [Fact]
    public void Unlisted_leader_that_timed_out_is_retried_after_all_other_candidates()
    {
        var finder = new LeaderFinder(["a", "b", "c"]);
        finder.OnNotLeader("a", hint: "leader");
        finder.OnTimeout("leader");

        var asked = new List<string>();
        for (; asked.Count < 10 && finder.Target != "leader"; finder.OnNotLeader(finder.Target!, hint: "leader"))
            asked.Add(finder.Target!);

        Assert.Equal(["a", "b", "c", "a"], asked);
    }

    [Fact]
    public void Candidates_are_tried_in_turn()
    {
        var finder = new LeaderFinder(["b", "a", "b"], own: "a");
        Assert.Equal(["a", "b"], finder.Candidates);
        finder.UpdateMembers(["b", "c"], leader: null);
        Assert.Equal(["a", "b", "c"], finder.Candidates);

        var asked = new List<string?>();
        for (var i = 0; i < 4; i++)
        {
            asked.Add(finder.Target);
            Assert.False(finder.OnNotLeader(finder.Target!, hint: null));
        }

        Assert.Equal(["a", "b", "c", "a"], asked);
    }

    [Fact]
    [Hazard(64)]
    public void Current_member_addresses_are_tried_before_the_configured_ones()
    {
        var finder = new LeaderFinder(["old a", "old b", "c"]);

        finder.UpdateMembers(["new a", "new b", "c"], leader: null);

        Assert.Equal(["new a", "new b", "c", "old a", "old b"], finder.Candidates);
    }

    [Fact]
    public void Leader_hints_are_followed_immediately_unless_they_are_circular()
    {
        var finder = new LeaderFinder(["a", "b"]);
        Assert.True(finder.OnNotLeader("a", "b"));
        Assert.True(finder.OnNotLeader("b", "a"));
        Assert.False(finder.OnNotLeader("a", "b"));
        Assert.False(finder.OnNotLeader("b", "a"));
        Assert.Equal("a", finder.Target);
        Assert.False(finder.OnNotLeader("a", "a"));
        Assert.Equal("b", finder.Target);

        Assert.True(finder.Confirm("b"));
        Assert.True(finder.OnNotLeader("b", "a"));
        Assert.True(finder.Confirm("a"));
        Assert.False(finder.Confirm("a"));
    }

    [Fact]
    public void Hints_to_an_unresponsive_replica_are_ignored_until_its_next_turn()
    {
        var finder = new LeaderFinder(["a", "b", "c"]);
        finder.Confirm("a");
        finder.OnTimeout("a");
        Assert.Equal("b", finder.Target);
        Assert.False(finder.OnNotLeader("b", hint: "a"));
        Assert.Equal("c", finder.Target);
        finder.OnLeaderHint("a");
        Assert.Equal("c", finder.Target);
        finder.OnNotLeader("c", hint: "a");
        Assert.Equal("a", finder.Target);
        finder.OnNotLeader("a", hint: null);
        Assert.True(finder.OnNotLeader("b", hint: "a"));
        Assert.Equal("a", finder.Target);
    }

    [Fact]
    public void Leader_notification_overrides_earlier_hints_and_timeouts()
    {
        var finder = new LeaderFinder(["a", "b", "c"]);
        finder.Confirm("a");
        finder.OnLeaderElected("a");
        Assert.True(finder.IsConfirmed);
        finder.OnLeaderElected("b");
        Assert.Equal(("b", false), (finder.Target, finder.IsConfirmed));

        finder.OnTimeout("b");
        finder.OnLeaderElected("b");
        Assert.True(finder.OnNotLeader("b", hint: "c"));
        Assert.True(finder.OnNotLeader("c", hint: "b"));
        Assert.Equal("b", finder.Target);
    }

    [Fact]
    public void Late_replies_from_other_replicas_do_not_change_a_confirmed_leader()
    {
        var finder = new LeaderFinder(["a", "b"]);
        finder.OnNotLeader("a", hint: null);
        finder.Confirm("b");
        Assert.True(finder.OnNotLeader("a", hint: "a"));
        finder.OnTimeout("a");
        finder.OnLeaderHint("a");
        finder.UpdateMembers(["c"], "a");
        Assert.False(finder.Confirm("a"));

        Assert.Equal(("b", true), (finder.Target, finder.IsConfirmed));
    }

    [Fact]
    public void Empty_candidate_list_is_not_an_error()
    {
        var finder = new LeaderFinder([]);
        Assert.Null(finder.Target);
        finder.OnTimeout("a");
        finder.UpdateMembers(["z"], leader: null);
        Assert.Equal("z", finder.Target);
    }

    [Fact]
    [Hazard(42)]
    public void Unrecognized_reply_kind_leaves_a_command_in_doubt()
    {
        var request = new PendingRequest(1, TimeSpan.Zero, new Add(1), MessageKind.Command, caller: null) { Kind = RequestKind.OwnSession };
        var reply = new Reply(1, (ReplyKind)77, default, RefusalReason.None, default);
        Assert.False(request.InDoubt);

        var step = RetryDecision.Decide(request, reply, new ReplyBatch([reply], null, null, TimeSpan.Zero), (_, _) => null, out _);
        Assert.Equal(NextStep.Retry, step);
        Assert.Equal(SmrOutcome.Unknown, RetryDecision.TimedOut(request, hasLeader: true, leader: null, TimeSpan.Zero).Outcome);
    }

    [Fact]
    public void Unsupported_command_with_an_unanswered_attempt_is_unknown_and_marked()
    {
        var request = new PendingRequest(1, TimeSpan.Zero, new Add(1), MessageKind.Command, caller: null) { Kind = RequestKind.OwnSession };
        var reply = new Reply(1, ReplyKind.Invalid, default, RefusalReason.None, default) { IsUnsupportedByMember = true };
        request.MarkPossiblyLogged();

        RetryDecision.Decide(request, reply, new ReplyBatch([reply], null, null, TimeSpan.Zero), (_, _) => new Add(1), out var result);

        Assert.Equal((SmrOutcome.Unknown, true), (result.Outcome, result.IsLastAttemptUnhandled));
    }

    private static HandledType Declared<T>(bool isQuery) => new(HandledType.NameOf(typeof(T)), isQuery);

    [Theory]
    [InlineData(10, 0, 50, 10)]
    [InlineData(10, 2, 50, 40)]
    [InlineData(25, 1, 51, 50)]
    [InlineData(26, 1, 51, 51)]
    [InlineData(60, 0, 50, 50)]
    [InlineData(long.MaxValue / 2, 62, long.MaxValue, long.MaxValue)]
    public void Doubled_delay_stops_at_the_maximum_without_overflow(long delay, int doublings, long max, long expected) =>
        Assert.Equal(expected, Backoff.Doubled(new TimeSpan(delay), doublings, new TimeSpan(max)).Ticks);

    [Theory]
    [InlineData("abc", 0, "abc-abc-")]
    [InlineData("abc", 2, "cab-cab-")]
    [InlineData("a", 0, "a-a-")]
    [InlineData("", 0, "--")]
    public void Cursor_visits_each_replica_once_per_round_and_reports_the_end_of_a_round(string replicas, int first, string expected)
    {
        var cursor = new ReplicaCursor<char>([.. replicas], first);

        Assert.False(cursor.HasCurrent);
        Assert.Equal(expected, string.Concat(expected.Select(_ => cursor.MoveNext() ? cursor.Current : '-')));
    }
}
