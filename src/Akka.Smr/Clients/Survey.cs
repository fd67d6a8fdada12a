using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// Repeats an idempotent request to several nodes until each has answered or the time is up. It then gives the caller the replies so far,
/// and stops. Subclasses send the request and keep the replies.
/// </summary>
/// <typeparam name="TNode">Identifies a node.</typeparam>
/// <param name="caller">Is answered exactly once; with a rejection if the survey is stopped early.</param>
/// <param name="interval">The time between two requests to the same node.</param>
/// <param name="timeout">The time from the first request to the end.</param>
/// <param name="delay">The time before the first request.</param>
internal abstract class Survey<TNode>(RequestCompletion caller, TimeSpan interval, TimeSpan timeout, TimeSpan delay = default) : TimerActor
{
    private bool _isAnswered;

    private enum Signal
    {
        Send,
        Deadline,
    }

    /// <summary>The nodes whose answer is still needed.</summary>
    protected abstract IEnumerable<TNode> Awaited { get; }

    protected virtual bool IsComplete => !Awaited.Any();

    protected abstract void Ask(TNode node);

    protected abstract void OnReply(object message);

    /// <summary>Returns the value for the caller. It is called once, at the end.</summary>
    protected abstract object Conclude();

    protected override void PreStart()
    {
        Timers.StartSingleTimer(Signal.Deadline, delay + timeout);
        if (delay > TimeSpan.Zero)
            Timers.StartSingleTimer(Signal.Send, delay);
        else
            OnReceive(Signal.Send);
    }

    protected sealed override void PostStop()
    {
        if (!_isAnswered)
            caller.Answer(Results.Rejected(SmrRejection.NodeLeaving, "This node stopped before the other nodes had answered."));
    }

    protected sealed override void OnReceive(object message)
    {
        if (message is Signal.Send)
            AskAwaited();
        else if (message is not Signal.Deadline)
            OnReply(message);

        if (message is Signal.Deadline || IsComplete)
            Finish();
    }

    private void AskAwaited()
    {
        foreach (var node in Awaited)
            Ask(node);
        Timers.StartSingleTimer(Signal.Send, interval);
    }

    private void Finish()
    {
        if (_isAnswered)
            return;
        var result = Results.Done(Conclude(), default);
        _isAnswered = true;
        Context.Stop(Self);
        caller.Answer(result);
    }
}
