using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>Tests the results of acquiring, releasing and losing a lease, with a manual clock.</summary>
public sealed class HoldingTests
{
    private const string Lease = "bank-akka-sbr";

    private static readonly LeaseTimes Times = new(
        TimeToLive: TimeSpan.FromSeconds(12), TimeToStop: TimeSpan.FromSeconds(3), Acquire: TimeSpan.FromSeconds(8), Release: TimeSpan.FromSeconds(2));

    private readonly ManualTime _time = new();
    private readonly FakeGroup _group;
    private readonly List<Exception> _losses = [];

    public HoldingTests() => _group = new FakeGroup(_time);

    [Fact]
    public async Task One_has_it_and_another_is_told_no()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));

        Assert.True(await one.Acquire(_losses.Add));
        Assert.False(await other.Acquire(_losses.Add));

        Assert.True(one.IsHeld);
        Assert.False(other.IsHeld);
        Assert.Null(other.Token);
        Assert.True(await one.Acquire(_losses.Add));
        Assert.Single(_group.Sessions);
    }

    [Fact]
    [Hazard(76)]
    public async Task It_is_not_said_to_be_had_before_the_write_is_acknowledged()
    {
        var written = new TaskCompletionSource();
        var one = Of("n1:1");
        _group.After = _ => _group.OwnerOf(Lease) is null ? Task.CompletedTask : written.Task;

        var acquiring = one.Acquire(_losses.Add);
        await Until(() => _group.OwnerOf(Lease) == "n1:1");
        Assert.False(acquiring.IsCompleted);
        Assert.False(one.IsHeld);

        written.SetResult();
        Assert.True(await acquiring);
        Assert.True(one.IsHeld);
    }

    [Fact]
    [Hazard(76)]
    public async Task A_group_without_a_leader_is_no_no()
    {
        var one = Of("n1:1");
        _group.Before = FakeGroup.NoLeader;
        var acquiring = one.Acquire(_losses.Add);
        await PassUntil(() => _time.GetTimestamp() > TimeSpan.FromSeconds(5).Ticks);
        Assert.False(acquiring.IsCompleted);

        _group.Before = _ => Task.CompletedTask;
        await PassUntil(() => acquiring.IsCompleted);

        Assert.True(await acquiring);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(76)]
    public async Task When_nobody_knows_it_throws_in_time_and_says_why(bool isSilent)
    {
        var one = Of("n1:1");
        _group.Before = isSilent ? FakeGroup.Silence : FakeGroup.NoLeader;

        var acquiring = one.Acquire(_losses.Add);
        await PassUntil(() => acquiring.IsCompleted);

        // Akka's split brain resolver never resumes after a cancelled task.
        Assert.True(acquiring.IsFaulted);
        var fault = await Assert.ThrowsAsync<LeaseTimeoutException>(() => acquiring);
        Assert.Contains(isSilent ? "No answer came" : "Nobody leads", fault.Message, StringComparison.Ordinal);
        Assert.Equal(Times.Acquire.Ticks, _time.GetTimestamp());
    }

    [Fact]
    public async Task A_claim_whose_answer_was_lost_stands_in_nobodys_way()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));
        _group.After = patience => _group.OwnerOf(Lease) is null ? Task.CompletedTask : FakeGroup.Silence(patience);
        var acquiring = one.Acquire(_losses.Add);
        await Until(() => _group.OwnerOf(Lease) == "n1:1");
        await PassUntil(() => acquiring.IsCompleted);
        await Assert.ThrowsAsync<LeaseTimeoutException>(() => acquiring);

        _group.After = _ => Task.CompletedTask;
        await Until(() => _group.OwnerOf(Lease) is null);
        Assert.True(await other.Acquire(_losses.Add));
    }

    [Fact]
    public async Task A_claim_whose_answer_was_lost_is_found_when_it_is_tried_again()
    {
        var one = Of("n1:1");
        var lost = 0;
        _group.After = _ => _group.OwnerOf(Lease) is not null && lost++ == 0
            ? throw new SmrUnknownOutcomeException(UnknownReason.TimedOut, "No answer came.")
            : Task.CompletedTask;

        var acquiring = one.Acquire(_losses.Add);
        await PassUntil(() => acquiring.IsCompleted);

        Assert.True(await acquiring);
        Assert.Equal("n1:1", _group.OwnerOf(Lease));
    }

    [Fact]
    public async Task What_can_never_work_is_said_at_once()
    {
        _group.Before = _ => throw new ConfigurationException("akka.smr.groups.coordination.members is empty.");

        var fault = await Assert.ThrowsAsync<LeaseException>(() => Of("n1:1").Acquire(_losses.Add));

        Assert.Contains("members is empty", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_loss_is_told_once_before_another_can_have_it()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));
        Assert.True(await one.Acquire(_losses.Add));
        var session = _group.Sessions[0];

        _time.Pass(Times.TimeToLive);
        Assert.False(one.IsHeld);
        Assert.Null(one.Token);
        session.Notice();
        _time.Pass(TimeSpan.FromMilliseconds(100));
        await Until(() => _losses.Count == 1);
        Assert.False(await other.Acquire(_losses.Add));

        _time.Pass(Times.TimeToStop);
        Assert.True(await other.Acquire(_losses.Add));
        Assert.True(await one.Release());
        Assert.True(other.IsHeld);
        Assert.Single(_losses);
    }

    [Fact]
    public async Task After_a_pause_it_is_not_had_though_nobody_has_noticed_yet()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_losses.Add));

        _time.Pass(Times.TimeToLive);

        Assert.False(one.IsHeld);
        Assert.Empty(_losses);
    }

    [Fact]
    public async Task Given_back_it_is_anybodys_and_no_loss_is_told()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));
        Assert.True(await one.Acquire(_losses.Add));
        var first = one.Token;

        Assert.True(await one.Release());
        _group.Sessions[0].Notice();
        Assert.False(one.IsHeld);
        Assert.True(await other.Acquire(_losses.Add));

        Assert.True(other.Token > first);
        _time.Pass(TimeSpan.FromSeconds(1));
        Assert.Empty(_losses);
        Assert.True(await one.Release());
        Assert.True(other.IsHeld);
    }

    [Fact]
    public async Task Given_back_while_it_is_being_acquired_it_is_not_kept()
    {
        var answer = new TaskCompletionSource();
        var one = Of("n1:1");
        _group.After = _ => answer.Task;
        var acquiring = one.Acquire(_losses.Add);
        var releasing = one.Release();

        answer.SetResult();

        Assert.True(await acquiring);
        Assert.True(await releasing);
        Assert.Null(_group.OwnerOf(Lease));
        Assert.False(one.IsHeld);
    }

    [Fact]
    public async Task A_group_that_does_not_hear_of_the_release_keeps_nobody_waiting()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_losses.Add));
        var closing = new TaskCompletionSource();
        _group.Sessions[0].Closing = () => closing.Task;

        var releasing = one.Release();
        Assert.False(one.IsHeld);
        _time.Pass(Times.Release);

        var fault = await Assert.ThrowsAsync<LeaseException>(() => releasing);
        Assert.Contains("15 s", fault.Message, StringComparison.Ordinal);

        // A new acquisition uses a new session, so the pending close does not affect it.
        Assert.True(await one.Acquire(_losses.Add));
        closing.SetResult();
        Assert.Equal("n1:1", _group.OwnerOf(Lease));
        Assert.True(one.IsHeld);
    }

    [Fact]
    public async Task An_owner_that_was_started_again_has_it_at_once_with_a_new_token()
    {
        var before = Of("n1:1");
        Assert.True(await before.Acquire(_losses.Add));
        var first = before.Token;

        var after = Of("n1:1");
        Assert.True(await after.Acquire(_ => Assert.Fail("It is had.")));

        Assert.True(after.Token > first);

        // If the previous incarnation is still running, it is notified that it has lost the lease.
        await PassUntil(() => _losses.Count == 1);
        Assert.False(before.IsHeld);
        Assert.True(after.IsHeld);
    }

    [Fact]
    public async Task Deleted_by_hand_it_is_lost()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_losses.Add));

        _group.Delete(Lease);

        await PassUntil(() => _losses.Count == 1);
        Assert.False(one.IsHeld);
        Assert.True(await one.Acquire(_losses.Add));
    }

    [Fact]
    public async Task The_last_callback_counts()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_ => Assert.Fail("It was replaced.")));
        Assert.True(await one.Acquire(_losses.Add));
        Assert.True(await one.Acquire(lost: null));

        _time.Pass(Times.TimeToLive);
        _group.Sessions[0].Notice();
        _time.Pass(TimeSpan.FromSeconds(1));

        await Until(() => _losses.Count == 1);
    }

    private static async Task Until(Func<bool> isSo)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!isSo())
        {
            Assert.False(patience.IsCancellationRequested);
            await Task.Yield();
        }
    }

    /// <summary>Advances the clock from timer to timer, yielding in between, until the condition holds.</summary>
    private Task PassUntil(Func<bool> isSo) => Until(() =>
    {
        if (!isSo() && _time.Next is { } next)
            _time.Pass(next);
        return isSo();
    });

    private LeaseHolder Of(string owner) => new(Lease, owner, Times, _group, _time);
}
