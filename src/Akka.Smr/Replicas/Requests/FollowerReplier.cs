using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// The follower's side of <c>follower-replies</c>. It answers the requests of a <see cref="ReplyDelegation"/> when it has applied their
/// entries. In any doubt it stays silent, and the proxy gets the leader's reply.
/// </summary>
internal sealed class FollowerReplier(IReplicaIncarnation incarnation, ulong code)
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly PriorityQueue<(Waiter Waiter, ulong Hash, bool HasSameCode), long> _byIndex = new();
    private bool _hasReportedOtherCode;

    /// <summary>True if the state machine must report its outcomes.</summary>
    public bool IsWaiting => _byIndex.Count > 0;

    public void OnDelegated(ReplyDelegation delegation)
    {
        foreach (var reply in delegation.Replies)
        {
            if (reply.Index > incarnation.Core.AppliedIndex.Value && _byIndex.Count < _host.Settings.Raft.MaxUncommittedEntries)
                _byIndex.Enqueue((new Waiter(_host.Sender, reply.Request), reply.Hash, delegation.Code == code), reply.Index);
        }
    }

    public void OnApplied(EntriesApplied applied)
    {
        var first = applied.UpTo.Value - applied.Outcomes.Length + 1;
        while (_byIndex.TryPeek(out var request, out var index) && index <= applied.UpTo.Value)
        {
            _byIndex.Dequeue();
            var at = new LogIndex(index);
            if (index < first || incarnation.Core.Read(at, at, 1).Span is not [var entry] || entry.Hash != request.Hash)
                continue;

            // A decision carries the leader's reply. Any other reply was computed here, and no receipt has confirmed it yet.
            var outcome = applied.Outcomes.Span[(int)(index - first)];
            if (entry.Kind != EntryKind.Decision && !request.HasSameCode)
                ReportOtherCode();
            else if (outcome.Kind is ReplyKind.Done or ReplyKind.Failed && !applied.IsAccepting && !_host.Replies.MustWithhold())
                _host.Replies.Add(request.Waiter, outcome);
        }
    }

    private void ReportOtherCode()
    {
        if (_hasReportedOtherCode)
            return;
        _hasReportedOtherCode = true;
        _host.Announce(
            LogLevel.InfoLevel,
            $"follower-replies has no effect on {_host.Settings.NodeName} while its build, its state machine's arguments, or the presence "
            + "of time zones or ICU differ from the leader's.");
    }
}
