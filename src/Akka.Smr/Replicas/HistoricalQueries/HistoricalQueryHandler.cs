using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Monitoring;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.Replicas.HistoricalQueries;

/// <summary>Runs historical queries one at a time, because each needs memory for a second state and takes as long as a recovery.</summary>
internal sealed class HistoricalQueryHandler(
    IReplicaIncarnation incarnation, Props stateMachine, IActorRef store, ReplicaSnapshots snapshots, QueryHandler queries,
    ReplicaTables tables, IActorRef liveMachine, StuckHandlerMonitor stuckHandlers) : ReplicaComponent
{
    private const string NoHistory =
        "The group keeps its state on disk, which holds only the current state, so StateAt is not supported. Keep the history that you "
        + "need in a table, or publish events.";

    private readonly ReplicaContext _host = incarnation.Host;
    private IActorRef? _copy;
    private Waiter _requester;

    public override void Register(ComponentRoutes routes)
    {
        routes.On<PastQuery>(OnQuery);
        routes.From<HistoricalQueryAnswered>(IsFrom, OnAnswered);
        routes.From<GetPastCheckpoint>(IsFrom, request => liveMachine.Tell(request, _host.Me));
        routes.From<HandlerStuck>(IsFrom, stuckHandlers.OnHistoricalStuck);
        routes.From<HandlerReturned>(IsFrom, _ => stuckHandlers.OnHistoricalEnded());
    }

    /// <summary>Refuses the running query when the incarnation ends.</summary>
    public override void Stop()
    {
        if (_copy is not null)
            _host.Replies.Refuse(_requester, RefusalReason.Halted);
        _copy = null;
    }

    private void OnQuery(PastQuery request)
    {
        var requester = new Waiter(_host.Sender, request.Request.Id);
        if (incarnation.IsWitness)
            _host.Replies.Refuse(requester, RefusalReason.NotLeader);
        else if (tables.HoldState)
            _host.Replies.Add(requester, CommandRunner.TextOutcome(ReplyKind.Invalid, EntryId.Zero, NoHistory));
        else if (_copy is not null)
            _host.Replies.Refuse(requester, RefusalReason.Overloaded);
        else if (IndexOf(request.At) is not { } index)
            RequestRetry(requester, incarnation.Core.AppliedIndex);
        else
            Start(requester, index, request.Request, incarnation.Forks.ErrorFor(request.At.Index));
        incarnation.SendAnswers();
    }

    /// <summary>Returns true if the sender is the temporary state machine of the running query.</summary>
    private bool IsFrom(IActorRef sender) => sender.Equals(_copy);

    /// <summary>Handles the result or failure of the temporary state machine.</summary>
    private void OnAnswered(HistoricalQueryAnswered answer)
    {
        stuckHandlers.OnHistoricalEnded();
        _copy = null;
        if (answer.Outcome is { } outcome)
            _host.Replies.Add(_requester, outcome);
        else
            _host.Replies.Add(
                _requester.Proxy, new Reply(
                    _requester.Request, ReplyKind.PastUnreadable, EntryId.Zero, RefusalReason.None, Encoding.UTF8.GetBytes(answer.Fault)));
        incarnation.SendAnswers();
    }

    /// <summary>Returns the last index that belongs to the requested state; null if this replica does not know it yet.</summary>
    private LogIndex? IndexOf(StateAt at)
    {
        var applied = incarnation.Core.AppliedIndex;
        if (at.Time is not { } time)
            return at.Index <= applied.Value ? new LogIndex(at.Index) : null;

        // An entry with a later time proves that the state is complete. Without one, it must be known that no earlier entry is still to
        // come.
        var (last, compacted) = (applied, incarnation.Core.LogBase.Index);
        while (incarnation.Core.Read(last, last, 1).Span is [var entry] && entry.UtcTicks > time.UtcTicks)
            last = last.Previous;
        if (last == applied && !queries.IsCompleteAsOf(time.UtcTicks))
            return null;
        return last > compacted ? last : new LogIndex(Math.Max(0, compacted.Value - 1));
    }

    /// <summary>Asks the leader for its progress, and tells the requester to retry.</summary>
    private void RequestRetry(Waiter requester, LogIndex reached)
    {
        queries.Refresh();
        _host.Replies.Add(
            requester.Proxy, new Reply(requester.Request, ReplyKind.TooOld, new EntryId(reached, Term.Zero), RefusalReason.None, default));
    }

    private void Start(Waiter requester, LogIndex index, Request query, string? lost)
    {
        var kept = snapshots.Kept;
        kept.DropBefore(incarnation.Core.LogBase.Index);
        if (kept.Before(index) is not { } snapshot)
        {
            var (first, reason) = (kept.First ?? LogIndex.Zero, Encoding.UTF8.GetBytes(lost ?? ""));
            _host.Replies.Add(
                requester.Proxy,
                new Reply(requester.Request, ReplyKind.PastGone, new EntryId(first, Term.Zero), RefusalReason.None, reason));
            return;
        }

        // The replay runs the handlers again, so even the leader needs the receipts.
        var log = incarnation.Core.Read(snapshot.Id.Index.Next, incarnation.Core.LastEntry.Index, int.MaxValue);
        var receipts = Receipt.AllIn(log.Span);
        if (index > queries.Unconfirmed.Confirmed && !receipts.Exists(receipt => receipt.Last >= index.Value))
        {
            RequestRetry(requester, queries.Unconfirmed.Confirmed);
            return;
        }

        _requester = requester;
        var entries = log[..(int)(index.Value - snapshot.Id.Index.Value)];
        _copy = _host.Context.ActorOnSameDispatcher(
            HistoricalStateMachine.Props(_host.Settings, stateMachine, snapshot, store, entries, new ExpectResults(receipts), query));

        // Send a keep-alive, because the query may take a while.
        requester.Proxy.Tell(new ReplyBatch([], null, null, TimeSpan.Zero), _host.Me);
    }
}
