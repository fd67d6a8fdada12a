using System.Text.Json;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.History;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Rebuilds the states of purses while they get payments and transfers, end and are erased. A rebuild must not change the list of amounts,
/// and must refuse only what a fork explains. In the end, each state must equal a fold of the shards' feeds.
/// Some seeds have no history, so that the rebuilds read the feeds.
/// </summary>
internal sealed class RebuildWorkload(IRun run) : IWorkload
{
    private const string Region = "purses";
    private const string Journal = "archive";
    private const int MaxBusyPayments = 20;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly string[] Lasting = ["ann", "bob", "cat", "dan"];
    private static readonly string[] Reused = ["tab-1", "tab-2"];

    private readonly SeededRandom _random = run.World.RandomOf(Region);
    private readonly SeededRandom _readers = run.World.RandomOf($"readers of {Region}");
    private readonly Dictionary<Host, IActorRef> _regions = [];
    private (Host Host, int Starts)? _rebuilder;
    private string? _position;
    private int _amount;
    private (TimeSpan SentAt, TimeSpan DoneAt)? _opening;

    public IReadOnlyList<Part> Parts => field ??=
        HasHistory ? [new Part(Region, IsRegion: true), new Part(Journal)] : [new Part(Region, IsRegion: true)];

    public long Acknowledged { get; private set; }

    private bool HasHistory { get; } = run.Choose("purses have a history", true, false);

    private PurseHistories Histories => field ??= new(run, Region, Lasting, () => MayHaveOtherHistory);

    private int Version => run.Release < 2 ? 1 : 2;

    private Host Server =>
        _random.Pick([.. run.Hosts.Where(host => host is { IsRunning: true, IsClient: false } && host.Site == run.Primary)]);

    private bool MayLackEvents => run.Forks.Any(static fork => fork.Damaged.Count + fork.MayLackEvents.Count > 0);

    private bool MayHaveOtherHistory =>
        MayLackEvents || run.Forks.Any(static fork => fork.Kind == ForkKind.Recovery || fork.EndedAt is null);

    public string Settings(Host host) => $$"""
        {{(HasHistory ? $"akka.smr.groups.{Journal}.tables.overlay-bytes = {run.Choose("archive overlay", 4096, 1 << 20)}" : "")}}
        akka.smr.regions.{{Region}} {
          history = "{{(HasHistory ? Journal : "")}}"
          state = {{run.Choose($"{Region} state", "memory", "disk")}}
          awake-aggregates = {{run.World.RandomOf($"awake purses {host} {host.Release}").Pick([1, 1000])}}
        }
        """;

    public void Start(Host host)
    {
        // The archiver's first stream would otherwise block the simulation while the materializer starts.
        host.System.Materializer();

        // A hold records no start states, so the upgrade guide forbids a change of the initial state under it.
        var random = run.World.RandomOf($"openings of {host} {host.Starts}");
        Func<int> openings = run.BeginsHeld ? static () => 0 : () => random.Next(1_000_000);
        var purse = host.Release < 2 ? Props.Create<Purse>(openings) : Props.Create<CorrectedPurse>(openings);
        _regions[host] = host.IsClient ? host.Smr.StartAggregatesProxy(Region) : host.Smr.StartAggregates(Region, purse);
    }

    public void Tick()
    {
        if (run.Pick(_random) is not { } host)
            return;
        var (one, other) = (_random.Pick(Lasting), _random.Pick(Reused));
        var isRebuilding = _rebuilder is { Host.IsRunning: true } running && running.Host.Starts == running.Starts;
        if (_readers.Chance(0.4))
            _ = Try(() => Histories.Check(host, _readers.Chance(0.5) ? one : other));
        _ = Try(_random.Next(12) switch
        {
            < 2 => () => Pay(host, one),
            < 4 => () => Transfer(host, one, _random.Pick([.. Lasting.Concat(Reused).Where(id => id != one)])),
            < 6 => () => Pay(host, other, ends: _random.Chance(0.4)),
            6 when HasHistory && _random.Chance(0.3) => () => host.Smr.History(Region).Erase(other),
            < 9 when !isRebuilding => () => RebuildSome(host),
            _ => () => RebuildOne(host, _random.Chance(0.7) ? one : other),
        });
    }

