using Akka.Actor;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>A client on a node that occasionally increments the counter, and otherwise reads it with a bounded query.</summary>
internal sealed class CounterClient : UntypedActor, IWithTimers
{
    private readonly IActorRef _group;
    private readonly BoundedReadChecker _checker;
    private readonly SeededRandom _random;
    private readonly bool _forgetsBounds;
    private readonly Func<bool> _shouldContinue;
    private Action<ulong> _check = static _ => { };

    public CounterClient(IActorRef group, BoundedReadChecker checker, SeededRandom random, bool forgetsBounds, Func<bool> shouldContinue)
    {
        _group = group;
        _checker = checker;
        _random = random;
        _forgetsBounds = forgetsBounds;
        _shouldContinue = shouldContinue;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => ScheduleNext();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case "next" when _random.Next(4) == 0:
                _group.Tell(new StoreRaise(), Self);
                break;
            case "next":
                (var bound, _check) = _checker.Next(_random);
                _group.Tell(_forgetsBounds
                    ? new SmrQuery(new StoreCounter(), ReadConsistency.Local)
                    : new SmrBoundedQuery(new StoreCounter(), bound), Self);
                break;
            case StoreRaised raised:
                _checker.Raised(raised);
                ScheduleNext();
                break;
            case StoreReply reply:
                _check(reply.Value);
                ScheduleNext();
                break;
            case Status.Failure { Cause: SmrRejectedException or SmrUnknownOutcomeException }:
                ScheduleNext();
                break;
            default:
                throw new InvalidOperationException($"A client was answered {message}.");
        }
    }

    private void ScheduleNext()
    {
        if (_shouldContinue())
            Timers.StartSingleTimer("next", "next", TimeSpan.FromMilliseconds(1 + _random.Next(60)));
    }
}
