using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Leases;

/// <summary>One lease as this process has it, or not: the rules, whoever keeps it.</summary>
/// <remarks>
/// It never says yes before the group has acknowledged the claim, and no only if the group has said that another owner has it. All else is a
/// <see cref="LeaseException"/>.
/// </remarks>
internal sealed class LeaseHolder(string lease, string owner, LeaseTimes times, ILeaseStore door, TimeProvider clock)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    // Akka's singletons and shards learn that they have the lease by a message to themselves. A loss that came before it would mean nothing to them.
    private static readonly TimeSpan AnswerArrives = TimeSpan.FromMilliseconds(100);

    private readonly AsyncLock _turns = new();
    private readonly Lock _change = new();
    private volatile Held? _held;

    /// <summary>Whether it is certainly had at this moment.</summary>
    public bool IsHeld => _held is { Session.IsAlive: true };

    /// <summary>The fencing token; null unless the lease is certainly had.</summary>
    public long? Token => _held is { Session.IsAlive: true } held ? held.Token : null;

    /// <summary>Tries to have it. Had already, it is had on, and the new callback counts.</summary>
    /// <param name="lost">Told once if it is lost, and not if it is given back.</param>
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
                $"Nobody could say within {times.Acquire.TotalSeconds} s whether {owner} may have the lease \"{lease}\". {tries.Last?.Message ?? "No answer came."}",
                tries.Last ?? fault);
        }
    }

    /// <summary>Gives it back. Once this is called it is not had any more, whatever comes of it.</summary>
    /// <exception cref="LeaseException">The group has not said so in time: others can have it after <c>heartbeat-timeout</c> at the latest.</exception>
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
                $"{owner} has given up the lease \"{lease}\", and the group has not heard of it yet. Others can have it after {(times.TimeToLive + times.TimeToStop).TotalSeconds} s at the latest. {fault.Message}",
                fault);
        }
    }

    private async Task GiveBack()
    {
        // Whoever is about to have it shall have it first, or it would be had for ever by somebody who does not want it.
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
                        throw new LeaseException($"{owner} can't have the lease \"{lease}\": {fault.Message}", fault);
                }

                // One that has ended meanwhile is of no use any more.
                if (session is { IsAlive: false })
                    session = Forget(session);
                await Task.Delay(pause, clock, patience).ConfigureAwait(false);
            }
        }
        finally
        {
            // A claim whose answer was lost may have been done, or may yet be: it ends with its session, and is in nobody's way.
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
            _ => End(held, $"the group has not acknowledged its signs of life in time. Nobody else can have it for {times.TimeToStop.TotalSeconds} s."), null);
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
            // It was lost with its session, or given back. Where nobody watches any more, the session still says how long it is had.
            return;
        }

        if (End(held, "it was deleted, or claimed by another process of the same name."))
            await held.Session.Close().ConfigureAwait(false);
    }

    /// <summary>Whether this is what ends it.</summary>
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

    /// <summary>What a lease is had by.</summary>
    private sealed record Held(ILeaseSession Session, long Token)
    {
        /// <summary>Changed and read under the lock.</summary>
        public Action<Exception>? Lost { get; set; }
    }

    /// <summary>What has gone wrong so far.</summary>
    private sealed class Tries
    {
        public Exception? Last { get; set; }
    }
}
