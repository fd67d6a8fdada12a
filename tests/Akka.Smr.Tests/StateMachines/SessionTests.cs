using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

public sealed class SessionTests : MachineTest
{
    private readonly Spy _spy = new();
    private readonly Replica _replica;

    public SessionTests()
    {
        Settings =
            Settings with { Sessions = new SessionOptions { MaxSessions = 2, WindowCommands = 4, ExpireAfter = TimeSpan.FromMinutes(1) } };
        _replica = StartLedger(_spy);
    }

    [Fact]
    public void Duplicate_command_runs_once_and_returns_the_original_outcome_and_index()
    {
        _replica.Apply(Script.OpenSession());
        var first = _replica.Apply(Script.InSession(1, 1, new Add("a", 5)))[0];
        var again = _replica.Apply(Script.Noop(), Script.InSession(1, 1, new Add("a", 5)))[1];
        Assert.Equal(2, again.At.Index.Value);
        Assert.Equal(first.At, again.At);
        Assert.Equal(ReplyKind.Done, again.Kind);
        Assert.Equal(new Sum(5), Decode(again));
        Assert.Equal(1, _spy.Commands);
    }

    [Fact]
    public void Duplicate_of_a_failed_command_returns_the_original_failure()
    {
        _replica.Apply(
            Script.InSession("s", 1, new Break("a")), Script.InSession("s", 2, new Refuse("no")), Script.InSession("s", 3, "nonsense"));
        var again = _replica.Apply(
            Script.InSession("s", 1, new Break("a")), Script.InSession("s", 2, new Refuse("no")), Script.InSession("s", 3, "nonsense"));
        Assert.Equal([ReplyKind.Failed, ReplyKind.Failed, ReplyKind.Invalid], again.Select(outcome => outcome.Kind));
        Assert.Equal([1, 2, 3], again.Select(outcome => outcome.At.Index.Value));
        Assert.Equal("a is broken", Text(again[0]));
        Assert.Equal("no", Text(again[1]));
    }

    [Fact]
    [Hazard(40)]
    public void Session_expires_by_cluster_time_and_is_not_reopened()
    {
        _replica.Apply(Script.OpenSession(), Script.InSession(1, 1, new Add("a", 5)));
        Script.ClusterTime += TimeSpan.FromSeconds(59);
        Assert.Equal(ReplyKind.Done, _replica.Apply(Script.InSession(1, 1, new Add("a", 5)))[0].Kind);
        Script.ClusterTime += TimeSpan.FromSeconds(60);
        Assert.Equal(ReplyKind.SessionExpired, _replica.Apply(Script.InSession(1, 1, new Add("a", 5)))[0].Kind);
        Assert.Equal(ReplyKind.SessionExpired, _replica.Apply(Script.InSession(1, 2, new Add("a", 5)))[0].Kind);
        Assert.Equal(1, _spy.Commands);
    }

    [Fact]
    [Hazard(40)]
    public void Non_command_entries_also_expire_sessions()
    {
        _replica.Apply(Script.OpenSession(), Script.OpenSession());
        Assert.Equal(ReplyKind.SessionTableFull, _replica.Apply(Script.OpenSession())[0].Kind);
        Script.ClusterTime += TimeSpan.FromSeconds(60);
        _replica.Apply(Script.Noop());
        Assert.Equal(ReplyKind.SessionExpired, _replica.Apply(Script.CloseSession(1))[0].Kind);
        Assert.Equal(ReplyKind.Done, _replica.Apply(Script.OpenSession())[0].Kind);
    }

