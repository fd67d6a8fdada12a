using Akka.Configuration;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Model.Settings;

/// <summary>Parses the HOCON settings of one group.</summary>
internal static class GroupSettingsParser
{
    /// <summary>Reads <c>akka.smr.groups.NAME</c>, falling back to <c>akka.smr.group</c>.</summary>
    public static GroupSettings Read(string name, Config whole)
    {
        GroupSettingsValidator.CheckName(name);
        KnownKeys.Check(whole);
        // The group's own section, if there is one, overrides the defaults for all groups.
        var path = $"akka.smr.groups.\"{name}\"";
        var defaults = whole.GetConfig("akka.smr.group");
        var section = whole.HasPath(path) ? whole.GetConfig(path).SafeWithFallback(defaults) : defaults;
        var reader = new SettingsReader(section, $"akka.smr.groups.{name}");
        return Read(name, whole.GetString("akka.smr.node-name", ""), reader, whole.HasPath(path) ? whole.GetConfig(path) : Config.Empty);
    }

    /// <summary>Reads a section that has all keys of <c>akka.smr.group</c>. The reader knows the section's path.</summary>
    /// <param name="name">The group's name.</param>
    /// <param name="nodeName">The node's name.</param>
    /// <param name="reader">The section with its fallbacks.</param>
    /// <param name="own">The section without the fallback to <c>akka.smr.group</c>.</param>
    public static GroupSettings Read(string name, string nodeName, SettingsReader reader, Config own) => new()
    {
        Name = name,
        NodeName = nodeName,
        Members = reader.Members("members"),
        Bootstrap = reader.Choice<BootstrapMode>("bootstrap"),
        BootstrapExpect = reader.Count("bootstrap-expect"),
        Role = reader.Text("role"),
        FollowCluster = reader.Switch("follow-cluster"),
        ReadyAfter = reader.Time("ready-after"),
        StateMachine = reader.Text("state-machine"),
        RestoreFrom = reader.FilePath("restore-from"),
        HasParsedRestoreFrom = reader.FilePath("restore-from").Length > 0,
        RestoreAt = reader.IndexOrTime("restore-at").Index,
        RestoreAtTime = reader.IndexOrTime("restore-at").Time,
        RestoreRevision = reader.LongCount("restore-revision"),
        StateMachineVersionLimit = reader.Count("state-machine-version-limit"),
        JournalPluginId = reader.Text("journal-plugin-id"),
        SnapshotPluginId = reader.Text("snapshot-plugin-id"),
        StorageName = reader.Text("storage-name"),
        UseDispatcher = reader.Text("use-dispatcher"),
        Repair = reader.Switch("repair"),
        ScrubInterval = reader.Text("scrub-interval") == "off" ? TimeSpan.Zero : reader.Time("scrub-interval"),
        ScrubRate = reader.LongBytes("scrub-rate"),
        DiskReserve = reader.LongBytes("disk-reserve"),
        AllowVolatileJournal = reader.Switch("allow-volatile-journal"),
        AllowUntestedJournal = reader.Switch("allow-untested-journal"),
        AllowLocalSnapshotStore = reader.Switch("allow-local-snapshot-store"),
        LeaderZone = reader.Text("leader-zone"),
        LeaderZoneDelay = reader.Time("leader-zone-delay"),
        LeaderZonePause = reader.Time("leader-zone-pause"),
        FollowerReplies = reader.Switch("follower-replies"),
        TraceApply = reader.Switch("trace-apply"),
        Read = reader.Choice<ReadConsistency>("read"),
        Lease = ReadLease(reader.Section("lease")),
        LeaseMaxDrift = reader.Section("lease").Time("max-drift"),
        CommitQuorum = reader.Count("commit-quorum"),
        RequestTimeout = reader.Time("request-timeout"),
        CommandAsyncTimeout = reader.Time("command-async-timeout"),
        RetryInterval = reader.Time("retry-interval"),
        MaxInflightBatches = reader.Count("max-inflight-batches"),
        MaxBatchRequests = reader.Count("max-batch-requests"),
        MaxBatchBytes = reader.Bytes("max-batch-bytes"),
        MaxPendingRequests = reader.Count("max-pending-requests"),
        MaxQueueDelay = reader.Time("max-queue-delay"),
        MaxPendingBytes = reader.LongBytes("max-pending-bytes", MemoryDefaults.Current.PartBytes),
        MaxCommandBytes = reader.Bytes("max-command-bytes"),
        Sessions = ReadSessions(reader.Section("sessions")),
        IdempotencyKeyRetention = reader.Time("idempotency-key-retention"),
        Effects = ReadEffects(reader.Section("effects")),
        Feed = ReadFeed(reader.Section("feed"), own),
        Backup = ReadBackup(reader.Section("backup")),
        Tables = ReadTables(reader.Section("tables")),
        TimerCheckpointInterval = reader.Time("timer-checkpoint-interval"),
        Raft = ReadRaft(reader.Section("raft"), hasLease: ReadLease(reader.Section("lease")) is not null),
        SnapshotChunkBytes = reader.Bytes("snapshot-chunk-bytes"),
        SnapshotWindowChunks = reader.Count("snapshot-window-chunks"),
        SnapshotRetryInterval = reader.Time("snapshot-retry-interval"),
        SnapshotAfterRecords = reader.LongCount("snapshot-after-records"),
        PastEntries = reader.LongCount("past-entries"),
        ReplayRecords = reader.Count("replay-records") is var records and not 0 ? records : MemoryDefaults.Current.ReplayRecords,
        TrimRecords = reader.Count("trim-records"),
        StuckHandlerReportAfter = reader.Time("stuck-handler-report-after"),
        StuckHandlerTimeout = reader.Time("stuck-handler-timeout"),
        JournalStallTimeout = reader.Time("journal-stall-timeout"),
        JournalWriteTimeout = reader.Time("journal-write-timeout"),
        JournalRestartInterval = reader.Time("journal-restart-interval"),
        FaultHintJitter = reader.Time("fault-hint-jitter"),
        DigestIntervalEntries = reader.LongCount("digest-interval-entries"),
        IntroductionInterval = reader.Time("introduction-interval"),
        EncounterInterval = reader.Time("encounter-interval"),
        RollbackCheckpointBytes = reader.Bytes("rollback-checkpoint-bytes"),
        RollbackLogBytes = reader.Bytes("rollback-log-bytes"),
        ComputeThreads = reader.Count("compute-threads"),
        ComputeBytes = reader.Bytes("compute-bytes"),
        LossyState = reader.Choice<LossyStateHandling>("lossy-state"),
        StrictRequests = reader.Switch("strict-requests"),
    };

