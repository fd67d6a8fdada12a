using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Serializability;

/// <summary>
/// Sends transactions, plain requests and consistent reads to a few lists in two regions, and turns their results into a history for
/// <see cref="SerializabilityChecker"/>. A list that has grown long is replaced by a new one.
/// </summary>
internal sealed class ListAppendWorkload(SimulatedWorld world, TwoRegions regions)
{
    private const int ActiveLists = 8;
    private const int MaxLength = 60;

    private readonly SeededRandom _random = world.RandomOf("list-append");
    private readonly TransactionCalls _calls = new(world, regions);
    private readonly List<ListId> _lists = [];
    private readonly List<ListId> _active = [];
    private readonly Dictionary<ListId, int> _lastValues = [];
    private readonly List<(ClientCall Call, IReadOnlyList<ListStep> Steps)> _recorded = [];
    private bool _isStopped;

    public void Start() => world.After(_random.Next(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(160)), "clients", () =>
    {
        if (_isStopped)
            return;
        _active.RemoveAll(list => _lastValues.GetValueOrDefault(list) >= MaxLength);
        while (_active.Count < ActiveLists)
        {
            _lists.Add(new ListId(TwoRegions.Names[_lists.Count % 2], $"list-{_lists.Count}"));
            _active.Add(_lists[^1]);
        }

        // Calls that start at the same moment compete for locks.
        for (var count = _calls.Open < 15 ? 1 + _random.Next(2) : 0; count > 0; count--)
            SendCall();
        Start();
    });

    /// <summary>Stops the clients, reads all lists, and checks the history. Returns a summary.</summary>
    public string StopAndVerify()
    {
        _isStopped = true;
        regions.Until("all transactions in sessions have an outcome", () => _calls.Open == 0);

        // Late duplicates, requests that time out and timers must have ended before the final reads.
        world.RunFor(TimeSpan.FromSeconds(12));
        regions.Settle();
        var final = new Dictionary<ListId, int[]>();
        foreach (var lists in _lists.Chunk(16))
        {
            var read = _calls.Await("final read", smr => smr.ReadTogether(ReadsOf(lists)));
            _recorded.Add((read, Array.ConvertAll(lists, static list => new ListStep(list, new ReadList()))));
            foreach (var (step, list) in lists.Index())
                final[list] = read.Result!.Reply<Numbers>(step).ToArray();
        }

        if (SerializabilityChecker.Check([.. _recorded.SelectMany(static each => HistoryOf(each.Call, each.Steps))]) is { } anomaly)
            Assert.Fail($"Seed {world.Seed}: the history is not strictly serializable. {anomaly}");
        Assert.Empty(_calls.Violations);
        _recorded.ForEach(each => VerifyEffects(each.Call, each.Steps, final));
        VerifyEvents(final);
        return Summarize();
    }

    private static IEnumerable<(string, string, object)> ReadsOf(IEnumerable<ListId> lists) =>
        lists.Select(static list => (list.Region, list.Id, (object)new ReadList()));

    private static AggregateTransaction Declare(AggregateTransaction empty, IEnumerable<ListStep> steps) =>
        steps.Aggregate(empty, static (before, step) => step.Message switch
        {
            ReadList => before.Query(step.List.Region, step.List.Id, step.Message),
            Expectation expected => before.Expect(step.List.Region, step.List.Id, expected.Version),
            _ => before.Execute(step.List.Region, step.List.Id, step.Message),
        });

    private static IEnumerable<RecordedTransaction> HistoryOf(ClientCall call, IReadOnlyList<ListStep> steps)
    {
        List<ListOperation> operations = [];
        foreach (var (position, (list, message)) in steps.Index())
        {
            var key = $"{list}";
            if (message is AppendValues append)
                operations.AddRange(append.Values.Select(value => new ListAppend(key, value)));
            if (call.Result?.IsDone == true && ((message as Expectation)?.Seen ?? call.Result.Replies[position]) is Numbers seen)
                operations.Add(new ListRead(key, seen.ToArray()));
            if (message is AppendLater later)
                yield return Part("timer", call.Outcome == KnownOutcome.Aborted ? call.Outcome : default, new ListAppend(key, later.Value));

            // A refusal must rest on a committed state too. After an earlier step on the same list, it has also seen that step.
            if (message is RefuseWithList && call.Result is { Outcome: SmrOutcome.Failed } refusal && refusal.FailedStep == position
                && steps.Take(position).All(earlier => earlier.List != list))
            {
                var refused = new Numbers(refusal.Detail!["list".Length..]);
                yield return Part("refusal", KnownOutcome.Committed, new ListRead(key, refused.ToArray()));
            }
        }

        yield return new RecordedTransaction(call.Name, call.Outcome, call.InvokedAt, call.CompletedAt, operations);

        RecordedTransaction Part(string kind, KnownOutcome outcome, ListOperation operation) =>
            new($"{kind} of the {call.Name}", outcome, call.InvokedAt, call.CompletedAt, [operation]);
    }

