using Akka.Actor;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Stamps;

/// <summary>Delays the answers to a region's commands by <c>transactions.commit-wait</c>, and keeps their order. Thread-safe.</summary>
internal sealed class CommitWait(IScheduler scheduler, TimeSpan wait)
{
    // The group's max-pending-requests limits the rate at which answers arrive, and each stays for a fixed time.
    private readonly Queue<(TimeSpan Due, RequestCompletion Caller, SmrResult<object?> Result)> _answers = new();
#pragma warning disable RS0030 // The proxies of the shards answer on their own threads.
    private readonly Lock _lock = new();
#pragma warning restore RS0030

    /// <summary>Returns the completion to use for a message. One without a wrapper may be a command.</summary>
    public RequestCompletion? For(object message, RequestCompletion? caller) =>
        wait > TimeSpan.Zero && caller is { HasCaller: true } && message is not (SmrQuery or SmrBoundedQuery)
            ? new Delayed(this, caller)
            : caller;

    private void Add(RequestCompletion caller, in SmrResult<object?> result)
    {
        lock (_lock)
        {
            _answers.Enqueue((scheduler.HighResMonotonicClock + wait, caller, result));
            if (_answers.Count == 1)
                AnswerAfter(wait);
        }
    }

    private void AnswerAfter(TimeSpan time)
    {
        try
        {
            scheduler.Advanced.ScheduleOnce(time, AnswerDue);
        }
        catch (SchedulerException)
        {
            // The actor system has terminated.
            while (_answers.TryDequeue(out var next))
                next.Caller.Answer(next.Result);
        }
    }

    private void AnswerDue()
    {
        lock (_lock)
        {
            while (_answers.TryPeek(out var next))
            {
                // A scheduler may fire slightly early.
                if (next.Due - scheduler.HighResMonotonicClock is { Ticks: > 0 } left)
                {
                    AnswerAfter(left);
                    return;
                }

                _answers.Dequeue();
                next.Caller.Answer(next.Result);
            }
        }
    }

    private sealed class Delayed(CommitWait owner, RequestCompletion caller) : RequestCompletion
    {
        public override Type? Expected => caller.Expected;

        public override void Answer(in SmrResult<object?> result) => owner.Add(caller, result);
    }
}
