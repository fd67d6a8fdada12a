using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Queries of one life, from the proxies to the state machine: each goes there as soon as the state is as new as was asked for.</summary>
internal sealed class QueryHandler
{
    private readonly IReplicaIncarnation _life;
    private readonly IActorRef _machine;
    private readonly ReplicaContext _host;
    private readonly CommandHandler _requests;
    private readonly ReplySender _answers;
    private readonly SortedDictionary<long, Query> _queries = [];
    private readonly List<long> _reads = [];
    private readonly List<long> _leaseReads = [];
    private readonly List<(LogIndex Index, PendingQuery[] Queries, Action<LogIndex?>? Then)> _confirmed = [];

    // Those that ask for an index alone, by the index and their numbers.
    private readonly SortedSet<(long Index, long Number)> _awaiting = [];
    private readonly StalenessTracker _freshness = new();

    // Those who want no answer, but to know when this replica has it all.
    private readonly Dictionary<long, Action<LogIndex?>> _curious = [];

    // Up to here the state machine was given entries.
    private LogIndex _handedOut;

    public QueryHandler(IReplicaIncarnation life, CommandHandler requests, IActorRef machine)
    {
        _life = life;
        _machine = machine;
        _host = life.Host;
        _requests = requests;
        _answers = life.Host.Answers;
        _handedOut = life.Core.SnapshotId.Index;
        _freshness.Applied(_handedOut);
        Progress = new AppliedIndexWaiters(life, _handedOut);
    }

    /// <summary>Those who wait for whatever is applied next.</summary>
    public AppliedIndexWaiters Progress { get; }

    /// <summary>The indexes that the group never has, since it was restored: who asks for one has it from the old group.</summary>
    public RestoreIndexGap Lost { get; set; }

    private readonly record struct Query(Waiter Waiter, ReadOnlyMemory<byte> Payload)
    {
        /// <summary>See <see cref="PendingQuery.Refusal"/>.</summary>
        public string? Refusal { get; init; }

        /// <summary>The index that is all it asks for; zero if that is for the leader to say.</summary>
        public long LeastIndex { get; init; }
    }

    public void Take(QueryBatch batch)
    {
        if (_life.IsWitness)
        {
            // It has no state to ask.
            foreach (var request in batch.Requests)
                _answers.Refuse(new Waiter(_host.Sender, request.Id), RefusalReason.NotLeader);
            _life.SendAnswers();
            return;
        }

        if (batch.Consistency == ReadConsistency.Local)
        {
            var queries = new PendingQuery[batch.Requests.Count];
            for (var i = 0; i < queries.Length; i++)
                queries[i] = new PendingQuery(Remember(batch.Requests[i]), batch.Requests[i].Payload);
            Run(queries);
            return;
        }

        var reads = batch.Consistency == ReadConsistency.Lease ? _leaseReads : _reads;
        List<PendingQuery> answerable = [];
        foreach (var request in batch.Requests)
        {
            if (request.Bound is { } old && Lost.Contains(old.Index))
                _answers.Add(_host.Sender, new Reply(request.Id, ReplyKind.Invalid, EntryId.Zero, RefusalReason.None, Encoding.UTF8.GetBytes(
                    $"Index {old.Index} is not in this group: it was restored from a backup as of index {Lost.After}, and what came later is lost.")));
            else if (request.Bound is { } bound && IsWithin(bound))
                answerable.Add(new PendingQuery(Remember(request), request.Payload));
            else if (request.Bound is not null && batch.IsForNow)
                _answers.Add(_host.Sender, new Reply(request.Id, ReplyKind.TooOld, EntryId.Zero, RefusalReason.None, default));
            else
                reads.Add(Remember(request));
        }

        if (answerable.Count > 0)
            Run(answerable.ToArray());
        if (answerable.Count < batch.Requests.Count)
            _requests.FlushLater();
    }

    /// <summary>What is remembered of a session's command that can't be run now is asked like any linearizable query.</summary>
    public void Recall(Waiter waiter, ReadOnlyMemory<byte> command, string refusal)
    {
        var number = _life.NextNumber();
        _queries.Add(number, new Query(waiter, command) { Refusal = refusal });
        _reads.Add(number);
    }

    /// <inheritdoc cref="StalenessTracker.IsCompleteAsOf" />
    public bool IsCompleteAsOf(long utcTicks) => _freshness.IsCompleteAsOf(utcTicks);

    /// <summary>Asks how far the leader is, for nobody.</summary>
    public void Refresh()
    {
        _reads.Add(_life.NextNumber());
        _requests.FlushLater();
    }

    /// <summary>
    /// Says up to which index this replica has the log, as soon as that includes all that was acknowledged before now; null if there is no leader to
    /// ask.
    /// </summary>
    public void WhenCurrent(Action<LogIndex?> then)
    {
        var number = _life.NextNumber();
        _curious.Add(number, then);
        _reads.Add(number);
        _requests.FlushLater();
    }

    /// <summary>Has the core confirm what has come.</summary>
    public void Flush()
    {
        Flush(_reads, ReadMode.ReadIndex);
        Flush(_leaseReads, ReadMode.Lease);
    }