    /// <summary>Checks what the history cannot express: each failure has a cause, and each committed timer has fired.</summary>
    private static void VerifyEffects(ClientCall call, IReadOnlyList<ListStep> steps, Dictionary<ListId, int[]> final)
    {
        if (call.Result is { Outcome: SmrOutcome.Failed } failure)
        {
            var (list, message) = steps[failure.FailedStep!.Value];
            var hasCause = failure.IsConflict
                ? message is Expectation expected && final[list].Length > expected.Seen.ToArray().Length
                : message is RefuseWithList;
            Assert.True(hasCause, $"The {call.Name} has failed without a cause: {failure}");
        }

        foreach (var (list, message) in call.Outcome == KnownOutcome.Committed ? steps : [])
        {
            Assert.False(message is RefuseWithList, $"The {call.Name} has committed although a step was refused.");
            Assert.True(message is not AppendLater later || final[list].Contains(later.Value), $"The timer of the {call.Name} is lost.");
        }
    }

    /// <summary>Checks that the feed has the lists' values, with the ids and the increasing stamps that the callers got.</summary>
    private void VerifyEvents(Dictionary<ListId, int[]> final)
    {
        var events = regions.Nodes.Events().ToLookup(static stored => stored.AggregateId);
        var results = (from each in _recorded
                       from step in each.Steps
                       from value in (step.Message as AppendValues)?.Values ?? []
                       select ((step.List, value), each.Call.Result)).ToDictionary();
        foreach (var list in _lists.Where(static list => list.Region == TwoRegions.Names[0]))
        {
            Assert.Equal(final[list], events[list.Id].Select(static stored => ((ValueAppended)stored.Event).Value));
            foreach (var stored in events[list.Id])
            {
                if (results.GetValueOrDefault((list, ((ValueAppended)stored.Event).Value)) is { } result)
                    Assert.Equal((result.Id, result.Stamp), (stored.TransactionId ?? "", stored.Stamp));
            }

            var stamps = events[list.Id].Where(static stored => stored.Stamp != 0).DistinctBy(static stored => stored.TransactionId)
                .Select(static stored => stored.Stamp).ToList();
            Assert.Equal(stamps.Distinct().Order(), stamps);
        }
    }

    private string Summarize()
    {
        var across = _recorded.Count(static each =>
            each.Call.Result is { IsDone: true, Stamp: > 0 } && each.Steps.DistinctBy(static step => step.List.Region).Count() > 1);
        var outcomes = _recorded.CountBy(static each => each.Call.Result is { IsConflict: true }
            ? "Conflict"
            : $"{each.Call.Result?.Outcome ?? SmrOutcome.Unknown}").ToDictionary();
        var summary = $"{string.Join(", ", outcomes)}, {across} across regions, {_calls.RepeatedResults} repeated results, "
            + $"{_lists.Count} lists, {regions.Layouts} layouts, {world.Now}";
        Assert.True(across >= 10 && outcomes.ContainsKey("Failed") && _calls.RepeatedResults > 0, $"The run proves little: {summary}");
        return summary;
    }

    private void SendCall()
    {
        switch (_random.Next(10))
        {
            case < 2:
                var step = NextStep(mayRefuse: false);
                _recorded.Add((_calls.Plain(step.List.Region, step.List.Id, step.Message), [step]));
                break;
            case < 5:
                Read(thenWrites: _random.Chance(0.5));
                break;
            default:
                Commit([.. Enumerable.Range(0, 1 + _random.Next(4)).Select(_ => NextStep(mayRefuse: true))]);
                break;
        }
    }

    private void Read(bool thenWrites)
    {
        var lists = Enumerable.Range(0, 2 + _random.Next(3)).Select(_ => _random.Pick(_active)).Distinct().ToList();
        var call = _calls.Once("ReadTogether", smr => smr.ReadTogether(ReadsOf(lists)), read =>
        {
            // Without Expect, a write that relies on this read would be write skew.
            if (thenWrites && !_isStopped)
            {
                var conditions = lists.Take(2).Select((list, step) =>
                    new ListStep(list, new Expectation(read.Versions[step], read.Reply<Numbers>(step))));
                Commit([.. conditions, NextStep(mayRefuse: false)]);
            }
        });
        _recorded.Add((call, lists.ConvertAll(static list => new ListStep(list, new ReadList()))));
    }

    private void Commit(List<ListStep> steps)
    {
        var call = _random.Chance(0.6)
            ? _calls.InSession(empty => Declare(empty, steps))
            : _calls.Once("transaction", smr => Declare(smr.Transaction(), steps).Commit(), _ => ReadBack(steps));
        _recorded.Add((call, steps));
    }

    /// <summary>Reads a list right after the answer, when its shard may not know the outcome yet.</summary>
    private void ReadBack(List<ListStep> steps)
    {
        var list = _random.Pick(steps).List;
        _recorded.Add((_calls.Plain(list.Region, list.Id, new ReadList()), [new ListStep(list, new ReadList())]));
    }

    private ListStep NextStep(bool mayRefuse)
    {
        var list = _random.Pick(_active);
        return new ListStep(list, _random.Next(20) switch
        {
            < 5 => new ReadList(),
            5 when mayRefuse => new RefuseWithList(),
            < 8 => new AppendLater(NextValue(), 1 + _random.Next(300)),
            < 11 => new AppendValues([NextValue(), NextValue()]),
            var kind => new AppendValues([NextValue()], IsBlind: kind < 14),
        });

        int NextValue() => _lastValues[list] = _lastValues.GetValueOrDefault(list) + 1;
    }

    private sealed record ListId(string Region, string Id)
    {
        public override string ToString() => $"{Region}/{Id}";
    }

    private sealed record ListStep(ListId List, object Message);

    /// <summary>The condition that a list still has the version with which it was seen.</summary>
    private sealed record Expectation(AggregateVersion Version, Numbers Seen);
}
