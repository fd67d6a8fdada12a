using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// The queue of commands. A command in the proxy's own session gets its sequence number when it is first sent, so that all numbers in
/// flight lie within the session's window and none is wasted. Until then it waits in a separate queue.
/// </summary>
internal sealed class CommandQueue(Backoff backoff, ProxySession session) : RequestQueue(backoff, consistency: null)
{
    private readonly PriorityQueue<PendingRequest, long> _unnumbered = new();

    public override int Count => base.Count + _unnumbered.Count;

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
        if (request.Kind == RequestKind.OwnSession && request.Sequence == 0)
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
        var ready = base.Peek();
        while (ready is not null && IsOfAnotherSession(ready))
        {
            base.TakeNext().DetachFromSession();
            Enqueue(ready);
            ready = base.Peek();
        }

        return Older(ready, session.HasRoom ? Head(_unnumbered) : null);
    }

    public override PendingRequest TakeNext()
    {
        if (Peek() is not { Kind: RequestKind.OwnSession, Sequence: 0 })
            return base.TakeNext();
        var request = Dequeue(_unnumbered);
        var sequence = session.Next();
        request.Wrap(session.Id, sequence, session.LowWater);
        request.SessionOrigin = session.Origin;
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
