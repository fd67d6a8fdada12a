using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Serves linearizable reads without writing to the log (§6.4). A read gets the commit index of the moment when its processing started,
/// once a quorum has answered a heartbeat round sent after that moment. Reads that arrive in the meantime share the next round. If a
/// follower may have applied a later index, the read gets that one, and waits until it is committed; see <see cref="Announcements"/>.
/// </summary>
internal sealed class ReadIndex(RaftState state, Followers followers, HeartbeatRounds rounds, Announcements announcements)
{
    private readonly Queue<PendingRead> _confirming = new();
    private readonly Queue<PendingRead> _waiting = new();

    // Reads that need no round, and wait only for their index.
    private readonly Queue<PendingRead> _committing = new();
    private int _count;

    /// <summary>True if no read is pending.</summary>
    public bool IsIdle => _count == 0;

    public void Add(ReadOnlyMemory<long> waiters, bool needsRound = true)
    {
        if (_count + waiters.Length > state.Options.MaxPendingReads)
            state.Effects.Add(Effect.ReadFailed(waiters, RefusalReason.Overloaded, state.Self));
        else
            Enqueue(new PendingRead { Waiters = waiters, Count = waiters.Length, Since = state.Now.Monotonic }, needsRound);
    }

    public void Add(Identity from, ReadIndexRequest request, bool needsRound = true)
    {
        var read = new PendingRead
        {
            From = from,
            Incarnation = request.Incarnation,
            Context = request.Context,
            Count = 1,
            Since = state.Now.Monotonic
        };
        if (_count + 1 > state.Options.MaxPendingReads)
            Fail(read, RefusalReason.Overloaded);
        else
            Enqueue(read, needsRound);
    }

    /// <summary>Serves local reads without a round, under the lease.</summary>
    public void Serve(ReadOnlyMemory<long> waiters)
    {
        if (announcements.Visible == state.Commit)
            state.Effects.Add(Effect.ReadReady(waiters, state.Commit));
        else
            Add(waiters, needsRound: false);
    }

    /// <summary>Serves a follower's read without a round, under the lease or because leader and follower form a quorum.</summary>
    public void Serve(Identity from, ReadIndexRequest request)
    {
        if (announcements.Visible > state.Commit)
            Add(from, request, needsRound: false);
        else
            state.Send(from, new ReadIndexResponse(request.Incarnation, request.Context, true, state.Commit));
    }

    /// <summary>
    /// Confirms pending reads and starts the next round if needed. No read is served before the leader has committed in its own term
    /// (§6.4).
    /// </summary>
    public void Advance(bool hasCommittedInTerm)
    {
        if (_count == 0 || !hasCommittedInTerm)
            return;

        Confirm(_confirming);
        Confirm(_committing);
        if (_confirming.Count > 0 || _waiting.Count == 0)
            return;

        var round = rounds.Current + 1;
        while (_waiting.TryDequeue(out var read))
        {
            read.Index = announcements.Visible;
            read.Round = round;
            _confirming.Enqueue(read);
        }

        rounds.Send(isTick: false);
        Confirm(_confirming);
    }

    public void OnTick()
    {
        ExpireFrom(_confirming);
        ExpireFrom(_waiting);
        ExpireFrom(_committing);
    }

    public void FailAll()
    {
        while (_confirming.TryDequeue(out var read) || _waiting.TryDequeue(out read) || _committing.TryDequeue(out read))
            Fail(read, RefusalReason.NotLeader);
        _count = 0;
    }

    public ReadIndex Clone(RaftState into, Followers table, HeartbeatRounds time, Announcements announced)
    {
        var clone = new ReadIndex(into, table, time, announced) { _count = _count };
        foreach (var read in _confirming)
            clone._confirming.Enqueue(read with { });
        foreach (var read in _waiting)
            clone._waiting.Enqueue(read with { });
        foreach (var read in _committing)
            clone._committing.Enqueue(read with { });
        return clone;
    }

    public void Encode(IStateWriter writer)
    {
        Encode(_waiting, writer);
        Encode(_confirming, writer);
        Encode(_committing, writer);
        writer.Write(announcements.Visible.Value);
    }

    private static void Encode(Queue<PendingRead> reads, IStateWriter writer)
    {
        writer.Write(reads.Count);
        foreach (var read in reads)
        {
            writer.WriteMember(read.From);
            writer.Write(read.Incarnation);
            writer.Write(read.Context);
            foreach (var waiter in read.Waiters.Span)
                writer.Write(waiter);
            writer.Write(read.Index.Value);
            writer.Write(read.Round);
        }
    }

    private void Enqueue(PendingRead read, bool needsRound)
    {
        _count += read.Count;
        if (needsRound)
            _waiting.Enqueue(read);
        else
            _committing.Enqueue(read with { Index = announcements.Visible });
    }

    private void Confirm(Queue<PendingRead> reads)
    {
        if (reads.Count == 0)
            return;
        var answered = followers.AnsweredRound(rounds.Current);
        while (reads.TryPeek(out var read) && read.Round <= answered && read.Index <= state.Commit)
        {
            reads.Dequeue();
            _count -= read.Count;
            if (read.From == Identity.None)
                state.Effects.Add(Effect.ReadReady(read.Waiters, read.Index));
            else
                state.Send(read.From, new ReadIndexResponse(read.Incarnation, read.Context, true, read.Index));
        }
    }

    private void ExpireFrom(Queue<PendingRead> reads)
    {
        while (reads.TryPeek(out var read) && state.Now.Monotonic - read.Since >= state.Options.ReadTimeout)
        {
            reads.Dequeue();
            _count -= read.Count;
            Fail(read, RefusalReason.TimedOut);
        }
    }

    private void Fail(PendingRead read, RefusalReason reason)
    {
        if (read.From == Identity.None)
            state.Effects.Add(Effect.ReadFailed(read.Waiters, reason, state.Leader == state.Self ? Identity.None : state.Leader));
        else
            state.Send(read.From, new ReadIndexResponse(read.Incarnation, read.Context, false, LogIndex.Zero));
    }

    private sealed record PendingRead
    {
        public ReadOnlyMemory<long> Waiters { get; init; }

        public Identity From { get; init; }

        public long Incarnation { get; init; }

        public long Context { get; init; }

        public int Count { get; init; }

        public TimeSpan Since { get; init; }

        public LogIndex Index { get; set; }

        public long Round { get; set; }
    }
}
