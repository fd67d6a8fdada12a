using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>Tests the results of acquiring, releasing and losing a lease, with a manual clock.</summary>
public sealed class LeaseHolderTests
{
    private const string Lease = "bank-akka-sbr";

    private static readonly LeaseTimes Times = new(
        TimeToLive: TimeSpan.FromSeconds(12), TimeToStop: TimeSpan.FromSeconds(3), Acquire: TimeSpan.FromSeconds(8),
        Release: TimeSpan.FromSeconds(2));

    private readonly ManualTime _time = new();
    private readonly FakeGroup _group;
    private readonly List<Exception> _losses = [];

    public LeaseHolderTests() => _group = new FakeGroup(_time);

    [Fact]
    public async Task Acquire_returns_false_while_another_owner_holds_the_lease()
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
    public async Task Lease_is_not_reported_as_held_before_the_write_is_acknowledged()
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
    public async Task Acquire_retries_instead_of_returning_false_while_there_is_no_leader()
    {
        var one = Of("n1:1");
        _group.Before = FakeGroup.NoLeader;
        var acquiring = one.Acquire(_losses.Add);
        await AdvanceUntil(() => _time.GetTimestamp() > TimeSpan.FromSeconds(5).Ticks);
        Assert.False(acquiring.IsCompleted);

        _group.Before = _ => Task.CompletedTask;
        await AdvanceUntil(() => acquiring.IsCompleted);

        Assert.True(await acquiring);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(76)]
    public async Task Acquire_times_out_with_the_cause_when_the_group_is_unavailable(bool isSilent)
    {
        var one = Of("n1:1");
        _group.Before = isSilent ? FakeGroup.NeverReply : FakeGroup.NoLeader;

        var acquiring = one.Acquire(_losses.Add);
        await AdvanceUntil(() => acquiring.IsCompleted);

        // Akka's split brain resolver never resumes after a cancelled task.
        Assert.True(acquiring.IsFaulted);
        var fault = await Assert.ThrowsAsync<LeaseTimeoutException>(() => acquiring);
        Assert.Contains(isSilent ? "No answer came" : "Nobody leads", fault.Message, StringComparison.Ordinal);
        Assert.Equal(Times.Acquire.Ticks, _time.GetTimestamp());
    }

