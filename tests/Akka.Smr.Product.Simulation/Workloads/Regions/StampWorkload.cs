using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>Adds reads and scans at current stamps, and at those of transactions, to the requests of the transaction workload.</summary>
internal sealed class StampWorkload(IRun run) : TransactionWorkload(run, "branches", "vaults")
{
    private static readonly TimeSpan MaxClockError = TimeSpan.FromMilliseconds(100);

    private readonly List<KnownStamp> _stamps = [];
    private bool _hasSeenWrongClock;

    // Some nodes lack the setting, as during the deployment that adds or removes it.
    private bool IsMixed => Run.Choose("past states on some nodes only", false, false, false, true);

    // The stamps of transactions would carry a fast clock to every shard and leader, and so hide a closed stamp that is forgotten.
    private bool HasNoTransactions => Run.Choose("stamps without transactions", false, false, false, true);

    public override string Settings(Host host)
    {
        var isOff = IsMixed && Run.World.RandomOf($"past states of {host} {host.Starts}").Chance(0.3);
        return base.Settings(host) + string.Concat(Regions.Select(region => $$"""
            akka.smr.regions.{{region}} {
              past-states = {{(isOff ? 0 : PerNode(host, "past states", 2, 600, 600))}} s
              max-past-state-bytes = {{PerNode(host, "past bytes", 16, 4096, 4096)}} KiB
            }

            """));
    }

    public override void Forked(Fork fork)
    {
        base.Forked(fork);

        // The last stamps before a fork are the ones that it may have lost.
        foreach (var stamp in _stamps.Where(stamp => stamp.Reads.Count > 0 && stamp.Source.AnsweredAt < fork.StartedAt).TakeLast(4))
            Clients.Watch(ReadAt(stamp, Regions));
    }

    protected override Task Operate(Host host, ListId list)
    {
        var now = SimulatedWorld.Epoch + Clients.Now;
        _hasSeenWrongClock |= Run.Hosts.Any(one => (one.Node.Clock.UtcNow - now).Duration() > MaxClockError);
        Clients.Watch(Random.Next(8) switch
        {
            < 2 => ReadNow(host, Random.Chance(0.5) ? [.. Regions] : [list.Part]),
            2 when _stamps.Count > 0 => ReadAt(_stamps[^(1 + Random.Next(Math.Min(_stamps.Count, Random.Pick([3, 30]))))], Regions),
            _ => Task.CompletedTask,
        });
        return HasNoTransactions ? OperateOnOneAggregate(host, list) : base.Operate(host, list);
    }

    /// <summary>Reads right after a commit, while its participants may be locked and other shards have not reached its stamp.</summary>
    protected override async Task OnCommitted(Attempt attempt)
    {
        if (!Random.Chance(0.5))
            return;
        await Clients.Delay(TimeSpan.FromTicks(1));
        if (Random.Chance(0.4) && Run.Pick(Random) is { } host)
        {
            await ReadNow(host, [Random.Pick(attempt.Operation.Steps).List.Part]);
            return;
        }

        _stamps.Add(new KnownStamp(StampChecker.StampOf(attempt.Answer), attempt));
        await ReadAt(_stamps[^1], Regions);
    }

