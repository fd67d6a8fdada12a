using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>Mixes transactions, conditions, consistent reads and single requests on the lists of two regions.</summary>
internal class TransactionWorkload : RegionWorkload
{
    private readonly List<Request> _versions = [];
    private readonly Dictionary<int, AggregateEvent> _events = [];
    private readonly List<(Attempt Attempt, ListId List, int Length)> _conflicts = [];
    private long _sequence;

    public TransactionWorkload(IRun run, string first, string second, params Part[] groups)
        : base(run, listsPerPart: 3, [new Part(first, IsRegion: true), new Part(second, IsRegion: true), .. groups])
    {
        Project(first, stored => _events[((Appended)stored.Event).Value] = stored);
        Clients.MaySendNotices(first);
    }

    private ClientLinks Links => field ??= new ClientLinks(Clients, TimeSpan.FromSeconds(2.5));

    // A client gives up on a commit before the shards resolve its locks.
    protected override string GroupSettings(Host host) => host.IsClient ? "request-timeout = 600 ms" : "";

    protected override async Task Operate(Host host, ListId list)
    {
        if (Links.TakeTurn() is { } client)
        {
            await InterruptCommits(client);
            return;
        }

        Clients.Watch(OperateOnce(host, list));

        // Calls that start at nearly the same moment compete for locks.
        while (Random.Chance(0.35))
        {
            await Clients.Stagger();
            if (Run.Pick(Random) is { } other)
                Clients.Watch(OperateOnce(other, list));
        }
    }

    protected override (string Check, string Detail)? Unsettled(IReadOnlyDictionary<ListId, int[]> final) => Problem(
        Violations.Unavailable,
        from region in Regions
        let report = Await(Server.Smr.Region(region).GetTransactions()).Value
        where report is not { Locks: 0, Commits: 0, StaleShards: [], UnreachableShards: [] }
        select $"{region} has open transactions: {report} {string.Join(", ", report?.Open ?? [])}") ?? base.Unsettled(final);

    /// <summary>Checks that each conflict has a cause, and that events have the ids and the increasing stamps that callers got.</summary>
    protected override void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
        var histories = Clients.Log.Histories();
        foreach (var (attempt, _, _) in _conflicts.Where(one => histories.Last == 0 && final[one.List].Length == one.Length))
            Run.Fail(Violations.Token, $"{attempt.Operation} has a conflict, although its list has not changed.");
        foreach (var attempt in Clients.Log.Operations.SelectMany(static one => one.Attempts)
            .Where(attempt => attempt.Answer.IsDone && histories.Binds(attempt, histories.Last)))
        {
            foreach (var stored in attempt.Operation.Steps.SelectMany(step => EventsOf(step.Values)))
            {
                if (attempt.Answer.Identity != (stored.TransactionId is null ? "" : $"{stored.TransactionId}@{stored.Stamp}"))
                    Run.Fail(Violations.Token, $"{attempt.Operation} has the event {stored}.");
            }
        }

        foreach (var (list, values) in final)
        {
            var stamps = EventsOf(values).Where(static stored => stored.Stamp != 0).DistinctBy(static stored => stored.TransactionId)
                .Select(static stored => stored.Stamp).ToList();
            if (!stamps.SequenceEqual(stamps.Distinct().Order()))
                Run.Fail(Violations.Token, $"The stamps of {list} do not increase: {string.Join(' ', stamps)}");
        }

