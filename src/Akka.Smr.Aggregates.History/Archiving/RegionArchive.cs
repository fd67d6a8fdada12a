using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>The requests to a region's shards and to the journal of its history. A call that fails throws. Thread-safe.</summary>
internal sealed class RegionArchive(Smr smr, string region)
{
    private const int KeptCharacters = 100;

    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly RegionGroups _groups = RegionExtension.Of(smr.System).GroupsOf(region);

    public Smr Smr => smr;

    public TaskClock Clock => new(smr.System);

    public RegionSettings Settings => _groups.Settings;

    public SiteView Site => _groups.Site;

    public SmrClient Coordinator => ShardOf(0);

    public JournalClient Journal => field ??= JournalGroups.Of(smr.System).Client(Settings.History);

    /// <summary>Returns an id or tag as the journal stores it. One that is too long ends with its hash instead.</summary>
    public static string Storable(string name) => Encoding.UTF8.GetByteCount(name) <= Limits.NameBytes
        ? name
        : $"{string.Concat(name.EnumerateRunes().Take(KeptCharacters))}#"
            + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    /// <summary>Allows a shard to trim the events up to an archived one.</summary>
    public static Task Release(SmrClient shard, long offset, CancellationToken cancellation) =>
        shard.CommitEvents(FeedArchive.Subscription, offset, cancellation).ValueOrThrow(cancellation);

    /// <summary>Returns true if a stored position names an event of this feed, after which the archive can continue.</summary>
    public static async Task<bool> IsValid(SmrClient shard, ArchivePosition position, CancellationToken cancellation) =>
        await shard.NearestPosition(position.Offset, position.Timestamp, cancellation).ConfigureAwait(false) == position.Offset;

    public SmrClient ShardOf(int number) => smr.Client(_groups.NameOf(number));

    public string PersistenceIdOf(string id) => Storable($"{region}|{id}");

    public async Task<ArchiveRow> State(CancellationToken cancellation) =>
        (await Journal.Query<ArchiveRow>(new GetArchive { Source = region }, 0, cancellation).ConfigureAwait(false)).Value;

    /// <summary>Returns true if the journal has lost a state that it had. A journal that still has it may stay quiesced.</summary>
    public async Task<bool> HasLost(ArchiveRow known, CancellationToken cancellation)
    {
        var any = await Journal.Query<ArchiveRow>(new GetArchive { Source = region }, atLeast: 1, cancellation).ConfigureAwait(false);
        return Lacks(any.Value) && Lacks(await State(cancellation).ConfigureAwait(false));

        bool Lacks(ArchiveRow stored) =>
            stored.Revision < known.Revision || (stored.Revision == known.Revision && stored.Fingerprint() != known.Fingerprint());
    }

    /// <summary>Appends events and positions. Returns the next state; null if another archiver has changed the state meanwhile.</summary>
    public async Task<ArchiveRow?> Append(
        ArchiveRow state, IReadOnlyList<ArchivePosition> changed, IReadOnlyList<ArchivedEvent> events, CancellationToken cancellation)
    {
        foreach (var archived in events)
            await Journal.Blobs.StageIfLarge(archived.Row, archived.Row.Payload).ConfigureAwait(false);
        var append = state.Append(region, changed, events);
        return await Journal.Execute(append).WaitAsync(cancellation).ConfigureAwait(false) is true ? state.Next(changed) : null;
    }

    /// <summary>Returns the clients of all shards that may have events, by number.</summary>
    public Task<Dictionary<int, SmrClient>> Shards(CancellationToken cancellation) => RegionFeeds.Of(smr, region, cancellation);

    /// <summary>Repeats a call that changes nothing while a group is unavailable, for at most the given time; null for no limit.</summary>
    public Task WhenAvailable(Func<Task> call, TimeSpan? limit, CancellationToken cancellation)
    {
        var started = Clock.Now;
        var retries = new RetryLoop(smr.System, MaxPollInterval)
        {
            While = () => limit is null || Clock.Now - started < limit,
        };
        return retries.Run(call, cancellation);
    }

    /// <summary>Returns the shards that were told of archived events, if the journal has never archived any for the region.</summary>
    public async Task<List<int>> ShardsArchivedElsewhere(Dictionary<int, SmrClient> shards, CancellationToken cancellation)
    {
        var probes = await Task.WhenAll(shards.Values.Select(shard => shard.ProbeFeed(FeedArchive.Subscription, cancellation)))
            .ConfigureAwait(false);

        // An archiver tells a shard only after it has stored a batch, so the journal must be read last.
        return (await State(cancellation).ConfigureAwait(false)).Positions.Count > 0
            ? []
            : [.. shards.Keys.Zip(probes).Where(static shard => !shard.Second.IsNewSubscription).Select(static shard => shard.First)];
    }