    private static LeaseTerms? ReadLease(SettingsReader reader)
    {
        var (duration, drift) = (reader.Time("duration"), reader.Time("max-drift"));
        return duration == TimeSpan.Zero ? null : new LeaseTerms(duration, drift);
    }

    private static SessionOptions ReadSessions(SettingsReader reader) => new()
    {
        MaxSessions = reader.Count("max-sessions"),
        WindowCommands = reader.Count("window-commands"),
        MaxReplyBytes = reader.Bytes("max-reply-bytes"),
        ExpireAfter = reader.Time("expire-after"),
        MaxNameBytes = reader.Bytes("max-name-bytes"),
        MaxExpiredNames = reader.Count("max-expired-names"),
    };

    private static EffectOptions ReadEffects(SettingsReader reader) => new()
    {
        Actor = reader.Text("actor"),
        MaxConcurrent = reader.IsAuto("max-concurrent") ? null : reader.Count("max-concurrent"),
        MaxAttempts = reader.Count("max-attempts"),
        AttemptTimeout = reader.Time("attempt-timeout"),
        RetryInterval = reader.Time("retry-interval"),
        MaxRetryInterval = reader.Time("max-retry-interval"),
    };

    private static BackupSettings ReadBackup(SettingsReader reader) => new()
    {
        Directory = reader.FilePath("directory"),
        Interval = reader.Time("interval"),
        Keep = reader.Count("keep"),
        ExplicitArchiveInterval = reader.TimeOrAuto("archive-interval"),
        MaxPause = reader.Time("max-pause"),
        PinTimeout = reader.Time("pin-timeout"),
    };

