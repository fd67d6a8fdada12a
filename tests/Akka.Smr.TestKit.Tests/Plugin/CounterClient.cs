using Akka.Actor;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>A client on a node that occasionally increments the counter, and otherwise reads it with a bounded query.</summary>
internal sealed class CounterClient : UntypedActor, IWithTimers
{
    private readonly IActorRef _group;
    private readonly CounterBook _book;
    private readonly SeededRandom _chance;
    private readonly bool _forgetsBounds;
    private readonly Func<bool> _goesOn;
    private Action<ulong> _judge = static _ => { };

    public CounterClient(IActorRef group, CounterBook book, SeededRandom chance, bool forgetsBounds, Func<bool> goesOn)
    {
        _group = group;
        _book = book;
        _chance = chance;
        _forgetsBounds = forgetsBounds;
        _goesOn = goesOn;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Rest();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case "next" when _chance.Next(4) == 0:
                _group.Tell(new StoreRaise(), Self);
                break;
            case "next":
                (var bound, _judge) = _book.Next(_chance);
                _group.Tell(_forgetsBounds ? new SmrQuery(new StoreCounter(), ReadConsistency.Local) : new SmrBoundedQuery(new StoreCounter(), bound), Self);
                break;
            case StoreRaised raised:
                _book.Raised(raised);
                Rest();
                break;
            case StoreReply reply:
                _judge(reply.Value);
                Rest();
                break;
            case Status.Failure { Cause: SmrRejectedException or SmrUnknownOutcomeException }:
                Rest();
                break;
            default:
                throw new InvalidOperationException($"A client was answered {message}.");
        }
    }

    private void Rest()
    {
        if (_goesOn())
            Timers.StartSingleTimer("next", "next", TimeSpan.FromMilliseconds(1 + _chance.Next(60)));
    }
}
