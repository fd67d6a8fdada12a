using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Leases;

/// <summary>Acquires, monitors and releases one lease for this process, independently of how the lease is stored.</summary>
/// <remarks>
/// Acquiring returns true only after the group has acknowledged the claim, and false only if the group has reported another owner. Every
/// other outcome is a <see cref="LeaseException"/>.
/// </remarks>
internal sealed class LeaseHolder(string lease, string owner, LeaseTimes times, ILeaseStore door, TimeProvider clock)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    // Akka's singletons and shards learn that they hold the lease through a message to themselves. They would ignore a loss that is
    // reported before that message arrives.
    private static readonly TimeSpan AnswerArrives = TimeSpan.FromMilliseconds(100);

    private readonly AsyncLock _turns = new();
    private readonly Lock _change = new();
    private volatile Held? _held;

    /// <summary>True if the lease is certainly held now.</summary>
    public bool IsHeld => _held is { Session.IsAlive: true };

    /// <summary>The fencing token; null unless the lease is certainly held.</summary>
    public long? Token => _held is { Session.IsAlive: true } held ? held.Token : null;

    /// <summary>Tries to acquire the lease. If it is already held, it stays held and the new callback replaces the old one.</summary>
    /// <param name="lost">Invoked once if the lease is lost. Not invoked if it is released.</param>
    public async Task<bool> Acquire(Action<Exception>? lost)
    {
        using var patience = new CancellationTokenSource(times.Acquire, clock);
        var tries = new Tries();
        try
        {
            await _turns.Take(patience.Token).ConfigureAwait(false);
            try
            {
                return IsHeldOn(lost) || await Claim(lost, tries, patience.Token).ConfigureAwait(false);
            }
            finally
            {
                _turns.Pass();
            }
        }
        catch (Exception fault) when (fault is not LeaseException && patience.IsCancellationRequested)
        {
            throw new LeaseTimeoutException(
                $"Could not determine within {times.Acquire.TotalSeconds} s whether {owner} can acquire the lease \"{lease}\". {tries.Last?.Message ?? "No answer came."}",
                tries.Last ?? fault);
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
            await GiveBack().WaitAsync(times.Release, clock).ConfigureAwait(false);
            return true;
        }
        catch (Exception fault)
        {
            throw new LeaseException(
                $"{owner} has released the lease \"{lease}\", but the group has not confirmed it. Other owners can acquire it after {(times.TimeToLive + times.TimeToStop).TotalSeconds} s at the latest. {fault.Message}",
                fault);
        }
    }

    private async Task GiveBack()
    {
        // Let a pending acquisition finish first. Otherwise it could succeed after this release and hold the lease forever.
        await _turns.Take(CancellationToken.None).ConfigureAwait(false);
        Held? held;
        lock (_change)
        {
            held = _held;
            _held = null;
        }

        _turns.Pass();
        if (held is not null)
            await held.Session.Close().ConfigureAwait(false);
    }

    private async Task<bool> Claim(Action<Exception>? lost, Tries tries, CancellationToken patience)
    {
        ILeaseSession? session = null;
        try
        {
            for (var pause = FirstPause; ; pause = Backoff.Doubled(pause, 1, LongestPause))
            {
                try
                {
                    var before = await door.Read(lease, patience).ConfigureAwait(false);
                    if (before is not null && before.Name != owner)
                        return false;
                    session ??= await door.Open(times.TimeToLive, times.TimeToStop, patience).ConfigureAwait(false);
                    var token = await door.Claim(lease, owner, before?.Revision ?? 0, session, patience).ConfigureAwait(false);
                    if (token is { } mine && Begin(session, mine, lost))
                    {
                        session = null;
                        return true;
                    }
                }
                catch (Exception fault) when (!patience.IsCancellationRequested)
                {
                    tries.Last = fault;
                    if (fault is ConfigurationException or SmrRejectedException { Reason: SmrRejection.NodeLeaving })
                        throw new LeaseException($"{owner} cannot acquire the lease \"{lease}\": {fault.Message}", fault);
                }

                // A session that has ended in the meantime cannot be reused.
                if (session is { IsAlive: false })
                    session = Forget(session);
                await Task.Delay(pause, clock, patience).ConfigureAwait(false);
            }
        }
        finally
        {
            // A claim whose reply was lost may have been applied, or may be applied later. Closing its session removes it, so it blocks no
            // other owner.
            Forget(session);
        }
    }

    private bool Begin(ILeaseSession session, long token, Action<Exception>? lost)
    {
        var held = new Held(session, token) { Lost = lost };
        lock (_change)
        {
            if (!session.IsAlive)
                return false;
            _held = held;
        }

        session.Ended.UnsafeRegister(
            _ => End(held, $"the group has not acknowledged its keep-alives in time. No other owner can acquire it for {times.TimeToStop.TotalSeconds} s."), null);
        _ = Watch(held);
        return true;
    }

    private bool IsHeldOn(Action<Exception>? lost)
    {
        lock (_change)
        {
            if (_held is not { Session.IsAlive: true } held)
                return false;
            held.Lost = lost ?? held.Lost;
            return true;
        }
    }

    private async Task Watch(Held held)
    {
        try
        {
            await door.Overtaken(lease, held.Token, held.Session.Ended).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The lease was lost with its session, or released. If only the watch failed, the session still determines how long the lease
            // is held.
            return;
        }

        if (End(held, "it was deleted, or claimed by another process of the same name."))
            await held.Session.Close().ConfigureAwait(false);
    }

    /// <summary>Marks the lease as lost. Returns false if it had already been lost or released.</summary>
    private bool End(Held held, string reason)
    {
        Action<Exception>? lost;
        lock (_change)
        {
            if (_held != held)
                return false;
            _held = null;
            lost = held.Lost;
        }

        if (lost is not null)
            _ = Tell(lost, reason);
        return true;
    }

    private async Task Tell(Action<Exception> lost, string reason)
    {
        await Task.Delay(AnswerArrives, clock).ConfigureAwait(false);
        lost(new LeaseException($"{owner} has lost the lease \"{lease}\": {reason}"));
    }

    private static ILeaseSession? Forget(ILeaseSession? session)
    {
        if (session is not null)
            _ = session.Close().ContinueWith(static closed => closed.Exception, TaskScheduler.Default);
        return null;
    }

    /// <summary>The session and fencing token of a held lease.</summary>
    private sealed record Held(ILeaseSession Session, long Token)
    {
        /// <summary>The loss callback. Guarded by the lock.</summary>
        public Action<Exception>? Lost { get; set; }
    }

    /// <summary>Records the last failure of an acquisition.</summary>
    private sealed class Tries
    {
        public Exception? Last { get; set; }
    }
}
