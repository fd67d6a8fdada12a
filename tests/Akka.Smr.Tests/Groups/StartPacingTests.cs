using Akka.Actor;
using Akka.Dispatch;
using Akka.Remote.Sockets.Loops;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Replicas.Leadership;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the rules that bound a node's work while many groups start.</summary>
public sealed class StartPacingTests
{
    private readonly RecoveryPermits _permits = new();
    private readonly IdleHeartbeatPacing _pacing;

    public StartPacingTests() => _pacing = new(new RaftOptions { HeartbeatInterval = Ms(100), ElectionTimeoutMin = Ms(1000) }, _permits);

    [Fact]
    public void Retries_beyond_the_burst_are_spaced_up_to_their_limit()
    {
        var budget = new RetryBudget();
        Assert.Equal(RetryBudget.Burst, Enumerable.Range(0, 1000).Count(_ => budget.TryReserve(Ms(0))));
        var delays = Enumerable.Range(0, 5).Select(_ => budget.Reserve(Ms(0), wanted: Ms(30), limit: Ms(80))).ToList();
        Assert.Equal([Ms(30), Ms(50), Ms(75), Ms(80), Ms(80)], delays);
        Assert.True(budget.TryReserve(Ms(100)));
    }

    [Fact]
    public void Waiting_journals_get_permits_in_order_once_few_recover()
    {
        var journals = RequestPermits(RecoveryPermits.Burst + 3);
        var waiting = journals[RecoveryPermits.Burst..];
        _permits.Release(waiting[0]);
        foreach (var journal in journals[RecoveryPermits.Sustained..RecoveryPermits.Burst])
            _permits.Release(journal);
        Assert.Equal([0, 0, 0], waiting.Select(journal => journal.Permits));

        _permits.Release(journals[0]);
        _permits.Release(journals[0]);

        Assert.Equal([0, 1, 0], waiting.Select(journal => journal.Permits));
    }

    [Fact]
    public void Shared_actor_overtakes_a_backlog_without_starving_it()
    {
        var (queue, shared, order) = (new StageQueue(), new LoopTask(new ActionRunnable(static () => { }), null), "");
        for (var i = 0; i < 9; i++)
            queue.Enqueue(default, int.MaxValue);
        queue.Enqueue(shared, maxAhead: 3);
        while (order.Length < 12 && queue.TryDequeue(out var task))
        {
            order += task == shared ? 'S' : '.';
            if (task == shared)
                queue.Enqueue(shared, maxAhead: 3);
        }

        Assert.Equal("...S...S...S", order);
    }

    [Theory]
    [InlineData(RoleKind.Leader, 0, 100)]
    [InlineData(RoleKind.Leader, 50, 350)]
    [InlineData(RoleKind.Leader, 500, 100)]
    [InlineData(RoleKind.Follower, 50, 100)]
    internal void Late_timer_extends_only_an_idle_leaders_interval_and_counts_towards_it(RoleKind role, int lateness, int interval)
    {
        Tick(at: 0, role);
        Assert.Equal(Ms(interval), Tick(100 + lateness, role));
    }

    [Theory]
    [InlineData(1, 400)]
    [InlineData(2, 100)]
    public void Answer_to_an_earlier_round_extends_the_interval(int answered, int interval)
    {
        Tick(at: 0);
        _pacing.OnSent(new Heartbeat(1, Round: 2, default, 0));
        _pacing.OnInput(Input.Received(new(default, default, default, default, new HeartbeatResponse(1, answered, default, 0, 0))));
        Assert.Equal(Ms(interval), Tick(at: 100));
    }

    [Fact]
    public void Request_ends_the_interval_that_waiting_groups_have_extended()
    {
        RequestPermits(RecoveryPermits.Burst + 1);
        Tick(at: 0);
        Assert.Equal(Ms(400), Tick(at: 100));

        Assert.Equal(Ms(200), _pacing.OnInput(Input.Proposed(default)));
        Assert.Equal(Ms(200), _pacing.Schedule(Ms(200)));
        Assert.Equal(Ms(100), Tick(at: 200));
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    /// <summary>Fires the timer, and returns the time until it fires again.</summary>
    private TimeSpan Tick(int at, RoleKind role = RoleKind.Leader)
    {
        _pacing.OnTimer(Ms(at), role);
        return _pacing.Schedule(Ms(at + 100)) - Ms(at);
    }

    private List<CountingJournal> RequestPermits(int count)
    {
        var journals = Enumerable.Range(0, count).Select(number => new CountingJournal(number)).ToList();
        Assert.Equal(RecoveryPermits.Burst, journals.Count(_permits.Request));
        return journals;
    }

    private sealed class CountingJournal(int number) : MinimalActorRef
    {
        public int Permits { get; private set; }

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / $"journal-{number}";

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => Permits++;
    }
}
