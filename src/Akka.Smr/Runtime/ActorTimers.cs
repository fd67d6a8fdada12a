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
    private readonly Dictionary<object, Ring> _rings = [];

    /// <summary>
    /// Sends the actor a message after a delay, replacing any pending timer with the same key. A negative delay counts as zero.
    /// </summary>
    public void StartSingleTimer(object key, object message, TimeSpan delay)
    {
        Cancel(key);
        var ring = new Ring(key, message);
        _rings.Add(key, ring);
        ring.Timer = _scheduler.ScheduleTellOnceCancelable(delay > TimeSpan.Zero ? delay : TimeSpan.Zero, _self, ring, _self);
    }

    /// <summary>Returns true if a timer with this key is pending.</summary>
    public bool IsTimerActive(object key) => _rings.ContainsKey(key);

    /// <summary>Cancels the timer with this key, if there is one.</summary>
    public void Cancel(object key)
    {
        if (_rings.Remove(key, out var ring))
            ring.Timer?.Cancel();
    }

    /// <summary>Cancels all timers.</summary>
    public void CancelAll()
    {
        foreach (var ring in _rings.Values)
            ring.Timer?.Cancel();
        _rings.Clear();
    }

    /// <summary>
    /// Returns false for the message of a cancelled timer, which the actor must ignore. For a timer that has fired, replaces the wrapper
    /// with the actor's own message. Other messages pass unchanged.
    /// </summary>
    public bool Admit(ref object message)
    {
        if (message is not Ring ring)
            return true;
        if (!_rings.TryGetValue(ring.Key, out var present) || present != ring)
            return false;
        _rings.Remove(ring.Key);
        message = ring.Message;
        return true;
    }

    // A class rather than a record, because instances are compared by reference.
    private sealed class Ring(object key, object message) : ILocalMessage, IWrappedMessage
    {
        public object Key => key;

        public object Message => message;

        public ICancelable? Timer { get; set; }

        public override string ToString() => $"{message} ({key})";
    }
}