    [Fact]
    public async Task Claim_with_a_lost_reply_does_not_block_other_owners()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));
        _group.After = patience => _group.OwnerOf(Lease) is null ? Task.CompletedTask : FakeGroup.NeverReply(patience);
        var acquiring = one.Acquire(_losses.Add);
        await Until(() => _group.OwnerOf(Lease) == "n1:1");
        await AdvanceUntil(() => acquiring.IsCompleted);
        await Assert.ThrowsAsync<LeaseTimeoutException>(() => acquiring);

        _group.After = _ => Task.CompletedTask;
        await Until(() => _group.OwnerOf(Lease) is null);
        Assert.True(await other.Acquire(_losses.Add));
    }

    [Fact]
    public async Task Claim_with_a_lost_reply_succeeds_on_retry()
    {
        var one = Of("n1:1");
        var lost = 0;
        _group.After = _ => _group.OwnerOf(Lease) is not null && lost++ == 0
            ? throw new SmrUnknownOutcomeException(UnknownReason.TimedOut, "No answer came.")
            : Task.CompletedTask;

        var acquiring = one.Acquire(_losses.Add);
        await AdvanceUntil(() => acquiring.IsCompleted);

        Assert.True(await acquiring);
        Assert.Equal("n1:1", _group.OwnerOf(Lease));
    }

    [Fact]
    public async Task Configuration_error_fails_Acquire_immediately()
    {
        _group.Before = _ => throw new ConfigurationException("akka.smr.groups.coordination.members is empty.");

        var fault = await Assert.ThrowsAsync<LeaseException>(() => Of("n1:1").Acquire(_losses.Add));

        Assert.Contains("members is empty", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Loss_is_reported_once_before_another_owner_can_acquire()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));
        Assert.True(await one.Acquire(_losses.Add));
        var session = _group.Sessions[0];

        _time.Advance(Times.TimeToLive);
        Assert.False(one.IsHeld);
        Assert.Null(one.Token);
        session.SignalEnded();
        _time.Advance(TimeSpan.FromMilliseconds(100));
        await Until(() => _losses.Count == 1);
        Assert.False(await other.Acquire(_losses.Add));

        _time.Advance(Times.TimeToStop);
        Assert.True(await other.Acquire(_losses.Add));
        Assert.True(await one.Release());
        Assert.True(other.IsHeld);
        Assert.Single(_losses);
    }

    [Fact]
    public async Task IsHeld_is_false_after_a_pause_before_the_loss_callback_runs()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_losses.Add));

        _time.Advance(Times.TimeToLive);

        Assert.False(one.IsHeld);
        Assert.Empty(_losses);
    }

    [Fact]
    public async Task Release_frees_the_lease_without_reporting_a_loss()
    {
        var (one, other) = (Of("n1:1"), Of("n2:1"));
        Assert.True(await one.Acquire(_losses.Add));
        var first = one.Token;

        Assert.True(await one.Release());
        _group.Sessions[0].SignalEnded();
        Assert.False(one.IsHeld);
        Assert.True(await other.Acquire(_losses.Add));

        Assert.True(other.Token > first);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(_losses);
        Assert.True(await one.Release());
        Assert.True(other.IsHeld);
    }

    [Fact]
    public async Task Release_during_Acquire_leaves_the_lease_free()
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
    public async Task Unacknowledged_release_times_out_and_does_not_block_the_next_Acquire()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_losses.Add));
        var closing = new TaskCompletionSource();
        _group.Sessions[0].Closing = () => closing.Task;

        var releasing = one.Release();
        Assert.False(one.IsHeld);
        _time.Advance(Times.Release);

        var fault = await Assert.ThrowsAsync<LeaseException>(() => releasing);
        Assert.Contains("15 s", fault.Message, StringComparison.Ordinal);

        // A new acquisition uses a new session, so the pending close does not affect it.
        Assert.True(await one.Acquire(_losses.Add));
        closing.SetResult();
        Assert.Equal("n1:1", _group.OwnerOf(Lease));
        Assert.True(one.IsHeld);
    }

    [Fact]
    public async Task Restarted_owner_reacquires_immediately_with_a_new_token()
    {
        var before = Of("n1:1");
        Assert.True(await before.Acquire(_losses.Add));
        var first = before.Token;

        var after = Of("n1:1");
        Assert.True(await after.Acquire(_ => Assert.Fail("It is had.")));

        Assert.True(after.Token > first);

        // If the previous incarnation is still running, it is notified that it has lost the lease.
        await AdvanceUntil(() => _losses.Count == 1);
        Assert.False(before.IsHeld);
        Assert.True(after.IsHeld);
    }

    [Fact]
    public async Task Manually_deleted_lease_is_reported_as_lost()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_losses.Add));

        _group.Delete(Lease);

        await AdvanceUntil(() => _losses.Count == 1);
        Assert.False(one.IsHeld);
        Assert.True(await one.Acquire(_losses.Add));
    }

    [Fact]
    public async Task Only_the_latest_loss_callback_is_invoked()
    {
        var one = Of("n1:1");
        Assert.True(await one.Acquire(_ => Assert.Fail("It was replaced.")));
        Assert.True(await one.Acquire(_losses.Add));
        Assert.True(await one.Acquire(lost: null));

        _time.Advance(Times.TimeToLive);
        _group.Sessions[0].SignalEnded();
        _time.Advance(TimeSpan.FromSeconds(1));

        await Until(() => _losses.Count == 1);
    }

    private static async Task Until(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition())
        {
            Assert.False(patience.IsCancellationRequested);
            await Task.Yield();
        }
    }

    /// <summary>Advances the clock from timer to timer, yielding in between, until the condition holds.</summary>
    private Task AdvanceUntil(Func<bool> condition) => Until(() =>
    {
        if (!condition() && _time.Next is { } next)
            _time.Advance(next);
        return condition();
    });

    private LeaseHolder Of(string owner) => new(Lease, owner, Times, _group, _time);
}
