using Akka.Actor;
using Akka.Smr.Coordination.Clients;

namespace Akka.Smr.Coordination.Sessions;

/// <summary>A session that signals that its owner is alive. Keys written with the session are deleted when it ends.</summary>
/// <remarks>
/// While this process is running, the session ends locally before the group can expire it, according to the monotonic clock and with a
/// margin for clock drift. A request that was sent before a process pause may still arrive later. Guard operations that a former holder
/// must not perform with a <see cref="Keys.KeyEntry.ModRevision"/> as fencing token.
/// </remarks>
public sealed class Session : IAsyncDisposable
{
    private readonly CancellationTokenSource _ended = new();
    private readonly StoreClient _store;
    private readonly NodeTime _time;
    private readonly IActorRef _manager;
    private long _endsAt;

    internal Session(long id, SessionOpening opening, StoreClient store, NodeTime time, IActorRef manager)
    {
        (Id, TimeToLive, LockDelay) = (id, opening.TimeToLive, opening.LockDelay);
        (_store, _time, _manager) = (store, time, manager);
        Ended = _ended.Token;
    }

    /// <summary>The session id, which is never reused.</summary>
    public long Id { get; }

    /// <summary>The time that the session survives without a keep-alive.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>The time for which the session's keys remain after it expires without being closed.</summary>
    public TimeSpan LockDelay { get; }

    /// <summary>
    /// Cancelled when the session is closed. While this process is running, it is also cancelled before the group can expire the session,
    /// and thus before another holder can acquire what the session held. After a process pause the cancellation takes a moment, whereas
    /// <see cref="IsAlive"/> is false immediately.
    /// </summary>
    public CancellationToken Ended { get; }

    /// <summary>True if, according to the current clock, the group certainly still has the session.</summary>
    public bool IsAlive => !Ended.IsCancellationRequested && _time.Now < EndsAt;

    /// <summary>
    /// The time at which the session ends locally unless a keep-alive is acknowledged first, on the node's monotonic clock. Written only by
    /// the session manager.
    /// </summary>
    internal TimeSpan EndsAt
    {
        get => new(Volatile.Read(ref _endsAt));
        set => Volatile.Write(ref _endsAt, value.Ticks);
    }

    /// <summary>
    /// Closes the session, which deletes its keys immediately. Completes when the group confirms, and never fails. It also completes if the
    /// group is unreachable for twice the time to live; the session then expires on its own, which requires the group to have a leader.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        End();
        var closed = _store.Promise<bool>(CancellationToken.None);
        _manager.Tell(new SessionClosing(this, closed), ActorRefs.NoSender);
        try
        {
            await closed.Task.ConfigureAwait(false);
        }
        catch (SmrUnknownOutcomeException)
        {
            // The actor system has terminated. The session will expire.
        }
    }

    /// <summary>Ends the session locally, regardless of its state in the group.</summary>
    internal void End() => _time.Cancel(_ended);
}
