using Akka.Actor;
using Akka.Smr.TestKit.Linearizability;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// A client outside the cluster that makes one call at a time. It sends through any running node and retries within its session until the
/// outcome is known. This is how to send commands that must execute exactly once.
/// </summary>
internal sealed class ClusterClient(SimulatedWorld world, SimulatedGroup group, string session)
{
    // If the contacted node dies, no reply arrives. A retry is harmless.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMilliseconds(200);

    private readonly SeededRandom _random = world.RandomOf(session);
    private int _epoch;
    private long _sequence;
    private long _attempt;

    /// <summary>Returns the key of the next command. Each epoch has a session of its own.</summary>
    public (string Session, long Sequence) NextKey(int epoch)
    {
        _sequence = epoch == _epoch ? _sequence + 1 : 1;
        _epoch = epoch;
        return (epoch == 0 ? session : $"{session}-{epoch}", _sequence);
    }

    /// <summary>Sends the call and retries as often as needed.</summary>
    /// <param name="call">The call.</param>
    /// <param name="ended">Called as soon as the outcome is known.</param>
    public void Send(ClusterCall call, Action ended)
    {
        if (!call.IsOpen)
            return;
        var attempt = ++_attempt;
        var running = group.Members.Where(node => world[node].State == NodeState.Running).ToList();
        if (running.Count > 0)
            group.Ask(
                _random.Pick(running),
                call.IsQuery ? call.Message : new SmrCommand(call.Message, call.Key.Session, call.Key.Sequence),
                OnReply);
        RetryAfter(running.Count > 0 ? AttemptTimeout : MaxBackoff);

        void OnReply(object answer)
        {
            if (!call.IsOpen)
                return;
            if (Classify(answer) is not { } outcome)
            {
                RetryAfter(_random.Next(MinBackoff, MaxBackoff));
                return;
            }

            (call.Outcome, call.Answer, call.Failure, call.IsOpen) = (outcome.Outcome, outcome.Answer, outcome.Failure, false);
            ended();
        }

        void RetryAfter(TimeSpan delay) => world.After(delay, "client", () =>
        {
            if (attempt == _attempt)
                Send(call, ended);
        });
    }

    /// <summary>Returns the final outcome that a reply reports, or null if the call should be retried.</summary>
    private static (Outcome Outcome, Answer Answer, Exception? Failure)? Classify(object answer) => answer switch
    {
        Status.Failure { Cause: SmrCommandFailedException failed } => (Outcome.Done, Answer.Failure(failed.Message), failed),
        Status.Failure { Cause: SmrRejectedException { Reason: SmrRejection.TooLarge or SmrRejection.NotSerializable or SmrRejection.NotHandled } misuse } =>
            (Outcome.Refused, default, misuse),
        Status.Failure { Cause: SmrUnknownOutcomeException { Reason: not UnknownReason.TimedOut } unknown } =>
            (Outcome.Unknown, default, unknown),
        Status.Failure => null,

        // An actor receives a null reply as Done.
        Done => (Outcome.Done, Answer.Reply(null), null),
        _ => (Outcome.Done, Answer.Reply(answer), null),
    };
}