    protected override void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
        base.Check(final);
        var probe = Await(Server.Smr.CurrentStamp([.. Regions]));
        var mayBeOff = IsMixed || probe is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotYetHandled };
        if (!mayBeOff && Eventually(() => Problem(Violations.Unavailable, [Await(ReadFinalState())])) is var (check, detail))
            Run.Fail(check, detail);
        new StampChecker(Run, Clients.Log).Check(_stamps);
    }

    private async Task<KnownStamp?> ReadNow(Host host, string[] regions)
    {
        var stamp = 0L;
        var attempt = await Clients.Send(host, new Operation($"current stamp of {string.Join(' ', regions)}", []), async _ =>
        {
            var result = await host.Smr.CurrentStamp(regions);
            stamp = result.Value;
            return new Answer(result.Outcome) { Rejection = result.Rejection, Unknown = result.Unknown, Detail = result.Detail };
        });
        if (!attempt.Answer.IsDone)
            return null;
        var known = new KnownStamp(stamp, attempt) { CurrentOf = regions };
        _stamps.Add(known);
        if (Random.Chance(0.5))
            await Clients.DelayUpTo(300);
        await ReadAt(known, regions);
        return known;
    }

    /// <summary>Reads some regions, each through any node, so that different replicas answer.</summary>
    private async Task ReadAt(KnownStamp stamp, IEnumerable<string> regions)
    {
        var named = regions.Where(region => stamp.CurrentOf.Count == 0 || stamp.CurrentOf.Contains(region)).ToList();
        if (Random.Chance(0.5) && Run.Pick(Random) is { } host)
        {
            var lists = Lists.Where(list => named.Contains(list.Part)).ToList();
            var result = await host.Smr.ReadTogetherAt(
                stamp.Value, lists.Select(static list => (list.Part, list.Name, (object)new ReadList(list.Name))));
            Run.Count($"read at a stamp: {(result.Outcome == SmrOutcome.Rejected ? result.Rejection : result.Outcome)}");
            foreach (var (position, list) in result.IsDone ? lists.Index() : [])
                Record(stamp, host, "a read", list, result.Reply<Numbers>(position).ToArray());
            return;
        }

        foreach (var region in named)
        {
            var lists = Lists.Where(list => list.Part == region).ToList();
            if (Run.Pick(Random) is { } other && await Scan(other, stamp.Value, region) is { } found)
                lists.ForEach(list => Record(stamp, other, "a scan", list, found.GetValueOrDefault(list.Name, [])));
        }
    }

    /// <summary>Returns all lists of a region; null if the scan is rejected.</summary>
    private async Task<Dictionary<string, int[]>?> Scan(Host host, long stamp, string region)
    {
        Dictionary<string, int[]> found = [];
        try
        {
            await foreach (var reply in host.Smr.ReadAllAt<Numbers>(stamp, region, new ReadList("")))
            {
                if (!found.TryAdd(reply.Id, reply.Value.ToArray()))
                    Run.Fail(Violations.Stamp, $"A scan of {region} on {host} has returned {reply.Id} twice.");
                if (Random.Chance(0.1))
                    await Clients.DelayUpTo(500);
            }
        }
        catch (SmrRejectedException rejected)
        {
            Run.Count($"scan: {rejected.Reason}");
            Run.Note($"A scan on {host} is rejected: {rejected.Message}");
            return null;
        }

        Run.Count("scan: Done");
        return found;
    }

    private void Record(KnownStamp stamp, Host host, string kind, ListId list, int[] values)
    {
        var read = new StaleRead($"{kind} at a stamp on {host}", Clients.Now, list, values);
        Clients.Log.StaleReads.Add(read);

        // No node can tell the stamps of two histories apart if a clock has issued some of them ahead of the time.
        if (!_hasSeenWrongClock || !(Clients.HasForkedSince(stamp.Source.SentAt) || (Run.Forks.Count > 0 && host.Site != Run.Primary)))
            stamp.Reads.Add(read);
    }

    /// <summary>On a healthy cluster, reads the final lists, and aggregates that end, begin or are erased. Returns an obstacle.</summary>
    private async Task<string?> ReadFinalState()
    {
        var (host, region, number) = (Server, Regions.Last(), Clients.NextValue());
        var (ended, erased, begun) = (new ListId(region, $"ended-{number}"), new ListId(region, $"erased-{number}"), $"begun-{number}");
        if (!await Add(ended) || !await Add(erased) || await ReadNow(host, [.. Regions]) is not { } stamp
            || !await Add(ended, AppendKind.Ends) || !await Add(new ListId(region, begun)))
            return "A write or a current stamp has failed.";
        if (await Scan(Server, stamp.Value, region) is not { } found)
            return "A scan at a current stamp is rejected.";
        if (found.GetValueOrDefault(ended.Name) is not [_] || found.ContainsKey(begun))
            Run.Fail(Violations.Stamp, $"A scan at {stamp} has {string.Join(' ', found.Keys)}, but {ended} ended and {begun} began.");

        await RegionOn(host, region).AskWithoutTimeout<bool>(host.System, new ShardingEnvelope(erased.Name, new EraseAggregate()));
        if (await Server.Smr.ReadTogetherAt(stamp.Value, (region, erased.Name, new ReadList(""))) is { IsDone: true } past)
            Run.Fail(Violations.Erasure, $"After the erasure of {erased}, a read at an earlier stamp gets {past}.");
        if (await host.Smr.ReadTogetherAt(stamp.Value + TimeSpan.TicksPerDay, (region, begun, new ReadList(""))) is { IsDone: true })
            Run.Fail(Violations.Stamp, "A read at a stamp in the future is done.");
        Run.Count("final state read at a stamp");
        return null;

        async Task<bool> Add(ListId list, AppendKind kind = AppendKind.Plain) =>
            (await Ask(host, list, new Append(list.Name, [Clients.NextValue()], kind))).IsDone;
    }
}
