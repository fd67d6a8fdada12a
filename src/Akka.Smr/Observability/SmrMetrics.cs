using System.Diagnostics.Metrics;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Observability;

/// <summary>
/// The meter "Akka.Smr" and its instruments. Every measurement carries the tag <c>smr.node</c>, and those that concern one group carry
/// <c>smr.group</c>. Nothing is computed or allocated without a listener.
/// </summary>
internal static class SmrMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Akka.Smr";

    /// <summary>The meter.</summary>
    public static readonly Meter Meter = new(MeterName, typeof(SmrMetrics).Assembly.GetName().Version?.ToString());

    private static readonly GaugeSet<GroupMetrics> Replicas = new();
    private static readonly GaugeSet<GroupMetrics> Proxies = new();

    // OpenTelemetry's default buckets are made for milliseconds: the first one ends at 5.
    public static readonly InstrumentAdvice<double> ShortDurations = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private static readonly InstrumentAdvice<double> LongDurations = new()
    {
        HistogramBucketBoundaries = [0.001, 0.005, 0.025, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300],
    };

    static SmrMetrics()
    {
        Replicas.Define(
            "smr.replica.role", "{role}", "The Raft role: 0 none, 1 follower, 2 pre-candidate, 3 candidate, 4 leader.",
            static groups => groups.Select(static group =>
                new Measurement<long>((long)group.Role, group.GroupTag, group.NodeTag, group.OwnerTag)));
        Gauge(Replicas, "smr.replica.term", "{term}", "The current term.", static group => group.Term);
        Gauge(Replicas, "smr.replica.commit_index", "{entry}", "The last entry known to be committed.", static group => group.CommitIndex);
        Gauge(Replicas, "smr.replica.applied_index", "{entry}", "The last entry that the state machine has applied.", static group =>
            group.AppliedIndex);
        Gauge(Replicas, "smr.replica.last_log_index", "{entry}", "The index of the last log entry.", static group => group.LastLogIndex);
        Gauge(Replicas, "smr.replica.log.size", "By", "The size of the retained log entries.", static group => group.LogBytes);
        Gauge(Replicas, "smr.replica.has_leader", "", "1 if the replica knows a leader, otherwise 0.",
            static group => group.HasLeader ? 1 : 0);
        Gauge(Replicas, "smr.replica.fault", "", "The value of the replica's ReplicaFault; 0 for none.", static group => (long)group.Fault);
        Replicas.Define(
            "smr.replica.warning", "", "1 for each kind of problem that leaves the replica in service but needs an operator.",
            static groups => groups.SelectMany(static group => group.Warnings().Select(reason =>
                new Measurement<long>(1, group.GroupTag, group.NodeTag, new("smr.reason", reason)))));
        Gauge(Replicas, "smr.replica.suspended", "", "On the leader, 1 while timers and effects wait to be resumed; otherwise 0.",
            static group => group.IsWorkSuspended ? 1 : 0);
        Gauge(Replicas, "smr.effects.pending", "{effect}", "On the leader, the effects that wait or run; otherwise 0.",
            static group => group.PendingEffects);
        Gauge(Replicas, "smr.scheduled_work.set_aside", "{command}", "On the leader, the timers, effects and results that are set aside.",
            static group => group.SetAsideTimers + group.SetAsideResults);
        Gauge(Replicas, "smr.replica.idempotency_keys", "{key}", "Stored idempotency keys of a group that is not a shard.",
            static group => group.IdempotencyKeys);
        Gauge(Replicas, "smr.replica.feature_level", "{level}", "The group's feature level; 0 if the replica does not know it.",
            static group => group.FeatureLevel);
        Gauge(Replicas, "smr.replica.voters", "{member}", "Voters in the replica's configuration.", static group => group.Voters);
        Gauge(Replicas, "smr.replica.unreachable_members", "{member}", "On the leader, the members that do not respond; otherwise 0.",
            static group => group.Role == ReplicaRole.Leader ? group.UnreachableMembers : 0);
        Gauge(Replicas, "smr.feed.missing", "{event}", "Published events that the replica must still fetch from other members.",
            static group => group.MissingEvents);
        FeedGauge("smr.feed.last_sequence", "{event}", "The sequence number of the last published event.",
            static feed => feed.LastPublished);
        FeedGauge("smr.feed.retained", "{event}", "Events that the feed retains.", static feed => feed.CountAfter(feed.First - 1));
        FeedGauge("smr.feed.size", "By", "The size of the feed's full chunks, to which feed.max-bytes applies.",
            static feed => feed.ClosedBytes);
        Replicas.Define(
            "smr.feed.subscription.lag", "{event}", "Events that a named subscription has not committed yet.",
            static groups => FeedsOfLeaders(groups).SelectMany(static led => led.Feed.Subscriptions.Select(position =>
                new Measurement<long>(
                    led.Feed.CountAfter(position.Value), led.Group.GroupTag, led.Group.NodeTag, new("smr.subscription", position.Key)))));
        StandbyGauge("smr.standby.lag", "s", "The time since a standby replica last lacked nothing.", static lag => lag.Seconds);
        StandbyGauge("smr.standby.lag.entries", "{entry}", "Entries that a standby replica has yet to apply.", static lag => lag.Entries);
        Gauge(Proxies, "smr.proxy.pending", "{request}", "Requests that wait in the proxy.", static group => group.Pending);
        BackupMetrics.CreateGauges(Meter);
        ArchiveMetrics.CreateGauges(Meter);
        CollectionMetrics.Create(Meter, Replicas);
        StorageMetrics.Define(Replicas);
    }

    public static Counter<long> Requests { get; } = Meter.CreateCounter<long>(
        "smr.requests", "{request}", "Requests answered by the proxy, by kind, outcome and, if refused, reason.");

    public static Histogram<double> RequestDuration { get; } = Meter.CreateHistogram<double>(
        "smr.request.duration", "s", "Time from the arrival of a request at the proxy to its reply.", tags: null, ShortDurations);

    public static Counter<long> Batches { get; } = Meter.CreateCounter<long>(
        "smr.batches", "{batch}", "Batches of requests that the proxy has sent.");

    public static Counter<long> JournalWrites { get; } = Meter.CreateCounter<long>(
        "smr.journal.writes", "{record}", "Records made durable.");

    public static Counter<long> JournalBytes { get; } = Meter.CreateCounter<long>(
        "smr.journal.bytes", "By", "Bytes of entries in the records made durable.");

    public static Histogram<double> JournalDuration { get; } = Meter.CreateHistogram<double>(
        "smr.journal.duration", "s", "Time from the start of a journal write until the record is durable.", tags: null, ShortDurations);

    public static Counter<long> ReplicationBytes { get; } = Meter.CreateCounter<long>(
        "smr.replication.bytes", "By", "Bytes of entries sent to other members.");

    public static Counter<long> CompressionPlainBytes { get; } = Meter.CreateCounter<long>(
        "smr.compression.plain_bytes", "By", "The original size of the messages that this node sent compressed.");

    public static Counter<long> CompressionCompressedBytes { get; } = Meter.CreateCounter<long>(
        "smr.compression.compressed_bytes", "By", "The size of these messages after compression.");

    public static Counter<long> CompressionSkippedBytes { get; } = Meter.CreateCounter<long>(
        "smr.compression.skipped_bytes", "By", "Bytes that the settings select for compression but that were sent plain, by reason.");

    public static Counter<long> LostWork { get; } = Meter.CreateCounter<long>(
        "smr.scheduled_work.lost", "{command}", "On the leader, the timers and effect results that could not be set aside, and are lost.");

    public static Counter<long> Elections { get; } = Meter.CreateCounter<long>(
        "smr.elections", "{election}", "Elections that this replica started as a candidate.");

    public static Counter<long> LeaderChanges { get; } = Meter.CreateCounter<long>(
        "smr.leader_changes", "{change}", "Leader changes that this replica observed.");

    public static Counter<long> Snapshots { get; } = Meter.CreateCounter<long>(
        "smr.snapshots", "{snapshot}", "Snapshots that this replica took and stored.");

    public static Counter<long> SnapshotBytes { get; } = Meter.CreateCounter<long>(
        "smr.snapshot.bytes", "By", "Bytes of the snapshots that this replica took and stored.");

    public static Histogram<double> SnapshotDuration { get; } = Meter.CreateHistogram<double>(
        "smr.snapshot.duration", "s", "Time from the start of a snapshot until it is durable.", tags: null, LongDurations);

    public static Counter<long> SnapshotInstalls { get; } = Meter.CreateCounter<long>(
        "smr.snapshot.installs", "{snapshot}", "Snapshots that this replica received from the leader.");

    public static Counter<long> ScrubBytes { get; } = Meter.CreateCounter<long>("smr.scrub.bytes", "By", "Bytes that scrubs have read.");

    public static Counter<long> Dropped { get; } = Meter.CreateCounter<long>(
        "smr.dropped", "{message}", "Messages dropped as invalid or misaddressed, by reason.");

    /// <summary>Creates the metrics of a group's replica on a node. They are reported until disposed.</summary>
    public static GroupMetrics ForReplica(string group, string node, string? owner = null) => Add(Replicas, new(group, node, owner));

    /// <summary>Creates the metrics of a group's proxy on a node. They are reported until disposed.</summary>
    public static GroupMetrics ForProxy(string group, string node) => Add(Proxies, new(group, node));

    /// <summary>Removes the metrics from the gauges.</summary>
    public static void Unregister(GroupMetrics metrics)
    {
        Replicas.Remove(metrics);
        Proxies.Remove(metrics);
    }

    private static GroupMetrics Add(GaugeSet<GroupMetrics> registry, GroupMetrics metrics)
    {
        registry.Add(metrics);
        return metrics;
    }

    private static void Gauge(
        GaugeSet<GroupMetrics> registry, string name, string unit, string description, Func<GroupMetrics, long> read) =>
        registry.Define(
            name, unit, description, groups => groups.Select(group => new Measurement<long>(read(group), group.GroupTag, group.NodeTag)));

    private static void StandbyGauge<T>(string name, string unit, string description, Func<StandbyLag, T> read)
        where T : struct => Replicas.Define(
        name, unit, description,
        groups =>
            from metrics in groups
            let lag = metrics.Standby
            where lag is not null
            select new Measurement<T>(read(lag), metrics.GroupTag, metrics.NodeTag));

    private static void FeedGauge(string name, string unit, string description, Func<FeedState, long> read) => Replicas.Define(
        name, unit, description,
        groups => FeedsOfLeaders(groups).Select(led => new Measurement<long>(read(led.Feed), led.Group.GroupTag, led.Group.NodeTag)));

    // The feed is replicated, so only the leader reports it.
    private static IEnumerable<(GroupMetrics Group, FeedState Feed)> FeedsOfLeaders(IEnumerable<GroupMetrics> groups) =>
        from metrics in groups
        let feed = metrics.Feed
        where feed is not null && metrics.Role == ReplicaRole.Leader
        select (metrics, feed);
}
