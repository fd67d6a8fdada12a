using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// Per-actor timers like those of <see cref="IWithTimers"/>, but on the <see cref="DedicatedThreadScheduler"/>, so they fire even while the
/// application blocks the .NET thread pool. The message of a cancelled or restarted timer never reaches the actor, even if it is already in
/// the mailbox.
/// <para>The actor must pass each message to <see cref="Admit"/> in <c>AroundReceive</c>. A persistent actor does so in <c>OnCommand</c>,
/// which also receives the messages that Akka.NET has stashed. The actor calls <see cref="CancelAll"/> when it stops.</para>
/// </summary>
internal sealed class ActorTimers(IActorContext context)
{
    private readonly IScheduler _scheduler = DedicatedThreadScheduler.Of(context.System);
    private readonly IActorRef _self = context.Self;
    private readonly Dictionary<object, TimerMessage> _timers = [];

    /// <summary>
    /// Sends the actor a message after a delay, replacing any pending timer with the same key. A negative delay counts as zero.
    /// </summary>
    public void StartSingleTimer(object key, object message, TimeSpan delay)
    {
        Cancel(key);
        var timer = new TimerMessage(key, message);
        _timers.Add(key, timer);
        timer.Timer = _scheduler.ScheduleTellOnceCancelable(delay > TimeSpan.Zero ? delay : TimeSpan.Zero, _self, timer, _self);
    }

    /// <summary>Returns true if a timer with this key is pending.</summary>
    public bool IsTimerActive(object key) => _timers.ContainsKey(key);

    /// <summary>Cancels the timer with this key, if there is one.</summary>
    public void Cancel(object key)
    {
        if (_timers.Remove(key, out var timer))
            timer.Timer?.Cancel();
    }

    /// <summary>Cancels all timers.</summary>
    public void CancelAll()
    {
        foreach (var timer in _timers.Values)
            timer.Timer?.Cancel();
        _timers.Clear();
    }

    /// <summary>
    /// Returns false for the message of a cancelled timer, which the actor must ignore. For a timer that has fired, replaces the wrapper
    /// with the actor's own message. Other messages pass unchanged.
    /// </summary>
    public bool Admit(ref object message)
    {
        if (message is not TimerMessage timer)
            return true;
        if (!_timers.TryGetValue(timer.Key, out var present) || present != timer)
            return false;
        _timers.Remove(timer.Key);
        message = timer.Message;
        return true;
    }

    // A class rather than a record, because instances are compared by reference.
    private sealed class TimerMessage(object key, object message) : ILocalMessage, IWrappedMessage
    {
        public object Key => key;

        public object Message => message;

        public ICancelable? Timer { get; set; }

        public override string ToString() => $"{message} ({key})";
    }
}
