using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// The groups in which calls have left copies of a purged region's data. A caller's log has each command and its answer. A target's log
/// and keys have each reply, which may repeat the caller's data.
/// </summary>
internal sealed class CallPartners(PurgeScope region, PurgeFindings findings)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly List<PurgeScope> _callers = [];

    /// <summary>A command that every replicated actor handles, and that changes nothing.</summary>
    public static object NoOp { get; } = new FeedCommand(FeedAction.Trim, "", 0);

    /// <summary>The other regions that have called this one, or were called by it.</summary>
    public List<PurgeScope> Regions { get; } = [];

    /// <summary>The replicated actors that have called it.</summary>
    public List<SmrClient> Actors { get; } = [];

    /// <summary>Finds the partners, and reports those that the purge cannot reach.</summary>
    /// <param name="shards">The holdings of the region's shards.</param>
    public async Task Find(Holdings[] shards)
    {
        var dependencies = shards.SelectMany(static shard => shard.Calls?.Records.Dependencies ?? []).ToList();
        var known = NamesIn(dependencies, areActors: false);
        if (Array.Exists(shards, static shard => shard.Calls?.CanCall == true))
            _callers.Add(region);

        // Version 2.0.0 has recorded no calls, so any region that could call at that time may have copies.
        var mayHaveOthers = Array.Exists(shards, static shard => shard.Calls?.Records.IsComplete != true);
        var others = mayHaveOthers ? RegionExtension.Of(region.Smr.System).Names.Where(name => name != region.Settings.Name) : [];
        var names = known.Union(others).ToList();
        var read = await Task.WhenAll(names.Select(name => RegionClocks.TryRead(region.Smr.System, name, region.Cancellation)))
            .ConfigureAwait(false);
        foreach (var (name, clocks) in names.Zip(read))
        {
            if (clocks is not null && (known.Contains(name) || clocks.MayHaveUnrecordedCalls))
                Add(clocks);
            else if (known.Contains(name))
                ReportAbsent("region", name, "StartAggregatesProxy");
        }

        foreach (var name in NamesIn(dependencies, areActors: true))
            await AddActor(name).ConfigureAwait(false);
    }

    /// <summary>Waits for the calls to erased aggregates to end. Reports those that remain, because each snapshot has them.</summary>
    public async Task AwaitPendingCalls(IReadOnlyList<ulong[]> erased)
    {
        var started = region.Clock.Now;

        // With no erased owners, version 2.0.0 counts nothing.
        List<object> ofShards =
            [.. erased.Select(targets => new CountOrphanedEffects { Region = region.Settings.Name, Erased = [], Targets = targets })];
        foreach (var caller in _callers)
        {
            foreach (var shard in (await caller.Shards().ConfigureAwait(false)).Values)
                await AwaitCalls(shard, ofShards, started).ConfigureAwait(false);
        }

        foreach (var actor in Actors)
        {
            try
            {
                await AwaitCalls(actor, [.. erased.Select(static targets => new CountCalls(targets))], started).ConfigureAwait(false);
            }
            catch (SmrRejectedException rejected)
            {
                findings.Remains(
                    $"{actor.Group} may keep calls to erased aggregates. Purge again when it answers, and no member runs version 2.0.0. "
                    + rejected.Message);
            }
        }
    }

    private static List<string> NamesIn(List<GroupPosition> positions, bool areActors) =>
        [.. positions.Where(one => one.IsActor == areActors).Select(CallRecords.OwnerOf).Distinct().Order(StringComparer.Ordinal)];

    private void Add(RegionClocks other)
    {
        Regions.Add(new PurgeScope(region.Smr, other.Region, region.Cancellation));
        if (other.Calls.Values.Any(static shard => shard.CanCall))
            _callers.Add(Regions[^1]);
    }

    private async Task AddActor(string name)
    {
        var actor = region.Smr.FindClient(name);
        if (actor is not null && (await actor.Execute<object?>(NoOp, region.Cancellation).ConfigureAwait(false)).IsDone)
            Actors.Add(actor);
        else
            ReportAbsent("actor", name, "StartProxy");
    }

    private void ReportAbsent(string kind, string name, string start) => findings.Remains(
        $"The {kind} \"{name}\" may keep the commands and replies of calls, and does not answer or was not started on this node. Call "
        + $"{start} for it, or retire it with RetireRegion if it no longer exists, and purge again.");

    private async Task AwaitCalls(SmrClient caller, List<object> queries, TimeSpan started)
    {
        var count = await Count(caller, queries).ConfigureAwait(false);
        while (count > 0 && region.Clock.Now - started < region.Settings.Group.RequestTimeout)
        {
            await region.Clock.Delay(PollInterval, region.Cancellation).ConfigureAwait(false);
            count = await Count(caller, queries).ConfigureAwait(false);
        }

        if (count > 0)
        {
            findings.Remains(
                $"{caller.Group} keeps {count} calls to erased aggregates, or their answers. Purge again when they are answered, and when "
                + "that set-aside work is retried or discarded.");
        }
    }

    private async Task<long> Count(SmrClient caller, List<object> queries)
    {
        var count = 0L;
        foreach (var query in queries)
            count += await region.Query<long>(caller, query).ConfigureAwait(false);
        return count;
    }
}