    [Fact]
    public void Stale_out_of_window_and_unknown_session_commands_are_not_run()
    {
        var outcomes = _replica.Apply(
            Script.InSession("s", 1, new Add("a", 1)),
            Script.InSession("s", 2, new Add("a", 1), lowWater: 1),
            Script.InSession("s", 1, new Add("a", 1)),
            Script.InSession("s", 6, new Add("a", 1)),
            Script.InSession("t", 2, new Add("a", 1)),
            Script.InSession("t", 1, new Add("a", 1)),
            Script.InSession("u", 1, new Add("a", 1)));
        Assert.Equal(
            [ReplyKind.Done, ReplyKind.Done, ReplyKind.StaleSequence, ReplyKind.OutsideWindow, ReplyKind.SessionExpired, ReplyKind.Done,
                ReplyKind.SessionTableFull],
            outcomes.Select(outcome => outcome.Kind));
        Assert.Equal(new Sum(3), _replica.Value(new Get("a")));
    }

    [Fact]
    [Hazard(40)]
    public void Command_with_an_evicted_reply_is_not_rerun_and_reports_its_outcome_kind()
    {
        // Room for two of these replies, but not for three.
        Settings = Settings with { Sessions = Settings.Sessions with { MaxReplyBytes = 500 } };
        var replica = StartLedger(_spy);
        replica.Apply(
            Script.InSession("s", 1, new Add("a", 1)), Script.InSession("s", 2, new Refuse("no")), Script.InSession("s", 3, "nonsense"));
        replica.Apply(
            Script.InSession("t", 1, new Add("a", 1)),
            Script.InSession("t", 2, new Add("a", 1)),
            Script.InSession("t", 3, new Add("a", 1)));
        Assert.Equal(4, _spy.Commands);

        var again = replica.Apply(
            Script.InSession("s", 1, new Add("a", 1)), Script.InSession("s", 2, new Refuse("no")), Script.InSession("s", 3, "nonsense"));
        Assert.Equal([ReplyKind.ReplyForgotten, ReplyKind.Failed, ReplyKind.Failed], again.Select(outcome => outcome.Kind));
        Assert.StartsWith("It was done", Text(again[0]), StringComparison.Ordinal);
        Assert.All(again, outcome => Assert.Contains("sessions.max-reply-bytes", Text(outcome), StringComparison.Ordinal));
        Assert.Equal(ReplyKind.Done, replica.Apply(Script.InSession("t", 3, new Add("a", 1)))[0].Kind);
        Assert.Equal(4, _spy.Commands);
        Assert.Equal(new Sum(4), replica.Value(new Get("a")));
    }

    [Fact]
    [Hazard(40)]
    public void Reply_eviction_does_not_depend_on_exception_messages()
    {
        Settings = Settings with { Sessions = new SessionOptions { MaxReplyBytes = 10_000 } };
        var others = new Spy();
        var (first, second) = (StartLedger(_spy), StartLedger(others));
        _spy.Act = _ => throw new InvalidOperationException("no");
        others.Act = _ => throw new InvalidOperationException(new string('\u20AC', 2000));
        var met = new HashSet<ReplyKind>();
        for (var sequence = 1; sequence <= 60; sequence++)
        {
            Entry[] entries =
            [
                Script.InSession("s", sequence, sequence % 3 == 0 ? new Misuse("") : new Add("a", 1)),
                Script.InSession("s", Math.Max(1, sequence - (sequence % 50)), new Add("a", 1)),
            ];
            var (here, there) = (first.Apply(entries), second.Apply(entries));
            Assert.Equal(here.Select(outcome => outcome.Kind), there.Select(outcome => outcome.Kind));
            met.Add(here[1].Kind);
        }

        Assert.Equal([ReplyKind.Done, ReplyKind.ReplyForgotten], met.Order());
        Assert.Equal(first.Digest().Chain, second.Digest().Chain);
        Assert.Equal(new Sum(40), first.Value(new Get("a")));
    }

    [Fact]
    public void Closed_session_is_reported_as_expired()
    {
        var outcomes = _replica.Apply(
            Script.OpenSession(), Script.CloseSession(1), Script.CloseSession(1), Script.InSession(1, 1, new Add("a", 1)));
        Assert.Equal(
            [ReplyKind.Done, ReplyKind.Done, ReplyKind.SessionExpired, ReplyKind.SessionExpired], outcomes.Select(outcome => outcome.Kind));
    }
}
