using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Clients;

/// <summary>
/// The part of a <see cref="GroupProxy"/> in the shutdown of its node: it rejects new requests, and delays the shutdown until all pending
/// requests are answered.
/// </summary>
internal sealed class ProxyShutdown(GroupSettings settings, IActorRef proxy, ArchiveContext archives)
{
    private IActorRef? _requester;
    private bool _hasStarted;

    /// <summary>Returns true if a new request must be rejected.</summary>
    public bool Rejects(MessageKind intent) => _hasStarted && !(intent == MessageKind.Query && archives.IsStopping);

    /// <summary>Handles <see cref="PrepareToLeave"/>. Returns false if the proxy keeps serving and has confirmed at once.</summary>
    public bool Start(IActorRef requester)
    {
        if (settings.AnswersWhileLeaving)
        {
            requester.Tell(ReadyToLeave.Instance, proxy);
            return false;
        }

        (_hasStarted, _requester) = (true, requester);
        return true;
    }

    /// <summary>Confirms a requested shutdown, once, when no request is pending.</summary>
    public void ConfirmIfDrained(int pendingRequests)
    {
        if (_requester is null || pendingRequests > 0)
            return;
        _requester.Tell(ReadyToLeave.Instance, proxy);
        _requester = null;
    }
}
