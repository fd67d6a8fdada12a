using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Coordination.Leases;

/// <summary>Acquires, monitors and releases one lease for this process, independently of how the lease is stored.</summary>
/// <remarks>
/// Acquiring returns true only after the group has acknowledged the claim, and false only if the group has reported another owner. Every
/// other outcome is a <see cref="LeaseException"/>.
/// </remarks>
internal sealed class LeaseHolder(string lease, string owner, LeaseTimes times, ILeaseStore store, TimeProvider clock)
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    // Akka's singletons and shards learn that they hold the lease through a message to themselves. They would ignore a loss that is
    // reported before that message arrives.
    private static readonly TimeSpan LossNotificationDelay = TimeSpan.FromMilliseconds(100);

    private readonly AsyncLock _operationLock = new();
    private readonly Lock _lock = new();
    private volatile HeldLease? _held;

    /// <summary>True if the lease is certainly held now.</summary>
    public bool IsHeld => _held is { Session.IsAlive: true };

    /// <summary>The fencing token; null unless the lease is certainly held.</summary>
    public long? Token => _held is { Session.IsAlive: true } held ? held.Token : null;

    /// <summary>Tries to acquire the lease. If it is already held, it stays held and the new callback replaces the old one.</summary>
    /// <param name="lost">Invoked once if the lease is lost. Not invoked if it is released.</param>
    public async Task<bool> Acquire(Action<Exception>? lost)
    {
        using var cancellation = new CancellationTokenSource(times.Acquire, clock);
        var attempts = new AcquireAttempts();
        try
        {
            await _operationLock.Acquire(cancellation.Token).ConfigureAwait(false);
            try
            {
                return TryKeepHeld(lost) || await Claim(lost, attempts, cancellation.Token).ConfigureAwait(false);
            }
            finally
            {
                _operationLock.Release();
            }
        }
        catch (Exception fault) when (fault is not LeaseException && cancellation.IsCancellationRequested)
        {
            throw new LeaseTimeoutException(
                $"Could not determine within {times.Acquire.TotalSeconds} s whether {owner} can acquire the lease \"{lease}\". "
                + $"{attempts.Last?.Message ?? "No answer came."}",
                attempts.Last ?? fault);
        }
    }

    /// <summary>Releases the lease. After this call the lease is no longer held, whatever the outcome.</summary>
    /// <exception cref="LeaseException">
    /// The group did not confirm in time. Other owners can acquire the lease after <c>heartbeat-timeout</c> at the latest.
    /// </exception>
    public async Task<bool> Release()
    {
        try
        {
            await ReleaseCore().WaitAsync(times.Release, clock).ConfigureAwait(false);
            return true;
        }
        catch (Exception fault)
        {
            throw new LeaseException(
                $"{owner} has released the lease \"{lease}\", but the group has not confirmed it. Other owners can acquire it after "
                + $"{(times.TimeToLive + times.TimeToStop).TotalSeconds} s at the latest. {fault.Message}",
                fault);
        }
    }

    private async Task ReleaseCore()
    {
        // Let a pending acquisition finish first. Otherwise it could succeed after this release and hold the lease forever.
        await _operationLock.Acquire(CancellationToken.None).ConfigureAwait(false);
        HeldLease? held;
        lock (_lock)
        {
            held = _held;
            _held = null;
        }

        _operationLock.Release();
        if (held is not null)
            await held.Session.Close().ConfigureAwait(false);
    }

    private async Task<bool> Claim(Action<Exception>? lost, AcquireAttempts attempts, CancellationToken cancellation)
    {
        ILeaseSession? session = null;
        try
        {
            for (var backoff = InitialBackoff; ; backoff = Backoff.Doubled(backoff, 1, MaxBackoff))
            {
                try
                {
                    var before = await store.Read(lease, cancellation).ConfigureAwait(false);
                    if (before is not null && before.Name != owner)
                        return false;
                    session ??= await store.Open(times.TimeToLive, times.TimeToStop, cancellation).ConfigureAwait(false);
                    var token = await store.Claim(lease, owner, before?.Revision ?? 0, session, cancellation).ConfigureAwait(false);
                    if (token is { } claimedToken && TryMarkHeld(session, claimedToken, lost))
                    {
                        session = null;
                        return true;
                    }
                }
                catch (Exception fault) when (!cancellation.IsCancellationRequested)
                {
                    attempts.Last = fault;
                    if (fault is ConfigurationException
                        or SmrRejectedException { Reason: SmrRejection.NodeLeaving or SmrRejection.NotPrimary })
                        throw new LeaseException($"{owner} cannot acquire the lease \"{lease}\": {fault.Message}", fault);
                }

                // A session that has ended in the meantime cannot be reused.
                if (session is { IsAlive: false })
                    session = CloseInBackground(session);

                // A cancelled Task.Delay would continue on the thread pool, even in a simulation.
                await Task.Delay(backoff, clock, CancellationToken.None).WaitAsync(cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            // A claim whose reply was lost may have been applied, or may be applied later. Closing its session removes it, so it blocks no
            // other owner.
            CloseInBackground(session);
        }
    }

    private bool TryMarkHeld(ILeaseSession session, long token, Action<Exception>? lost)
    {
        var held = new HeldLease(session, token) { Lost = lost };
        lock (_lock)
        {
            if (!session.IsAlive)
                return false;
            _held = held;
        }

        session.Ended.UnsafeRegister(
            _ => MarkLost(
                held,
                $"the group has not acknowledged its keep-alives in time. "
                + $"No other owner can acquire it for {times.TimeToStop.TotalSeconds} s."), null);
        _ = Watch(held);
        return true;
    }

    private bool TryKeepHeld(Action<Exception>? lost)
    {
        lock (_lock)
        {
            if (_held is not { Session.IsAlive: true } held)
                return false;
            held.Lost = lost ?? held.Lost;
            return true;
        }
    }

    private async Task Watch(HeldLease held)
    {
        try
        {
            await store.WaitUntilClaimLost(lease, held.Token, held.Session.Ended).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The lease was lost with its session, or released. If only the watch failed, the session still determines how long the lease
            // is held.
            return;
        }

        if (MarkLost(held, "it was deleted, or claimed by another process of the same name."))
            await held.Session.Close().ConfigureAwait(false);
    }

    /// <summary>Marks the lease as lost. Returns false if it had already been lost or released.</summary>
    private bool MarkLost(HeldLease held, string reason)
    {
        Action<Exception>? lost;
        lock (_lock)
        {
            if (_held != held)
                return false;
            _held = null;
            lost = held.Lost;
        }

        if (lost is not null)
            _ = NotifyLost(lost, reason);
        return true;
    }

    private async Task NotifyLost(Action<Exception> lost, string reason)
    {
        await Task.Delay(LossNotificationDelay, clock).ConfigureAwait(false);
        lost(new LeaseException($"{owner} has lost the lease \"{lease}\": {reason}"));
    }

    private static ILeaseSession? CloseInBackground(ILeaseSession? session)
    {
        if (session is not null)
            _ = session.Close().ContinueWith(static closed => closed.Exception, TaskScheduler.Default);
        return null;
    }

    /// <summary>The session and fencing token of a held lease.</summary>
    private sealed record HeldLease(ILeaseSession Session, long Token)
    {
        /// <summary>The loss callback. Guarded by the lock.</summary>
        public Action<Exception>? Lost { get; set; }
    }

    /// <summary>Records the last failure of an acquisition.</summary>
    private sealed class AcquireAttempts
    {
        public Exception? Last { get; set; }
    }
}