    public async Task<bool> Probe(Host host)
    {
        var sentAt = run.World.Now;
        var areOpen = AreOpenSince(sentAt);
        var paid = await Task.WhenAll(Lasting.Take(areOpen ? 1 : Lasting.Length).Select(id => Try(() => Pay(host, id))));
        var isDone = Array.TrueForAll(paid, static done => done);
        if (isDone && !areOpen)
            _opening = (sentAt, run.World.Now);
        return isDone;
    }

    public void Forked(Fork fork)
    {
        if (HasHistory && (fork.Kind == ForkKind.Recovery || fork.Damaged.Count > 0))
            Eventually(() => Await(Try(() => Server.Smr.History(Region).SkipLostEvents())) ? null : "SkipLostEvents does not complete.");
    }

    public void Verify()
    {
        Eventually(() => AreOpenSince(run.World.Now) || Await(Probe(Server)) ? null : "The purses cannot be opened again.");

        Dictionary<string, RebuildOutcome> outcomes = [];
        Eventually(() => Await(Try(() => RebuildAll(Server, outcomes))) ? null : "The last rebuild does not complete.");
        if (MayLackEvents)
            return;
        var (server, fed) = (Server, new Dictionary<string, List<AggregateEvent>>());
        var last = new Dictionary<string, List<AggregateEvent>>();
        using var reading = new CancellationTokenSource();
        server.Smr.AggregateEvents(Region).Via(reading.Token.AsFlow<RegionEvent>(cancelGracefully: true))
            .To(Sink.ForEach<RegionEvent>(read => Add(read.Happened))).Run(server.System.Materializer());
        Eventually(() => Lasting.Concat(Reused).Select(DifferenceOf).FirstOrDefault(static difference => difference is not null));
        reading.Cancel();

        void Add(AggregateEvent happened)
        {
            fed.TryAdd(happened.AggregateId, []);
            fed[happened.AggregateId].Add(happened);
            last[happened.AggregateId] = happened.Event is AggregateErased ? [happened] : fed[happened.AggregateId];
            if (happened.IsLast)
                fed.Remove(happened.AggregateId);
        }

        string? DifferenceOf(string id)
        {
            PurseState? state = null;
            if (!Await(Try(async () => state = await Ask<PurseState>(server, id, new ShowPurse()))))
                return $"{id} cannot be read.";
            List<AggregateEvent> own = [];
            if (!Await(Try(async () => own = await server.Smr.Aggregates(Region).Events(id).ToListAsync())) && !MayHaveOtherHistory)
                return $"The events of {id} cannot be read.";
            if (!MayHaveOtherHistory && PurseHistories.Difference(own, last.GetValueOrDefault(id, [])) is { } difference)
                return $"{id} {difference}";
            var payments = fed.GetValueOrDefault(id, []).FindAll(static happened => happened.Event is Paid);
            int[] amounts = [.. payments.Select(static happened => ((Paid)happened.Event).Amount)];
            var isRepaired = outcomes.TryGetValue(id, out var outcome) && outcome is RebuildOutcome.Rebuilt or RebuildOutcome.Unchanged;
            run.Count(isRepaired ? $"state of version {Version} compared" : "other state compared");
            var isRight = state!.Amounts.SequenceEqual(amounts) && state.PaidAt == (payments.LastOrDefault()?.At.UtcTicks ?? 0)
                && (!isRepaired || state.Balance == BalanceOf(amounts, Version));
            return isRight ? null : $"{id} has {JsonSerializer.Serialize(state)}, but its events have [{string.Join(',', amounts)}].";
        }
    }

    private static long BalanceOf(int[] amounts, int version) => amounts.Sum(amount => version == 1 ? Math.Abs((long)amount) : amount);

    /// <summary>Returns true if each lasting purse has had a payment since a time. An early fork may lose their first ones.</summary>
    private bool AreOpenSince(TimeSpan time) => _opening is var (sentAt, doneAt) && doneAt <= time
        && run.Forks.All(fork => doneAt < fork.KeptBefore || fork.EndedAt < sentAt);

    private T Await<T>(Task<T> task) => run.World.RunUntil(task, Patience);

    private void Eventually(Func<string?> findProblem)
    {
        for (var end = run.World.Now + Patience; findProblem() is { } problem; run.World.RunFor(TimeSpan.FromSeconds(2)))
        {
            if (run.World.Now < end)
                continue;
            run.Fail(Violations.Rebuild, problem);
            return;
        }
    }

