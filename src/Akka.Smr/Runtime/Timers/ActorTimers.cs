using Akka.Actor;

namespace Akka.Smr.Runtime.Timers;

/// <summary>
/// Per-actor timers like those of <see cref="IWithTimers"/>, but on the <see cref="DedicatedThreadScheduler"/>, so they fire even while the
/// application blocks the .NET thread pool. The message of a cancelled or restarted timer never reaches the actor, even if it is already in
/// the mailbox.
/// <para>Derive from <see cref="TimerActor"/> to get them.</para>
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

    /// <summary>
    /// Starts a timer that carries no data, so the signal is both its key and its message. Each class declares its signals in a private
    /// enum, which keeps them apart from those of the actor's other components.
    /// </summary>
    public void StartSingleTimer<TSignal>(TSignal signal, TimeSpan delay)
        where TSignal : struct, Enum => StartSingleTimer(Boxed<TSignal>.Values[signal], Boxed<TSignal>.Values[signal], delay);

    /// <summary>Returns true if the timer of this signal is pending.</summary>
    public bool IsTimerActive<TSignal>(TSignal signal)
        where TSignal : struct, Enum => IsTimerActive(Boxed<TSignal>.Values[signal]);

    /// <summary>Returns true if a timer with this key is pending.</summary>
    public bool IsTimerActive(object key) => _timers.ContainsKey(key);

    /// <summary>Cancels the timer with this key, if there is one.</summary>
    public void Cancel(object key)
    {
        if (_timers.Remove(key, out var timer))
            timer.Cancel();
    }

    /// <summary>Cancels all timers.</summary>
    public void CancelAll()
    {
        foreach (var timer in _timers.Values)
            timer.Cancel();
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

    // Some actors check a timer for every request, so each signal is boxed only once.
    private static class Boxed<TSignal>
        where TSignal : struct, Enum
    {
        public static readonly Dictionary<TSignal, object> Values =
            Enum.GetValues<TSignal>().ToDictionary(static signal => signal, static signal => (object)signal);
    }

    // A class rather than a record, because instances are compared by reference.
    private sealed class TimerMessage(object key, object message) : ILocalMessage, IWrappedMessage
    {
        private const string Cancelled = "cancelled timer";

        public object Key { get; private set; } = key;

        public object Message { get; private set; } = message;

        public ICancelable? Timer { get; set; }

        /// <summary>Also releases the message, which may refer to a replica's discarded state. A scheduler keeps this object.</summary>
        public void Cancel()
        {
            Timer?.Cancel();
            (Key, Message) = (Cancelled, Cancelled);
        }

        public override string ToString() => $"{Message} ({Key})";
    }
}
