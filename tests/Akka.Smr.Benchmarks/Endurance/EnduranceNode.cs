using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Benchmarks.Endurance.Stores;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>A node that is a member of every store, and runs the benchmark's calls.</summary>
internal sealed class EnduranceNode : PlainNode
{
    /// <summary>The time for which keys and sessions are kept.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(3);

    private const int Shards = 2;

    // The actor, the journal, coordination, the topics, and the region's coordinator and shards.
    private const int Groups = 5 + Shards;

    // Every call of the product has a shorter timeout.
    private static readonly TimeSpan HangTime = TimeSpan.FromMinutes(3);
    private static readonly CallResult Done = new(SmrOutcome.Done);

    private readonly ConcurrentQueue<CallResult> _finished = [];
    private readonly Dictionary<StoreKind, IListStore> _stores = [];
    private readonly string _folder;
    private readonly Smr _smr;

    public EnduranceNode(NodeOptions options)
        : base(options, static _ => ActorRefs.Nobody)
    {
        (_folder, _smr) = (options.Folder, Smr.Get(System));
        JoinPeers(System, options);
        _stores[StoreKind.Actor] = _stores[StoreKind.KeyedActor] = new ActorStore(_smr);
        _stores[StoreKind.Aggregate] = _stores[StoreKind.Transaction] = new RegionStore(_smr);
        _stores[StoreKind.Journal] = new JournalStore(System);
        _stores[StoreKind.Coordination] = new CoordinationStore(System);
        _stores[StoreKind.Topic] = _stores[StoreKind.ProcessedTopic] = new TopicStore(System);
    }

    /// <summary>Returns settings whose retentions are so small that the load reaches them within minutes.</summary>
    /// <param name="peers">The nodes.</param>
    /// <param name="scale">The factor for the retentions that all writers of a store share, so that they last as long at any rate.</param>
    public static string[] Settings((string Name, int Port)[] peers, int scale)
    {
        var members = string.Join(", ", peers.Select(static peer => $"\"{peer.Name}={NodeOptions.AddressAt(peer.Port)}\""));
        var limits = $$"""
            {
              idempotency-key-retention = {{Retention.TotalSeconds}} s
              sessions.expire-after = {{2 * Retention.TotalSeconds}} s
              feed.max-bytes = {{512 * scale}} KiB
              raft { snapshot-after-entries = {{400 * scale}}, trailing-entries = {{64 * scale}} }
              rollback-log-bytes = {{256 * scale}} KiB
              tables.kept-checkpoints = 4
              scrub-interval = 10 m
            }
            """;
        return
        [
            .. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport("sockets"), NodeOptions.WithShards(Shards),
            .. "journal coordination topics".Split(' ').Select(group => $"akka.smr.groups.{group}.members = [{members}]"),
            $"akka.smr.group {limits}",
            $"akka.smr.regions.{NodeConfiguration.Region}.group {limits}",
            $"akka.smr.coordination.history.max-revisions = {500 * scale}",
            $"akka.persistence.log.segment-size = {512 * scale} KiB",
        ];
    }

    public override Task<object> Answer(NodeRequest request)
    {
        if (request.Calls is not { } calls)
            return base.Answer(request);
        foreach (var call in calls)
            _ = Task.Run(async () => _finished.Enqueue(await OutcomeOf(call) with { Id = call.Id }));
        var results = new List<CallResult>();
        while (_finished.TryDequeue(out var result))
            results.Add(result);
        return Task.FromResult<object>(results);
    }

    private async Task<CallResult> OutcomeOf(Call call)
    {
        var running = Run(call).WaitAsync(HangTime);
        await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return running.IsCompletedSuccessfully ? await running : running.Exception?.GetBaseException() switch
        {
            SmrRejectedException rejected => new CallResult(SmrOutcome.Rejected, rejected.Message),
            SmrUnknownOutcomeException unknown => new CallResult(SmrOutcome.Unknown, unknown.Message),
            var other => new CallResult(SmrOutcome.Failed, other?.ToString() ?? "The call was canceled."),
        };
    }

    private async Task<CallResult> Run(Call call) => call.Kind switch
    {
        CallKind.Append => Done with { Tail = await _stores[call.Store].Append(call) },
        CallKind.Read => Done with { Tail = await _stores[call.Store].Read(call) },
        CallKind.Backup => await BackUp(),
        CallKind.Health => await Health(),
        _ => Done with { Resources = ResourceSample.Take(_folder) },
    };

    private async Task<CallResult> BackUp()
    {
        var file = Path.GetFullPath(Path.Combine(_folder, "..", "cluster.backup"));
        await _smr.Backup(file);
        SmrBackups.Verify(file);
        return Done with { Detail = $"{new FileInfo(file).Length >> 10} KiB are verified." };
    }

    private async Task<CallResult> Health()
    {
        var all = await Task.WhenAll(_smr.Groups.Where(static group => group.HasReplica).Select(group => _smr.Status(group.Name)));
        var problem = all.Length < Groups
            ? $"It has {all.Length} of {Groups} replicas."
            : Array.Find(all, static status => !status.IsHealthy || status.Leader is null)?.ToString();
        return new CallResult(problem is null ? SmrOutcome.Done : SmrOutcome.Rejected, problem ?? "")
        {
            Leads = all.Count(status => status.Leader == Name),
        };
    }
}