        IEnumerable<AggregateEvent> EventsOf(int[] values) => values.Select(_events.GetValueOrDefault).OfType<AggregateEvent>();
    }

    protected Task OperateOnOneAggregate(Host host, ListId list) => base.Operate(host, list);

    /// <summary>Is called when a transaction is done, just before its attempt gets that answer.</summary>
    protected virtual Task OnCommitted(Attempt attempt) => Task.CompletedTask;

    private static Operation OperationOf(string name, List<Request> steps) => new(
        name, steps.ConvertAll(static step => step.Message is Append append ? ClientPool.StepOf(step.List, append) : new Step(step.List)));

    private Task OperateOnce(Host host, ListId list) => Random.Next(12) switch
    {
        < 3 => base.Operate(host, list),
        3 => Clients.RetryOld(),
        < 6 => ReadTogether(host, list),
        6 when _versions.Count > 0 && Random.Pick(_versions) is var old && Lists.Contains(old.List) =>
            Commit(host, [old, NextWrite(list)]),
        7 or 8 => CompeteInOneShard(host, list),
        _ => Commit(host, [NextWrite(list), .. Enumerable.Range(0, 1 + Random.Next(3)).Select(_ => NextStep(Random.Pick(Lists)))]),
    };

    /// <summary>Commits on all lists of a region, which share shards, while other requests lock or change one of them.</summary>
    private async Task CompeteInOneShard(Host host, ListId list)
    {
        Clients.Watch(Transfer(host, Random.Chance(0.5) ? [list, Lists[^1]] : [.. Lists.Where(one => one.Part == list.Part)]));
        Clients.Watch(Write(host, list, Clients.NextAppend(list)));
        await Clients.Stagger();
        if (Run.Pick(Random) is not { } other || !Lists.Contains(list))
            return;
        Clients.Watch(Transfer(other, [.. Lists.Where(one => one.Part == list.Part)]));
        await Clients.Stagger();
        if (Run.Pick(Random) is { } third)
            await Write(third, list, Clients.NextAppend(list));
    }

    private Task Transfer(Host host, ListId[] lists) =>
        Commit(host, [.. lists.Select(list => new Request(list, new Append(list.Name, [Clients.NextValue()])))], Deduplication.None);

    /// <summary>Cuts a client off in the middle of its transactions.</summary>
    private async Task InterruptCommits(Host client)
    {
        switch (Random.Next(3))
        {
            case 0:
                await Links.Repeat(client, TransferInPairs);
                break;
            case 1:
                // Some participants hear of the commit, and others do not.
                await Transfer(client, [.. Lists]);
                await Links.Block(client, blocksReplies: false, seconds: 1, losesFrames: true, isPartial: true);
                break;
            default:
                // The locks are taken while their replies wait. The commits then arrive after the client, or the shards, have given up.
                Clients.Watch(TransferInPairs());
                await Links.Block(client, blocksReplies: true, seconds: 0.08, losesFrames: false);
                await Links.Block(client, blocksReplies: false, Random.Pick([0.8, 2]), losesFrames: false);
                break;
        }

        Task TransferInPairs() => Task.WhenAll(Lists.Chunk(2).Select(pair => Transfer(client, pair)));
    }

    private Request NextWrite(ListId list) => new(list, Clients.NextAppend(list, mayCancel: false));

    private Request NextStep(ListId list) => Random.Chance(0.25) ? new(list, new ReadList(list.Name)) : NextWrite(list);

    private async Task ReadTogether(Host host, ListId first)
    {
        var lists = Lists.Where(list => list == first || Random.Chance(0.6)).ToList();
        var steps = lists.ConvertAll(static list => new Request(list, new ReadList(list.Name)));
        var read = await Clients.Send(host, OperationOf("ReadTogether", steps), async _ =>
            AnswerOf(steps, await host.Smr.ReadTogether(steps.Select(static step => (step.List.Part, step.List.Name, step.Message)))));

        // Without the conditions, a write that relies on this read would be write skew.
        if (read.Answer.IsDone && Random.Chance(0.4) && !Clients.IsStopped && Lists.Contains(first))
            await Commit(host, [.. _versions.TakeLast(Math.Min(2, lists.Count)), NextWrite(first)]);
    }

    private async Task Commit(Host host, List<Request> steps, Deduplication? chosen = null)
    {
        var (owner, way) = (steps[0].List, chosen ?? Random.Pick(Enum.GetValues<Deduplication>()));
        var sequence = way == Deduplication.Session ? ++_sequence : 0;
        var operation = OperationOf($"transaction ({way} {sequence})", steps);
        await (way switch
        {
            Deduplication.Session => Clients.SendWithRetries(operation, through => Send(through.Smr.Transaction("queue", sequence))),
            Deduplication.Key => Keys.Send(host, operation, (through, key) =>
                Send(through.Smr.Transaction().WithIdempotencyKey(owner.Part, owner.Name, key))),
            _ => Clients.Send(host, operation, through => Send(through.Smr.Transaction())),
        });

        async Task<Answer> Send(AggregateTransaction transaction)
        {
            var attempt = operation.Attempts[^1];
            var result = await Declare(transaction, steps).Commit();
            if (result.IsConflict && steps[result.FailedStep!.Value] is (var list, Expectation expected))
                _conflicts.Add((attempt, list, expected.Values.Length));
            if (way == Deduplication.Session && result.Rejection is SmrRejection.KeyReused or SmrRejection.InvalidSession)
                Run.Fail(Violations.RetryDiffers, $"{operation} got {result}.");
            if (result.IsDone && Random.Chance(0.3))
                Clients.Watch(ReadBack(Random.Pick(steps).List));
            if (result.IsDone)
                Clients.Watch(OnCommitted(attempt));

            // A key does not store a conflict, so a retry may have another outcome.
            return way == Deduplication.Key && result.IsConflict ? new Answer(SmrOutcome.Rejected) : AnswerOf(steps, result);
        }
    }

    /// <summary>Reads a list right after a commit, when its shard may not know the outcome yet.</summary>
    private async Task ReadBack(ListId list)
    {
        await Clients.Delay(TimeSpan.FromTicks(1));
        if (Run.Pick(Random) is { } host)
            await (Random.Chance(0.7) || !Lists.Contains(list) ? Read(host, list) : ReadTogether(host, list));
    }

    private AggregateTransaction Declare(AggregateTransaction empty, List<Request> steps) => steps.Aggregate(
        Random.Chance(0.7) ? empty.WithLockTimeout(TimeSpan.FromMilliseconds(Random.Pick([0, 100, 100, 2500]))) : empty,
        static (before, step) => step.Message switch
        {
            ReadList => before.Query(step.List.Part, step.List.Name, step.Message),
            Expectation expected => before.Expect(step.List.Part, step.List.Name, expected.Version),
            _ => before.Execute(step.List.Part, step.List.Name, step.Message),
        });

    private Answer AnswerOf(List<Request> steps, TransactionResult result)
    {
        var lists = new int[]?[steps.Count];
        foreach (var (position, (list, message)) in result.IsDone ? steps.Index() : [])
        {
            var seen = message as Expectation ?? new Expectation(result.Versions[position], result.Reply<Numbers>(position).ToArray());
            lists[position] = seen.Values;
            _versions.Add(new Request(list, seen));
            Clients.Log.Means($"{seen.Version} of {list}", Numbers.Of(seen.Values).Text);
        }

        if (result is { Outcome: SmrOutcome.Failed, IsConflict: false }
            && (lists[result.FailedStep ?? 0] = Numbers.InRefusal(result.Detail)) is null && !Numbers.IsRefusal(result.Detail))
            Run.Fail(Violations.UnexpectedError, $"A transaction has failed without a cause: {result}");
        return new Answer(result.Outcome, lists)
        {
            Identity = result.IsDone ? $"{result.Id}@{result.Stamp}" : $"step {result.FailedStep}",
            Rejection = result.Rejection,
            Unknown = result.Unknown,
            Detail = result.Detail,
        };
    }

    private enum Deduplication
    {
        None,
        Session,
        Key,
    }

    private sealed record Request(ListId List, object Message);

    /// <summary>The condition that a list still has the version with which it was seen.</summary>
    private sealed record Expectation(AggregateVersion Version, int[] Values);
}
