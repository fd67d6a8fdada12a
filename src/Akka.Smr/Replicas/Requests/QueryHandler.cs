using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Handles the queries of one incarnation. Each query goes to the state machine as soon as the state is as recent as it requires.
/// </summary>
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

    // Queries that only require a minimum index, ordered by that index and their id.
    private readonly SortedSet<(long Index, long Number)> _awaiting = [];
    private readonly StalenessTracker _freshness = new();

    // Callbacks that run no query, but wait until this replica is up to date.
    private readonly Dictionary<long, Action<LogIndex?>> _curious = [];

    // The last index that was sent to the state machine.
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

    /// <summary>The long polls that wait for the next applied entry.</summary>
    public AppliedIndexWaiters Progress { get; }

    /// <summary>The range of indexes that a restore skipped. A request for one of them got its index from the old group.</summary>
    public RestoreIndexGap Lost { get; set; }

    private readonly record struct Query(Waiter Waiter, ReadOnlyMemory<byte> Payload)
    {
        /// <summary>See <see cref="PendingQuery.Refusal"/>.</summary>
        public string? Refusal { get; init; }

        /// <summary>The minimum index, if that is the query's only requirement; zero if the leader's read index decides.</summary>
        public long LeastIndex { get; init; }
    }

    public void Take(QueryBatch batch)
    {
        if (_life.IsWitness)
        {
            // A witness has no state to query.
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
                    $"Index {old.Index} is not in this group: it was restored from a backup as of index {Lost.After}, and later entries were lost.")));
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

    /// <summary>Looks up the recorded outcome of a session command that cannot be run now, like a linearizable query.</summary>
    public void Recall(Waiter waiter, ReadOnlyMemory<byte> command, string refusal)
    {
        var number = _life.NextNumber();
        _queries.Add(number, new Query(waiter, command) { Refusal = refusal });
        _reads.Add(number);
    }

    /// <inheritdoc cref="StalenessTracker.IsCompleteAsOf" />
    public bool IsCompleteAsOf(long utcTicks) => _freshness.IsCompleteAsOf(utcTicks);

    /// <summary>Requests a read index without a query, to refresh what is known about this replica's staleness.</summary>
    public void Refresh()
    {
        _reads.Add(_life.NextNumber());
        _requests.FlushLater();
    }

    /// <summary>
    /// Calls back with this replica's last index once it covers everything that was acknowledged before now, or with null if there is no
    /// leader.
    /// </summary>
    public void WhenCurrent(Action<LogIndex?> then)
    {
        var number = _life.NextNumber();
        _curious.Add(number, then);
        _reads.Add(number);
        _requests.FlushLater();
    }

    /// <summary>Asks the core to confirm the pending reads.</summary>
    public void Flush()
    {
        Flush(_reads, ReadMode.ReadIndex);
        Flush(_leaseReads, ReadMode.Lease);
    }

    /// <summary>Records that entries up to this index were sent to the state machine, so that any later query sees them.</summary>
    public void HandedOut(LogIndex index)
    {
        _handedOut = index;
        _freshness.Applied(index);
        Serve();
        Progress.Reached(index);
    }

    /// <summary>Refuses reads that the core cannot confirm.</summary>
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

    /// <summary>Handles the core's confirmation that these reads may be answered once the index is applied.</summary>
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

            // A query with only a minimum index waits for just that index. An index beyond the read index may never come, so such a query
            // runs on the available state, and the proxy sees that the result's index is too low.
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

    /// <summary>Replies with the state machine's results.</summary>
    public void Answer(QueriesRun run)
    {
        for (var i = 0; i < run.Queries.Length; i++)
        {
            if (!_queries.Remove(run.Queries.Span[i].Waiter, out var query))
                continue;
            var outcome = run.Outcomes.Span[i];
            if (outcome.Kind == ReplyKind.Refused)
            {
                // The group is waiting for its backup. Refuse as if the leader were not ready.
                _answers.Refuse(query.Waiter, RefusalReason.TermNotCommitted);
                continue;
            }

            _answers.Add(query.Waiter, outcome, isPremature: query.Refusal is not null && outcome.At == EntryId.Zero);
        }

        _life.SendAnswers();
    }

    /// <summary>Refuses all pending queries when the incarnation ends.</summary>
    public void RefuseAll()
    {
        foreach (var query in _queries.Values)
            _answers.Refuse(query.Waiter, RefusalReason.Halted);
        Progress.RefuseAll();
    }

    /// <summary>
    /// Returns true if the query was already sent to the state machine, because its index was reached before the core replied.
    /// </summary>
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

    /// <summary>
    /// Runs the reads that are ready. The state machine processes messages in order, so a query can be sent as soon as the entries before
    /// it have been sent.
    /// </summary>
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

        // This runs for every batch of entries, and queries rarely wait for an index.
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
