using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// Base of the actors that take one request from replica to replica. It keeps the cursor and the deadlines, answers the caller exactly
/// once, and then stops. Subclasses decide when and where to retry.
/// </summary>
internal abstract class ReplicaCall(RequestCompletion caller, GroupSettings settings, IReadOnlyList<string> addresses) : TimerActor
{
    private TimeSpan _retryUntil;
    private bool _isAnswered;

    protected GroupSettings Settings => settings;

    /// <summary>The addresses to try.</summary>
    protected ReplicaCursor<string> Cursor { get; set; } = new(addresses);

    /// <summary>The time until <c>request-timeout</c> ends the retries; negative after that.</summary>
    protected TimeSpan RetryTimeLeft => _retryUntil - Now;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Starts both deadlines: <c>request-timeout</c> for retries, and one for the whole call.</summary>
    /// <param name="timeout">The time after which the actor receives <see cref="TimedOut"/>.</param>
    protected void StartDeadlines(TimeSpan timeout)
    {
        _retryUntil = Now + settings.RequestTimeout;
        Timers.StartSingleTimer(TimedOut.Instance, TimedOut.Instance, timeout);
    }

    /// <summary>Answers the caller and stops the actor. Only the first call has an effect.</summary>
    protected void Finish(in SmrResult<object?> result)
    {
        if (_isAnswered)
            return;
        _isAnswered = true;
        caller.Answer(result);
        Context.Stop(Self);
    }

    /// <summary>Returns the result of a call that ends without an answer from any replica.</summary>
    protected abstract SmrResult<object?> Unanswered(string detail);

    protected sealed override void PostStop()
    {
        if (!_isAnswered)
            Finish(Unanswered("The proxy stopped before an answer came."));
    }

    /// <summary>The deadline of the whole call has passed.</summary>
    protected sealed record TimedOut : ILocalMessage
    {
        public static TimedOut Instance { get; } = new();
    }
}
