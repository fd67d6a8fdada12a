using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// The queue of commands. A command in the proxy's own session gets its sequence number when it is first sent, so that all numbers in
/// flight lie within the session's window and none is wasted. Until then it waits in a separate queue.
/// </summary>
/// <remarks>
/// A command that would reach the log before its predecessor is held. That only saves useless entries: the group enforces the order.
/// </remarks>
internal sealed class CommandQueue(Backoff backoff, ProxySession session) : RequestQueue(backoff, consistency: null)
{
    private readonly PriorityQueue<PendingRequest, long> _unnumbered = new();
    private int _held;
    private long _sent;

    public override int Count => base.Count + CountOf(_unnumbered) + _held;

    /// <summary>The command that has waited longest to be sent, even if the session's window has no room for it.</summary>
    public PendingRequest? Oldest => Older(base.Peek(), Head(_unnumbered));

    /// <summary>
    /// True if the proxy must open a session for the waiting commands. It first waits for the replies to those of its previous session,
    /// which may return for a new number: later commands would overtake them.
    /// </summary>
    public bool NeedsSession => !session.IsOpen && Head(_unnumbered) is not null
        && !InflightBatches.Exists(static batch => batch.Attempts.Exists(AwaitsReplyInOwnSession));

    /// <summary>
    /// True if a command that the leader has deferred keeps the window from moving, while the sender of a later command holds locks. The
    /// former may be waiting for the latter.
    /// </summary>
    public bool BlocksLockHolder(PendingRequest deferred) =>
        deferred.Kind == RequestKind.OwnSession && deferred.SessionId == session.Id && deferred.Sequence == session.LowWater + 1
        && !session.HasRoom && _unnumbered.UnorderedItems.Any(static queued => queued.Element is { HoldsLocks: true, IsAnswered: false });

    public override void Enqueue(PendingRequest request)
    {
        if (IsUnnumbered(request))
        {
            request.IsQueued = true;
            _unnumbered.Enqueue(request, request.Arrival);
        }
        else
        {
            base.Enqueue(request);
        }
    }

    public override PendingRequest? Peek()
    {
        var next = PeekAny();
        for (; next is not null && WouldBeEarly(next); next = PeekAny())
        {
            _ = IsUnnumbered(next) ? Dequeue(_unnumbered) : base.TakeNext();
            (next.IsQueued, next.IsHeld) = (true, true);
            _held++;
        }

        return next;
    }

    /// <summary>Stops holding a request that is about to leave its lane, and its successor.</summary>
    public void OnLeavingLane(PendingRequest request)
    {
        Release(request);
        Release(request.Next);
    }

    public override PendingRequest TakeNext()
    {
        var request = IsUnnumbered(Peek()!) ? Dequeue(_unnumbered) : base.TakeNext();
        (request.SentAs, request.WasEarly) = (++_sent, false);
        Release(request.Next);
        if (!IsUnnumbered(request))
            return request;
        var sequence = session.Next();
        request.Wrap(session.Id, sequence, session.LowWater);
        request.SessionRootId = session.RootId;
        return request;
    }

    /// <summary>Removes and returns the commands of the proxy's session that have no sequence number yet, in order.</summary>
    public List<PendingRequest> TakeUnnumbered()
    {
        var all = new List<PendingRequest>();
        while (Head(_unnumbered) is not null)
            all.Add(Dequeue(_unnumbered));
        return all;
    }

    private PendingRequest? PeekAny()
    {
        var ready = base.Peek();
        while (ready is not null && IsOfAnotherSession(ready))
        {
            base.TakeNext().DetachFromSession();
            Enqueue(ready);
            ready = base.Peek();
        }

        return Older(ready, session.HasRoom ? Head(_unnumbered) : null);
    }

    private void Release(PendingRequest? request)
    {
        if (request is not { IsHeld: true })
            return;
        request.IsHeld = false;
        _held--;
        Enqueue(request);
    }

    private static bool WouldBeEarly(PendingRequest request) => request.Previous is { } previous
        && (previous.IsQueued || previous.SentAs == 0 || (request.WasEarly && previous.SentAs < request.SentAs));

    private static bool IsUnnumbered(PendingRequest request) => request is { Kind: RequestKind.OwnSession, Sequence: 0 };

    private static PendingRequest? Older(PendingRequest? one, PendingRequest? other) =>
        one is null || other?.Arrival < one.Arrival ? other : one;

    // A deferred command may wait for a lock that only a later command releases.
    private static bool AwaitsReplyInOwnSession(SendAttempt attempt) =>
        attempt is { IsDeferred: false, Request.Kind: RequestKind.OwnSession } && attempt.Request.Attempts.Contains(attempt);

    // A sequence number of an abandoned session is useless. A command that certainly did not run under it gets a new number. A command that
    // may have run keeps its number, and the group reports what it still knows about it.
    private bool IsOfAnotherSession(PendingRequest request) =>
        request.Kind == RequestKind.OwnSession && request.SessionId != session.Id && !request.InDoubt;
}
