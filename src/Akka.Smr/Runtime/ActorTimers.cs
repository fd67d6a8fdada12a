using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// The timers of one actor, as <see cref="IWithTimers"/> gives them, but on the <see cref="DedicatedThreadScheduler"/>: they go off while an application
/// blocks .NET's thread pool. What was called off or started anew never reaches the actor, even if it lies in the mailbox already.
/// <para>
/// For that the actor asks <see cref="Admit"/> about each message, in <c>AroundReceive</c>; a persistent one in <c>OnCommand</c>, where
/// messages come that Akka had stashed. When it stops it calls <see cref="CancelAll"/>.
/// </para>
/// </summary>
internal sealed class ActorTimers(IActorContext context)
{
    private readonly IScheduler _scheduler = DedicatedThreadScheduler.Of(context.System);
    private readonly IActorRef _self = context.Self;
    private readonly Dictionary<object, Ring> _rings = [];

    /// <summary>Sends the actor a message of its own after a delay, in place of what is still to come under the same key. A delay that is over is none.</summary>
    public void StartSingleTimer(object key, object message, TimeSpan delay)
    {
        Cancel(key);
        var ring = new Ring(key, message);
        _rings.Add(key, ring);
        ring.Timer = _scheduler.ScheduleTellOnceCancelable(delay > TimeSpan.Zero ? delay : TimeSpan.Zero, _self, ring, _self);
    }

    /// <summary>Whether a message is still to come under this key.</summary>
    public bool IsTimerActive(object key) => _rings.ContainsKey(key);

    /// <summary>Calls off what is to come under this key, if there is anything.</summary>
    public void Cancel(object key)
    {
        if (_rings.Remove(key, out var ring))
            ring.Timer?.Cancel();
    }

    /// <summary>Calls off everything.</summary>
    public void CancelAll()
    {
        foreach (var ring in _rings.Values)
            ring.Timer?.Cancel();
        _rings.Clear();
    }

    /// <summary>
    /// Whether the actor is to see a message: false for that of a timer that was called off. Of one that has gone off, the actor's own message
    /// takes the place; any other stays as it is.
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

    // A class and no record, for each is another one.
    private sealed class Ring(object key, object message) : ILocalMessage, IWrappedMessage
    {
        public object Key => key;

        public object Message => message;

        public ICancelable? Timer { get; set; }

        public override string ToString() => $"{message} ({key})";
    }
}