    /// <summary>The state machine was told to go up to here, so that it answers what is asked from now on as of then.</summary>
    public void HandedOut(LogIndex index)
    {
        _handedOut = index;
        _freshness.Applied(index);
        Serve();
        Progress.Reached(index);
    }

    /// <summary>The core can't confirm them.</summary>
    public void Refuse(ReadOnlyMemory<long> numbers, RefusalReason reason)
    {
        _freshness.Failed(numbers.Span[0]);
        foreach (var number in numbers.Span)
        {
            if (_curious.Remove(number, out var then))
                then(null);
            if (!_queries.TryGetValue(number, out var failed) || IsWithTheMachine(number, failed))
                continue;
            _awaiting.Remove((failed.LeastIndex, number));
            _queries.Remove(number);
            _answers.Refuse(failed.Waiter, reason);
        }
    }

    /// <summary>The core says from which index on they may be answered.</summary>
    public void Confirm(ReadOnlyMemory<long> numbers, LogIndex index)
    {
        _freshness.Answered(numbers.Span[0], index);
        var queries = new List<PendingQuery>(numbers.Length);
        foreach (var number in numbers.Span)
        {
            if (_curious.Remove(number, out var then))
                _confirmed.Add((index, [], then));
            if (!_queries.TryGetValue(number, out var query) || IsWithTheMachine(number, query))
                continue;

            // One that asks for an index alone waits for no more than that. But an index beyond this one may never come: its query is
            // answered by what there is, and the proxy sees that it is less.
            if (query.LeastIndex > index.Value)
                _awaiting.Remove((query.LeastIndex, number));
            else if (query.LeastIndex > 0)
                continue;
            queries.Add(new PendingQuery(number, query.Payload) { Refusal = query.Refusal });
        }

        if (queries.Count > 0)
            _confirmed.Add((index, queries.ToArray(), null));
        Serve();
    }

    /// <summary>The state machine has answered.</summary>
    public void Answer(QueriesRun run)
    {
        for (var i = 0; i < run.Queries.Length; i++)
        {
            if (!_queries.Remove(run.Queries.Span[i].Waiter, out var query))
                continue;
            var outcome = run.Outcomes.Span[i];
            if (outcome.Kind == ReplyKind.Refused)
            {
                // The group waits for its backup, as for a leader that is not ready.
                _answers.Refuse(query.Waiter, RefusalReason.TermNotCommitted);
                continue;
            }

            _answers.Add(query.Waiter, outcome, isPremature: query.Refusal is not null && outcome.At == EntryId.Zero);
        }

        _life.SendAnswers();
    }

    /// <summary>The life ends.</summary>
    public void RefuseAll()
    {
        foreach (var query in _queries.Values)
            _answers.Refuse(query.Waiter, RefusalReason.Halted);
        Progress.RefuseAll();
    }

    /// <summary>Whether the index that it asks for came before the core's word.</summary>
    private bool IsWithTheMachine(long number, in Query query) => query.LeastIndex > 0 && !_awaiting.Contains((query.LeastIndex, number));

    private bool IsWithin(ReadBound bound) =>
        bound.Index <= _handedOut.Value && (bound.Age is not { } age || _freshness.IsWithin(age, _host.Now));

    private long Remember(in Request request)
    {
        var number = _life.NextNumber();
        var leastIndex = request.Bound is { Age: null } bound && bound.Index > _handedOut.Value ? bound.Index : 0;
        _queries.Add(number, new Query(new Waiter(_host.Sender, request.Id), request.Payload) { LeastIndex = leastIndex });
        if (leastIndex > 0)
            _awaiting.Add((leastIndex, number));
        return number;
    }

    private void Flush(List<long> reads, ReadMode mode)
    {
        if (reads.Count == 0)
            return;
        var waiters = reads.ToArray();
        reads.Clear();
        if (mode == ReadMode.ReadIndex)
            _freshness.Asked(waiters[0], _host.Now);
        _life.Step(Input.ReadRequested(waiters, mode));
    }

    /// <summary>A machine answers in the order in which it is told: a query may go to it as soon as the entries before it have gone.</summary>
    private void Serve()
    {
        for (var i = 0; i < _confirmed.Count; i++)
        {
            var (index, queries, then) = _confirmed[i];
            if (index > _handedOut)
                continue;
            _confirmed.RemoveAt(i--);
            if (then is null)
                Run(queries);
            else
                then(_handedOut);
        }

        // This is done for each batch of entries, and hardly ever does anybody wait for an index.
        if (_awaiting.Count == 0)
            return;
        List<PendingQuery> reached = [];
        while (_awaiting.Count > 0 && _awaiting.Min is var (index, number) && index <= _handedOut.Value)
        {
            _awaiting.Remove((index, number));
            reached.Add(new PendingQuery(number, _queries[number].Payload));
        }

        if (reached.Count > 0)
            Run(reached.ToArray());
    }

    private void Run(PendingQuery[] queries) => _machine.Tell(new RunQueries(queries), _host.Me);
}
