using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.HistoricalQueries;

/// <summary>Runs historical queries one at a time, because each needs memory for a second state and takes as long as a recovery.</summary>
internal sealed class HistoricalQueryHandler(
    IReplicaIncarnation life, Props stateMachine, IActorRef store, ReplicaSnapshots snapshots, QueryHandler queries)
{
    private readonly ReplicaContext _host = life.Host;
    private IActorRef? _copy;
    private Waiter _asker;

    public void Take(PastQuery question)
    {
        var asker = new Waiter(_host.Sender, question.Request.Id);
        if (life.IsWitness)
            _host.Answers.Refuse(asker, RefusalReason.NotLeader);
        else if (_copy is not null)
            _host.Answers.Refuse(asker, RefusalReason.Overloaded);
        else if (IndexOf(question.At) is not { } index)
            AskAgain(asker);
        else
            Begin(asker, index, question.Request.Payload);
        life.SendAnswers();
    }

    /// <summary>Handles the result or failure of the temporary state machine.</summary>
    public void Answered(PastAnswered answer)
    {
        if (!_host.Sender.Equals(_copy))
            return;
        _copy = null;
        if (answer.Outcome is { } outcome)
            _host.Answers.Add(_asker, outcome);
        else
            _host.Answers.Add(_asker.Proxy, new Reply(_asker.Request, ReplyKind.PastUnreadable, EntryId.Zero, RefusalReason.None, Encoding.UTF8.GetBytes(answer.Fault)));
        life.SendAnswers();
    }

    /// <summary>Refuses the running query when the incarnation ends.</summary>
    public void RefuseAll()
    {
        if (_copy is not null)
            _host.Answers.Refuse(_asker, RefusalReason.Halted);
        _copy = null;
    }

    /// <summary>Returns the last index that belongs to the requested state; null if this replica does not know it yet.</summary>
    private LogIndex? IndexOf(StateAt at)
    {
        var applied = life.Core.AppliedIndex;
        if (at.Time is not { } time)
            return at.Index <= applied.Value ? new LogIndex(at.Index) : null;

        // An entry with a later time proves that the state is complete. Without one, it must be known that no earlier entry is still to
        // come.
        var entries = life.Core.Read(LogIndex.Zero, applied, int.MaxValue).Span;
        var last = entries.Length - 1;
        while (last >= 0 && entries[last].UtcTicks > time.UtcTicks)
            last--;
        if (last == entries.Length - 1 && !queries.IsCompleteAsOf(time.UtcTicks))
            return null;
        return last >= 0 ? entries[last].Index : new LogIndex(Math.Max(0, life.Core.LogBase.Index.Value - 1));
    }

    /// <summary>Asks the leader for its progress, and tells the requester to retry.</summary>
    private void AskAgain(Waiter asker)
    {
        queries.Refresh();
        _host.Answers.Add(asker.Proxy, new Reply(asker.Request, ReplyKind.TooOld, new EntryId(life.Core.AppliedIndex, Term.Zero), RefusalReason.None, default));
    }

    private void Begin(Waiter asker, LogIndex index, ReadOnlyMemory<byte> query)
    {
        var kept = snapshots.Kept;
        kept.Forget(life.Core.LogBase.Index);
        if (kept.Before(index) is not { } snapshot)
        {
            var first = kept.First ?? LogIndex.Zero;
            _host.Answers.Add(asker.Proxy, new Reply(asker.Request, ReplyKind.PastGone, new EntryId(first, Term.Zero), RefusalReason.None, default));
            return;
        }

        _asker = asker;
        var entries = life.Core.Read(snapshot.Id.Index.Next, index, int.MaxValue);
        _copy = _host.Context.ActorBeside(HistoricalStateMachine.Props(_host.Settings, stateMachine, snapshot, store, entries, query));

        // Send a keep-alive, because the query may take a while.
        asker.Proxy.Tell(new ReplyBatch([], null, null, TimeSpan.Zero), _host.Me);
    }
}
