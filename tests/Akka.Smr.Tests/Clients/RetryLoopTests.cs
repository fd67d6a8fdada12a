using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Retries;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests which failures callers retry, and the exceptions that they get otherwise.</summary>
public sealed class RetryLoopTests
{
    private static readonly SmrResult<object?> Success = Results.Done("reply", default);
    private static readonly SmrResult<object?> NoLeader = Results.Rejected(SmrRejection.NoLeader, "no leader");
    private static readonly SmrResult<object?> TimedOut = Results.Unknown(UnknownReason.TimedOut, "timed out");
    private static readonly SmrResult<object?> Failed = Results.Failed("failed", default) with { Index = 7 };

    private readonly List<string> _waitedAfter = [];

    [Fact]
    public void Only_three_rejections_are_transient_as_results_and_as_exceptions()
    {
        SmrResult<object?>[] failures =
            [TimedOut, Failed, .. Enum.GetValues<SmrRejection>().Select(reason => Results.Rejected(reason, reason.ToString()))];

        Assert.Equal(["NoLeader", "Overloaded", "Unavailable"], failures.Where(one => one.IsTransient()).Select(one => one.Detail));
        Assert.All(failures, one => Assert.Equal(one.IsTransient(), one.ToException().IsTransient()));
        Assert.False(Success.IsTransient());
    }

    [Fact]
    public void ValueOrThrow_throws_the_exception_of_the_outcome_with_its_details()
    {
        var overloaded = Results.Rejected(SmrRejection.Overloaded, "full", "n1", TimeSpan.FromSeconds(2));

        var rejected = Assert.Throws<SmrRejectedException>(() => overloaded.ValueOrThrow());

        Assert.Equal(overloaded, Results.Rejected(rejected.Reason, rejected.Message, rejected.Leader, rejected.RetryAfter));
        Assert.Equal(7, Assert.Throws<SmrCommandFailedException>(() => Failed.ValueOrThrow()).Index);
    }

    [Fact]
    public async Task Unknown_outcome_is_not_retried_by_default()
    {
        await Assert.ThrowsAsync<SmrUnknownOutcomeException>(() => Run(new RetryLoop(Wait), NoLeader, TimedOut, Success));
        Assert.Equal(["no leader"], _waitedAfter);
    }

    [Fact]
    public async Task Added_failures_are_retried_besides_the_transient_ones()
    {
        var loop = new RetryLoop(Wait) { AlsoAfter = failure => failure is SmrUnknownOutcomeException };

        Assert.Equal("reply", await Run(loop, NoLeader, TimedOut, Success));
        Assert.Equal(["no leader", "timed out"], _waitedAfter);
    }

    [Fact]
    public async Task Last_failure_is_thrown_once_the_condition_is_false()
    {
        var loop = new RetryLoop(Wait) { While = () => _waitedAfter.Count == 0 };

        var thrown = await Assert.ThrowsAsync<SmrRejectedException>(() => Run(loop, NoLeader, NoLeader with { Detail = "last" }, Success));

        Assert.Equal("last", thrown.Message);
    }

    [Fact]
    public async Task Failure_is_not_retried_after_the_actor_system_has_terminated()
    {
        using var system = ActorSystem.Create("retries");
        var loop = new RetryLoop(system, TimeSpan.Zero);
        Assert.Equal("reply", await Run(loop, NoLeader, Success));

        await system.Terminate();

        await Assert.ThrowsAsync<SmrRejectedException>(() => Run(loop, NoLeader, Success));
    }

    private static Task<object?> Run(RetryLoop loop, params SmrResult<object?>[] results)
    {
        var attempt = 0;
        return loop.Run(() => Task.FromResult(results[attempt++].ValueOrThrow()), CancellationToken.None);
    }

    private Task Wait(Exception failure, CancellationToken cancellationToken)
    {
        _waitedAfter.Add(failure.Message);
        return Task.CompletedTask;
    }
}