    private static TableSettings ReadTables(SettingsReader reader) => new()
    {
        Folder = reader.FilePath("folder"),
        OverlayBytes = reader.LongBytes("overlay-bytes"),
        CacheBytes = reader.LongBytes("cache-bytes"),
        KeptCheckpoints = reader.Count("kept-checkpoints"),
        KeysAboveBytes = reader.LongBytes("keys-above-bytes"),
    };

    // In akka.smr.group, a value that equals the default cannot be distinguished from the reference configuration's.
    private static FeedOptions ReadFeed(SettingsReader reader, Config own)
    {
        var (maxBytes, maxAge) = (reader.LongBytes("max-bytes"), reader.Time("max-age"));
        return new FeedOptions
        {
            ExplicitMaxBytes = maxBytes != FeedOptions.DefaultMaxBytes || own.HasPath("feed.max-bytes") ? maxBytes : null,
            MaxEvents = reader.LongCount("max-events"),
            ExplicitMaxAge = maxAge != FeedOptions.DefaultMaxAge || own.HasPath("feed.max-age") ? maxAge : null,
            TrimPassed = reader.Switch("trim-passed"),
        };
    }

    private static RaftOptions ReadRaft(SettingsReader reader, bool hasLease) => new()
    {
        ElectionTimeoutMin = reader.Time("election-timeout-min"),
        ElectionTimeoutMax = reader.Time("election-timeout-max"),
        PriorityDelay = reader.Time("priority-delay"),
        HeartbeatInterval = reader.Time("heartbeat-interval"),
        CommitNewsDelay = reader.Time("commit-news-delay"),
        MaxAppendHold = reader.Time("max-append-hold"),
        SpareFollowerDelay = reader.TimeOrAuto("spare-follower-delay") ?? RaftDefaults.SpareFollowerDelay(reader.Time("commit-news-delay")),
        SleepAfter = reader.TimeOrAuto("sleep-after") ?? RaftDefaults.SleepAfter(hasLease),
        LeadershipTransferTimeout = reader.Time("leadership-transfer-timeout"),
        SnapshotTransferTimeout = reader.Time("snapshot-transfer-timeout"),
        ReadTimeout = reader.Time("read-timeout"),
        MaxAppendEntries = reader.Count("max-append-entries"),
        MaxAppendBytes = reader.Bytes("max-append-bytes"),
        MaxInflightEntries = reader.Count("max-inflight-entries"),
        MaxInflightBytes = reader.Bytes("max-inflight-bytes"),
        MaxInflightAppends = reader.Count("max-inflight-appends"),
        MaxRecordEntries = reader.Count("max-record-entries"),
        MaxRecordBytes = reader.Bytes("max-record-bytes"),
        MaxUncommittedEntries = reader.Count("max-uncommitted-entries"),
        MaxUncommittedBytes = reader.LongBytes("max-uncommitted-bytes", MemoryDefaults.Current.PartBytes),
        MaxLogBytes = reader.LongBytes("max-log-bytes", MemoryDefaults.Current.LogBytes),
        SnapshotAfterBytes = reader.LongBytes("snapshot-after-bytes", MemoryDefaults.Current.PartBytes),
        SnapshotAfterEntries = reader.LongCount("snapshot-after-entries"),
        TrailingEntries = reader.Count("trailing-entries"),
        TrailingBytes = reader.LongBytes("trailing-bytes", MemoryDefaults.Current.PartBytes),
        MaxApplyingEntries = reader.Count("max-applying-entries"),
        MaxPendingReads = reader.Count("max-pending-reads"),
        MaxHeldMessages = reader.Count("max-held-messages"),
        MaxWitnesses = reader.Count("max-witnesses"),
    };
}
