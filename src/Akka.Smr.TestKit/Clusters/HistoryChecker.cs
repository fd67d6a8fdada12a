using Akka.Smr.Fidelity;
using Akka.Smr.TestKit.Linearizability;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Payloads;
using Position = Akka.Smr.StateMachines.Position;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Checks the replies that clients received. The order in which the replicas executed the commands is known, so no search is needed. An
/// unreplicated copy executes each command once in that order and must give the same replies, and the order must be consistent with real
/// time. A query is not in the log. Its reply must have been correct at some moment between its invocation and its response.
/// </summary>
internal sealed class HistoryChecker
{
    private readonly ClusterParts _parts;
    private readonly InMemoryStateMachine _reference;
    private readonly Func<object, Answer>? _model;
    private readonly Dictionary<(string, long), ClusterCall> _commands;
    private readonly Dictionary<ClusterCall, long> _ranAt = [];
    private readonly List<ClusterCall> _queries;
    private readonly Queue<ClusterCall> _replies;

    public HistoryChecker(ClusterParts parts, StateMachineModel? model)
    {
        (_parts, _reference, _model) = (parts, parts.Reference, model?.Start());
        _commands = parts.Clients.Calls.Where(static call => !call.IsQuery).ToDictionary(static call => call.Key);
        _queries = [.. parts.Clients.Calls.Where(static call => call.IsQuery && call.Outcome == Outcome.Done)];
        _replies = new Queue<ClusterCall>(
            _commands.Values.Where(static call => call.Outcome == Outcome.Done).OrderBy(static call => call.ReturnedAt));
    }

    private string Expected => _model is null ? $"an unreplicated {_reference.Name}" : "the model";

    /// <summary>Throws for the first wrong reply.</summary>
    public void Check()
    {
        var positions = new Queue<Position>(_parts.Recorder.Queries);
        ClusterCall? latest = null;
        foreach (var run in _parts.Recorder.Commands)
        {
            MatchQueries(positions, run.Entry.Index.Value);
            var call = run.Session.Length > 0 ? _commands.GetValueOrDefault((run.Session, run.Sequence)) : null;
            if (call is not null)
            {
                AssertExecutedOnce(call, run.Entry.Index.Value);
                AssertRealTimeOrder(call, latest);
                if (latest is null || call.InvokedAt > latest.InvokedAt)
                    latest = call;
            }

            _reference.SwitchTo(run.Version);
            var answer = _reference.Run(run.Entry, run.Body);
            if (_model is not null && call is not null)
                answer = _model(call.Message);
            if (call?.Outcome == Outcome.Done && !Agree(call.Answer, answer))
                throw new SimulationException($"{call.Message} was answered with {call.Answer}, but {Expected} answers {answer}.{Hint}");
        }

        MatchQueries(positions, long.MaxValue);
        if (_queries.Count > 0)
            throw Unexplained(_queries[0]);
        if (_commands.Values.FirstOrDefault(call => call.Outcome == Outcome.Done && !_ranAt.ContainsKey(call)) is { } lost)
            throw new SimulationException($"{lost} was acknowledged but never executed.");
    }

    private string Hint => _model is null ? $" {_parts.Hint}" : "";

    private void AssertExecutedOnce(ClusterCall call, long index)
    {
        if (!_ranAt.TryAdd(call, index))
            throw new SimulationException($"{call} was executed twice: at index {_ranAt[call]} and at index {index} of the log.");
        if (call.Outcome == Outcome.Refused)
            throw new SimulationException($"{call} was reported as definitely not executed, but was executed at index {index}.");

        // A command that was invoked after a query had returned cannot take effect before that query.
        if (_queries.Find(query => query.ReturnedAt < call.InvokedAt) is { } late)
            throw Unexplained(late);
    }

    private static void AssertRealTimeOrder(ClusterCall call, ClusterCall? latest)
    {
        if (latest is not null && call.ReturnedAt < latest.InvokedAt)
            throw new SimulationException($"{call} returned before {latest} was invoked, but was executed after it.");
    }

    /// <summary>
    /// Removes the queries that can have been answered before the next command: a replica served a query at this position, and the reply
    /// there matches the client's.
    /// </summary>
    private void MatchQueries(Queue<Position> positions, long next)
    {
        while (positions.TryPeek(out var position) && position.At.Index.Value < next)
        {
            positions.Dequeue();

            // Any call that returned before a query was invoked must precede it. That applies to commands and to other queries, which are
            // earlier in the list.
            var limit = EarliestPendingReturn();
            for (var i = 0; i < _queries.Count && _queries[i].InvokedAt < limit;)
            {
                if (IsAnsweredHere(_queries[i], position))
                    _queries.RemoveAt(i);
                else
                    limit = Math.Min(limit, _queries[i++].ReturnedAt);
            }
        }
    }

    /// <summary>Returns the earliest return time of a command that has not been executed yet.</summary>
    private long EarliestPendingReturn()
    {
        while (_replies.TryPeek(out var call) && _ranAt.ContainsKey(call))
            _replies.Dequeue();
        return _replies.TryPeek(out var first) ? first.ReturnedAt : long.MaxValue;
    }

    private bool IsAnsweredHere(ClusterCall query, in Position position) =>
        Agree(query.Answer, _model is not null ? _model(query.Message) : _reference.Ask(_reference.Encode(query.Message), position));

    private SimulationException Unexplained(ClusterCall query) => new(
        $"{query.Message} was answered with {query.Answer}, which was not correct at any moment between invocation and reply, according to "
        + $"{Expected}.{Hint}");

    /// <summary>
    /// True if the replies are equal as objects or as bytes; collections have no value equality. The text of a failure is not compared.
    /// </summary>
    private bool Agree(in Answer actual, in Answer expected)
    {
        if (actual.IsFailure || expected.IsFailure)
            return actual.IsFailure == expected.IsFailure;
        return Equals(actual.Value, expected.Value) || Bytes(actual.Value).AsSpan().SequenceEqual(Bytes(expected.Value))
            || _parts.Releases.AreStoredAlike(actual.Value, expected.Value);
    }

    private byte[] Bytes(object? reply)
    {
        using var rules = PayloadSession.Enter(RulesFor.Saving(omitsComparers: true));
        var serialization = _reference.System.Serialization;
        var sorted = reply is null ? null : SortedCopy.Of(serialization, reply);
        return UserPayload.Encode(serialization, sorted, PayloadUse.Reply, PayloadFormatVersion.Fourth);
    }
}