    private async Task<bool> Try(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (AkkaException failure)
        {
            run.Note($"The purses answer: {failure.Message}");
        }
        catch (Exception unexpected)
        {
            run.Fail(Violations.UnexpectedError, $"{unexpected}");
        }

        return false;
    }

    private Task<T> Ask<T>(Host host, string id, object message) =>
        _regions[host].AskWithoutTimeout<T>(host.System, new ShardingEnvelope(id, message));

    private async Task Pay(Host host, string id, bool ends = false)
    {
        await Ask<bool>(host, id, new Pay(_random.Chance(0.5) ? ++_amount : -++_amount, ends));
        Acknowledged++;
    }

    private Task<TransactionResult> Transfer(Host host, string from, string to) =>
        host.Smr.Transaction().Execute(Region, from, new Pay(-++_amount)).Execute(Region, to, new Pay(_amount)).Commit();

    /// <summary>Continues after the last result of any node, and sometimes stops early.</summary>
    private async Task RebuildSome(Host host)
    {
        _rebuilder = (host, host.Starts);
        try
        {
            var options = new RebuildOptions { DryRun = _random.Chance(0.2), After = _position, AcceptUnverified = !MayHaveOtherHistory };
            await foreach (var result in host.Smr.Aggregates(Region).Rebuild(Version, options))
            {
                Judge(result, options);
                _position = result.Id;
                if (_random.Chance(0.1))
                    return;
            }

            _position = null;
        }
        finally
        {
            _rebuilder = null;
        }
    }

    private async Task RebuildAll(Host host, Dictionary<string, RebuildOutcome> outcomes)
    {
        var options = new RebuildOptions { DryRun = false };
        outcomes.Clear();
        await foreach (var result in host.Smr.Aggregates(Region).Rebuild(Version, options))
        {
            Judge(result, options);
            if (!outcomes.TryAdd(result.Id, result.Outcome) || result.Outcome == RebuildOutcome.Busy)
                run.Fail(Violations.Rebuild, $"The last rebuild has {result}, twice or although nothing else happens.");
        }

        if (!MayLackEvents && Lasting.FirstOrDefault(id => !outcomes.ContainsKey(id)) is { } missing)
            run.Fail(Violations.Rebuild, $"The last rebuild has skipped {missing}.");
    }

    /// <summary>Keeps the purse busy meanwhile.</summary>
    private async Task RebuildOne(Host host, string id)
    {
        var (version, options, isOver) = (Version, new RebuildOptions { DryRun = _random.Chance(0.3) }, _random.Chance(0.7));
        var startedAt = run.World.Now;
        _ = Try(KeepBusy);
        var result = await host.Smr.Aggregates(Region).RebuildOne(id, version, options);
        isOver = true;
        if (result.Outcome != RebuildOutcome.NotFound || AreOpenSince(startedAt))
            Judge(result, options);
        if (result.Outcome is not (RebuildOutcome.Rebuilt or RebuildOutcome.WouldChange))
            return;
        var before = JsonSerializer.Deserialize<PurseState>(result.StateBefore!)!;
        var after = JsonSerializer.Deserialize<PurseState>(result.StateAfter!)!;
        var keepsEvents = after.Amounts.SequenceEqual(before.Amounts) && after.PaidAt == before.PaidAt;
        if (!keepsEvents || after.Balance != BalanceOf(before.Amounts, version))
            run.Fail(Violations.Rebuild, $"Version {version} gives {result}.");

        async Task KeepBusy()
        {
            for (var count = 0; count < MaxBusyPayments && !isOver; count++)
                await Pay(host, id);
        }
    }

    private void Judge(RebuildResult result, RebuildOptions options)
    {
        run.Count($"rebuild from the {(HasHistory ? "history" : "feeds")}: {result.Outcome}");
        var isExplained = result.Outcome switch
        {
            RebuildOutcome.Unchanged or RebuildOutcome.Busy => true,
            RebuildOutcome.Rebuilt => !options.DryRun,
            RebuildOutcome.WouldChange => options.DryRun,
            RebuildOutcome.NotFound => MayLackEvents || Reused.Contains(result.Id),
            RebuildOutcome.Unverified => MayLackEvents && !options.AcceptUnverified,
            RebuildOutcome.Incomplete => MayHaveOtherHistory || (MayLackEvents && Reused.Contains(result.Id)),
            _ => false,
        };
        if (!isExplained)
            run.Fail(Violations.Rebuild, $"Nothing explains {result}.");
    }
}