    /// <summary>Throws if the region's events were archived in another journal, or in this one before it was wiped.</summary>
    public async Task CheckNotArchivedElsewhere(Dictionary<int, SmrClient> shards, CancellationToken cancellation)
    {
        if (await ShardsArchivedElsewhere(shards, cancellation).ConfigureAwait(false) is [var number, ..])
            throw Journal.Stops.Describe(ElsewhereIn(number));
    }

    /// <summary>Waits for positions. Throws if the archive has stopped, because they would then never be reached.</summary>
    public async Task WaitFor(IReadOnlyDictionary<int, long> positions, CancellationToken cancellation)
    {
        var checkedAt = Clock.Now;
        while (true)
        {
            var isReached = false;
            await WaitUntil(
                state => (isReached = positions.All(wanted => state.PositionIn(wanted.Key).Offset >= wanted.Value))
                    || Clock.Now - checkedAt >= CheckInterval,
                cancellation).ConfigureAwait(false);
            if (isReached)
                return;
            await CheckPositions(cancellation).ConfigureAwait(false);
            checkedAt = Clock.Now;
        }
    }

    public async Task WaitUntil(Predicate<ArchiveRow> isReached, CancellationToken cancellation)
    {
        var delay = MinPollInterval;
        while (!isReached(await State(cancellation).ConfigureAwait(false)))
        {
            await Clock.Delay(delay, cancellation).ConfigureAwait(false);
            delay = 2 * delay < MaxPollInterval ? 2 * delay : MaxPollInterval;
        }
    }

    /// <summary>Waits until all events that the shards have now are archived. Returns the last event of each shard that has any.</summary>
    public async Task<Dictionary<int, long>> WaitUntilCurrent(Dictionary<int, SmrClient> shards, CancellationToken cancellation)
    {
        await CheckPositions(shards, cancellation).ConfigureAwait(false);
        var ranges = await Task.WhenAll(shards.Values.Select(shard => shard.FeedRange(null, cancellation))).ConfigureAwait(false);
        var ends = shards.Keys.Zip(ranges).Where(static shard => shard.Second.Last > shard.Second.After)
            .ToDictionary(static shard => shard.First, static shard => shard.Second.Last);
        await WaitFor(ends, cancellation).ConfigureAwait(false);
        return ends;
    }

    /// <summary>
    /// Throws if the archive cannot continue. Its positions may then be beyond events that it lacks. Records the result in the journal, for
    /// the queries of all nodes.
    /// </summary>
    public async Task CheckPositions(CancellationToken cancellation) =>
        await CheckPositions(await Shards(cancellation).ConfigureAwait(false), cancellation).ConfigureAwait(false);

    private async Task CheckPositions(Dictionary<int, SmrClient> shards, CancellationToken cancellation)
    {
        var state = await State(cancellation).ConfigureAwait(false);
        var stop = await FindStop(state, shards, cancellation).ConfigureAwait(false);
        if ((stop is null) != (state.Stop is null))
        {
            // The archiver repeats this check until the journal has the result.
            Task recording = Journal.Execute(stop is null ? state.Append(region, [], []) : state.Record(stop));
            await recording.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (stop is not null)
            throw Journal.Stops.Describe(stop);
    }

    private async Task<ArchiveStop?> FindStop(ArchiveRow state, Dictionary<int, SmrClient> shards, CancellationToken cancellation)
    {
        if (state.Positions.Count == 0)
            return await ShardsArchivedElsewhere(shards, cancellation).ConfigureAwait(false) is [var first, ..] ? ElsewhereIn(first) : null;

        // The journal may be newer than the region, and have events of a shard that a later split has created.
        if (state.Positions.Where(one => one.Offset > 0 && !shards.ContainsKey(one.Feed)).ToList() is [_, ..] unknown)
        {
            var current = await Shards(cancellation).ConfigureAwait(false);
            if (unknown.Find(one => !current.ContainsKey(one.Feed)) is { } gone)
                return StopAt(gone);
        }

        var positions = shards.Keys.Select(state.PositionIn).ToList();
        var areValid = await Task.WhenAll(positions.Select(one => IsValid(shards[one.Feed], one, cancellation))).ConfigureAwait(false);
        if (areValid.All(static isValid => isValid))
            return null;

        // A feed may have been trimmed because the archive has advanced meanwhile.
        var later = await State(cancellation).ConfigureAwait(false);
        return positions.Where((one, i) => !areValid[i] && one.Equals(later.PositionIn(one.Feed))).Select(StopAt).FirstOrDefault();
    }

    private ArchiveStop StopAt(ArchivePosition at) => new() { Source = region, Feed = at.Feed, Offset = at.Offset };

    private ArchiveStop ElsewhereIn(int shard) => new() { Source = region, Feed = shard, IsArchivedElsewhere = true };
}
