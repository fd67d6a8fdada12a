using Akka.Actor;
using Akka.Smr.Simulation.Linearizability;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// A client on a node that sends one operation at a time to the group until it is stopped. Half of its commands use its own session. It
/// retries those until their outcome is known, and they must be applied exactly once.
/// </summary>
internal sealed class StoreClient : UntypedActor, IWithTimers
{
    private const int Keys = 4;

    private readonly IActorRef _group;
    private readonly History _history;
    private readonly SeededRandom _random;
    private readonly string _session;
    private readonly bool _repeatsBlindly;
    private readonly Func<bool> _shouldContinue;
    private Operation? _asked;
    private StoreFailure? _failure;
    private object? _message;
    private long _sequence;

    public StoreClient(
        IActorRef group, History history, SeededRandom random, string session, bool repeatsBlindly, Func<bool> shouldContinue)
    {
        _group = group;
        _history = history;
        _random = random;
        _session = session;
        _repeatsBlindly = repeatsBlindly;
        _shouldContinue = shouldContinue;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Next();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case "next":
                Ask();
                break;
            case "again":
                _group.Tell(_message!, Self);
                break;
            case StoreReply reply:
                Answered(Outcome.Done, reply.Value);
                break;
            case Status.Failure { Cause: SmrCommandFailedException } when _failure is not null:
                _history.Failed.Add(_failure.Id);
                Next();
                break;
            case Status.Failure { Cause: SmrRejectedException }:
                Refused();
                break;
            case Status.Failure { Cause: SmrUnknownOutcomeException unknown }:
                OnUnknownOutcome(unknown.Reason);
                break;
            default:
                throw new InvalidOperationException($"A client was answered {message}.");
        }
    }

    /// <summary>A rejection means that this attempt had no effect. With a session, an earlier attempt may have been applied.</summary>
    private void Refused()
    {
        if (_message is SmrCommand && _asked is not null)
            Retry();
        else
            Answered(Outcome.Refused, 0);
    }

    private void OnUnknownOutcome(UnknownReason reason)
    {
        if ((_message is SmrCommand || _repeatsBlindly) && _asked is not null && reason == UnknownReason.TimedOut)
            Retry();
        else
            Answered(Outcome.Unknown, 0);
    }

    private void Retry()
    {
        if (_shouldContinue())
            Later("again");
    }

    private void Answered(Outcome outcome, ulong value)
    {
        if (_asked is not null)
            _history.Returned(_asked, outcome, value);
        Next();
    }

    private void Next()
    {
        _asked = null;
        _failure = null;
        if (_shouldContinue())
            Later("next");
    }

    private void Later(string what) => Timers.StartSingleTimer(what, what, TimeSpan.FromMilliseconds(1 + _random.Next(120)));

    private void Ask()
    {
        var key = _random.Next(Keys);
        if (_random.Next(40) == 0)
        {
            _failure = new StoreFailure(_history.NextId(), key);
            _message = _failure;
        }
        else
        {
            var operation = new Operation
            {
                Id = _history.NextId(),
                Kind = (OperationKind)_random.Next(4),
                Key = key,
                Argument = 1 + (ulong)_random.Next(1_000_000),
                Expected = (ulong)_random.Next(2),
            };
            _asked = operation;
            _message = operation.Kind == OperationKind.Get
                ? new StoreQuery(key)
                : InSession(new StoreCommand(operation.Id, operation.Kind, key, operation.Argument, operation.Expected));
            _history.Invoked(operation);
        }

        _group.Tell(_message!, Self);
    }

    private object InSession(StoreCommand command) =>
        _random.Next(2) == 0 ? command : new SmrCommand(command, _session, ++_sequence);
}
