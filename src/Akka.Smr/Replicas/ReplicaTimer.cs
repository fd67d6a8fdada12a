using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>
/// A timer that runs a component's callback in the replica's actor. It is its own message, so it needs no route. A cancelled or restarted
/// timer does not fire, even if it is already in the mailbox, and no timer fires after its incarnation has ended.
/// </summary>
internal sealed class ReplicaTimer(IReplicaIncarnation incarnation, Action callback) : ILocalMessage
{
    private readonly ReplicaContext _host = incarnation.Host;

    public bool IsActive => _host.Timers.IsTimerActive(this);

    /// <summary>Starts or restarts the timer. It fires once.</summary>
    public void Start(TimeSpan delay) => _host.Timers.StartSingleTimer(this, this, delay);

    public void Cancel() => _host.Timers.Cancel(this);

    /// <summary>Runs the callback after the messages that are now in the mailbox. This cannot be cancelled, and changes no delay.</summary>
    public void Post() => _host.Me.Tell(this, _host.Me);

    /// <summary>Called by the replica when it receives this timer.</summary>
    public void Fire()
    {
        if (!incarnation.HasEnded)
            callback();
    }

    public override string ToString() => $"{callback.Method.DeclaringType?.Name}.{callback.Method.Name}";
}
