using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>
/// The base of all workloads. A subclass says how its feature appends to a list and reads one, and draws its operations. This class reads
/// the final state, and has the oracle judge the run.
/// </summary>
internal abstract class ListWorkload : IWorkload
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LongOutage = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, ListId> _byName = [];
    private readonly Part[] _stores;
    private readonly int _listsPerPart;
    private int _idleTicks;

    /// <param name="run">The run.</param>
    /// <param name="listsPerPart">The number of lists in each part. If there are regions, only they have lists.</param>
    /// <param name="parts">The groups and regions.</param>
    protected ListWorkload(IRun run, int listsPerPart, params Part[] parts)
    {
        (Run, Parts, Clients, _listsPerPart) = (run, parts, new ClientPool(run, parts), listsPerPart);
        _stores = Array.FindAll(parts, part => part.IsRegion == parts[0].IsRegion);
        ReplaceLists();
    }

    public IReadOnlyList<Part> Parts { get; }

    public long Acknowledged => Clients.Log.Acknowledged;

    protected IRun Run { get; }

    protected ClientPool Clients { get; }

    protected SeededRandom Random => Clients.Random;

    /// <summary>The lists that clients use now.</summary>
    protected IReadOnlyList<ListId> Lists { get; private set; } = [];

    protected virtual bool AppendsWithOneCommand => false;

    protected List<Projection> Projections { get; } = [];

    /// <summary>A running node of the primary, once the faults have ended.</summary>
    protected Host Server =>
        Random.Pick([.. Run.Hosts.Where(host => host is { IsRunning: true, IsClient: false } && host.Site == Run.Primary)]);

    public abstract string Settings(Host host);

    public abstract void Start(Host host);

    public void Tick()
    {
        Projections.ForEach(static projection => projection.Tick());
        if (_idleTicks-- > 0)
            return;

        // Requests during a long outage cost time, and all end alike.
        if ((Clients.Now - Clients.Log.LastWriteAt < LongOutage || Random.Chance(0.4)) && Run.Pick(Random) is { } host)
            Clients.Watch(Operate(host, Random.Pick(Lists)));
    }

    public async Task<bool> Probe(Host host)
    {
        var writes = Lists.DistinctBy(static list => list.Part).Select(list => Write(host, list, new(list.Name, [Clients.NextValue()])));
        return Array.TrueForAll(await Task.WhenAll(writes), static attempt => attempt.Answer.IsDone);
    }

    public virtual void Forked(Fork fork)
    {
        if (Parts.Any(part => fork.Damaged.Contains(part.Name)))
            ReplaceLists();

        // Clients that were waiting for the cluster now retry.
        Clients.Watch(Clients.RetrySeveral(10));
    }

    public void Verify()
    {
        // Keys and sessions must have survived everything that has happened since their use.
        Run.World.RunUntil(Clients.RetrySeveral(20), Patience);
        Clients.IsStopped = true;
        var answeredBy = Clients.Now + LongOutage;
        Run.World.RunUntil(() => !Clients.IsWaiting || Clients.Now > answeredBy, Patience);
        FinishScheduledWork();
        Dictionary<ListId, int[]> final = [];
        var histories = Clients.Log.Histories();
        var intact = _byName.Values.Where(list => histories.IsIntact(list, histories.Last)).ToList();
        var followUps = Clients.Log.Operations.SelectMany(static one => one.Steps).Where(static step => step.HasFollowUp).ToList();

        // Timers, effects and late requests may still append, so the lists are read again until everything agrees with them.
        var problem = Eventually(() =>
        {
            Projections.ForEach(static projection => projection.Tick());
            return ReadAll() ?? Pending() ?? Problem(Violations.ScheduledWork, Clients.Notices.Pending(final.Values)) ?? Unsettled(final)
                ?? Problem(Violations.Reader, Projections.Select(projection => projection.Difference(final)));
        });
        Projections.ForEach(static projection => projection.Stop());
        if (problem?.Check != Violations.Unavailable || final.Count == intact.Count)
        {
            new HistoryChecker(Run, Clients.Log).Check();
            Clients.External.Check(final);
        }

        if (problem is var (check, detail))
            Run.Fail(check, detail);
        else
            Check(final);

        (string, string)? ReadAll() => Problem(Violations.Unavailable, intact.Select(list =>
        {
            var read = Await(Read(Server, list)).Answer;
            if (read.IsDone)
                final[list] = read.Lists[0]!;
            return read.IsDone ? null : $"{list} cannot be read: {read} {read.Detail}";
        }));

        (string, string)? Pending() => Problem(
            Violations.ScheduledWork,
            from step in followUps
            where final.TryGetValue(step.List, out var values) && values.Contains(step.Values[0]) && !values.Contains(-step.Values[0])
            select $"The follow-up of {step} is pending.");
    }

    /// <summary>Returns the first of the details that is not null, if any, with the name of its check.</summary>
    protected static (string Check, string Detail)? Problem(string check, IEnumerable<string?> details) =>
        details.OfType<string>().FirstOrDefault() is { } detail ? (check, detail) : null;

    /// <summary>Starts the operations of one tick.</summary>
    protected abstract Task Operate(Host host, ListId list);

    /// <summary>Appends once, without a key or a session.</summary>
    protected abstract Task<Answer> SendAppend(Host host, ListId list, Append append);

    protected abstract Task<Answer> SendRead(Host host, ListId list, ReadConsistency consistency);

    /// <summary>Returns what has yet to happen before the run is judged. By default, every node's copy must equal the lists.</summary>
    protected virtual (string Check, string Detail)? Unsettled(IReadOnlyDictionary<ListId, int[]> final) => Problem(
        Violations.ImpossibleRead,
        from host in Run.Hosts.Where(static host => host is { IsRunning: true, IsClient: false }).ToList()
        from list in final
        let copy = Await(SendRead(host, list.Key, ReadConsistency.Local))
        where !copy.IsDone || !copy.Lists[0].SequenceEqual(list.Value)
        select $"{host} answers {copy} {copy.Detail} for {list.Key}, which has {list.Value.Length} values.");

    /// <summary>Does what an operator must do so that all timers and effects can complete. The clients have stopped.</summary>
    protected virtual void FinishScheduledWork()
    {
    }

    /// <summary>Makes the checks that only this workload has.</summary>
    protected virtual void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
    }

    /// <summary>Skips the next ticks after the start of a script of many requests, so that scripts do not make a run slower.</summary>
    protected Task InPlaceOf(int ticks, Task script)
    {
        _idleTicks = ticks - 1;
        return script;
    }

    /// <summary>Writes in a session, evicts that reply and the earlier ones with a large one, and retries the write.</summary>
    protected async Task EvictReplies(ListId list, Func<ListId, Task> writeInSession)
    {
        Clients.Watch(writeInSession(list));
        await Clients.DelayUpTo(100);
        if (Run.Pick(Random) is not { } host)
            return;
        await Write(host, list, new Append(list.Name, [Clients.NextValue()], AppendKind.HasLargeReply));
        await Clients.RetryLast();
    }

    protected Task<Attempt> Write(Host host, ListId list, Append append) => Clients.Send(
        host,
        new Operation("command", [ClientPool.StepOf(list, append)]) { IsOrdered = AppendsWithOneCommand },
        through => SendAppend(through, list, append));

    protected Task<Attempt> Read(Host host, ListId list) =>
        Clients.Send(host, new Operation("query", [new Step(list)]), through => SendRead(through, list, ReadConsistency.Linearizable));

    protected async Task ReadLocally(Host host, ListId list)
    {
        if (await SendRead(host, list, ReadConsistency.Local) is { IsDone: true, Lists: [{ } values] })
            Clients.Log.StaleReads.Add(new StaleRead($"a local query on {host}", Clients.Now, list, values));
    }

    /// <summary>Returns the list with a name; null if there is none.</summary>
    protected ListId? ListOf(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Draws a setting that differs between nodes, and changes with each release.</summary>
    protected T PerNode<T>(Host host, string setting, params T[] values) =>
        Run.World.RandomOf($"{Parts[0].Name} {setting} {host} {host.Release}").Pick(values);

    protected T Await<T>(Task<T> task) => Run.World.RunUntil(task, Patience);

    /// <summary>Runs the world until there is no problem. Returns the problem that is left when the time is up.</summary>
    protected (string Check, string Detail)? Eventually(Func<(string Check, string Detail)?> findProblem)
    {
        for (var (start, wait) = (Clients.Now, PollInterval); ; wait += PollInterval)
        {
            if (findProblem() is var problem && (problem is null || Clients.Now > start + Patience))
                return problem;
            Run.World.RunFor(wait);
        }
    }

    /// <summary>Continues with new lists. The earlier ones are still judged, unless a fork has damaged them.</summary>
    protected void ReplaceLists()
    {
        var (first, salt) = (_byName.Count, Random.Next(1000));
        Lists =
        [
            .. Enumerable.Range(first, _listsPerPart * _stores.Length)
                .Select(number => new ListId(_stores[number % _stores.Length].Name, $"l{salt}-{number}", Clients.Now)),
        ];
        foreach (var list in Lists)
            _byName.Add(list.Name, list);
    }
}
