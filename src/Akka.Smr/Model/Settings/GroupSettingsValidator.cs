using Akka.Configuration;
using Akka.Smr.Node.Validation;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// Validates a group's settings on their own. <see cref="ActorSystemValidator"/> validates them against the actor system.
/// </summary>
internal static class GroupSettingsValidator
{
    public const string MemberNameRule = "it must have 1 to 128 characters, with no white space and none of = | / \"";

    public const string NameRule = "1 to 64 letters, digits, '-', '_' and '.', the first a letter or a digit";

    private const int MaxNameLength = 64;
    private const int MaxMemberNameLength = 128;
    private const long KiB = 1 << 10;
    private const long MiB = 1 << 20;
    private const long GiB = 1 << 30;

    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>Throws <see cref="ConfigurationException"/> if the text is not a valid group name.</summary>
    public static void CheckName(string name)
    {
        if (!IsName(name))
            throw new ConfigurationException($"\"{name}\" is not a valid group name: it must have {NameRule}.");
    }

    public static bool IsName(string name) =>
        name is { Length: > 0 and <= MaxNameLength } && char.IsAsciiLetterOrDigit(name[0])
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    public static bool IsMemberName(string name) =>
        name.Length is > 0 and <= MaxMemberNameLength
            && !name.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || c is '=' or '|' or '/' or '"');

    /// <summary>Throws a <see cref="ConfigurationException"/> that lists every invalid key.</summary>
    /// <param name="settings">The settings, with all node-dependent values filled in.</param>
    /// <param name="section">The path from which they were read; null for the group's own section.</param>
    public static void Check(GroupSettings settings, string? section = null)
    {
        CheckName(settings.Name);
        var errors = new ValidationErrors(section ?? $"akka.smr.groups.{settings.Name}");
        CheckRequests(settings, errors);
        CheckSessions(settings.Sessions, errors);
        CheckEffects(settings.Effects, errors);
        CheckFeed(settings.Feed, errors);
        errors.Between("ready-after", settings.ReadyAfter, TimeSpan.Zero, TimeSpan.FromMinutes(10));
        errors.BackupLocation("restore-from", settings.RestoreFrom);
        CheckBackup(settings.Backup, errors);
        errors.Between("tables.overlay-bytes", settings.Tables.OverlayBytes, 1 << 10, 4L << 30);
        errors.Between("tables.cache-bytes", settings.Tables.CacheBytes, 64 << 10, 64L << 30);
        errors.Between("tables.kept-checkpoints", settings.Tables.KeptCheckpoints, 1, 10_000);
        errors.Between("tables.keys-above-bytes", settings.Tables.KeysAboveBytes, 0, 1L << 30);
        if (settings.TimerCheckpointInterval != TimeSpan.Zero)
            errors.Between("timer-checkpoint-interval", settings.TimerCheckpointInterval, Second, TimeSpan.FromDays(1));
        errors.Between("leader-zone-delay", settings.LeaderZoneDelay, Second, TimeSpan.FromHours(1));
        errors.Between("leader-zone-pause", settings.LeaderZonePause, TimeSpan.Zero, TimeSpan.FromDays(30));
        CheckTimes(settings.Raft, errors);
        errors.Require(
            settings.Raft.MaxLogBytes >= 2 * settings.MaxCommandBytes, "raft.max-log-bytes", settings.Raft.MaxLogBytes,
            $"it must be at least twice max-command-bytes, {settings.MaxCommandBytes}, so that a snapshot can always make room "
            + $"for a command");
        if (settings.Lease is { } lease && ValidationError(lease, settings.Raft) is { } error)
            errors.Require(false, "lease.duration", lease.Duration, error);
        CheckSizes(settings.Raft, errors);
        CheckStorage(settings, errors);
        errors.Throw();
        // The core's own validation catches anything that the ranges above miss.
        settings.Raft.Validate();
        settings.Sessions.Validate();
    }

    /// <summary>
    /// Returns the validation error of lease parameters, or null. A lease must last until the next heartbeat round has renewed it.
    /// </summary>
    public static string? ValidationError(LeaseTerms lease, RaftOptions raft)
    {
        var min = lease.MaxDrift + (2 * raft.HeartbeatInterval);
        return lease.AreValid && lease.Duration >= min
            ? null
            : $"a lease must exceed its max-drift, {ValidationErrors.Show(lease.MaxDrift)}, by at least twice raft.heartbeat-interval, "
                + $"{ValidationErrors.Show(raft.HeartbeatInterval)}, and be at most {ValidationErrors.Show(LeaseTerms.MaxDuration)}; the "
                + $"drift must not be negative";
    }

    /// <summary>Returns the validation errors of session limits, with their keys, or null.</summary>
    public static string? ValidationError(SessionOptions sessions)
    {
        var errors = new ValidationErrors("sessions");
        CheckSessions(sessions, errors);
        return errors.Text;
    }

    private static void CheckRequests(GroupSettings settings, ValidationErrors errors)
    {
        errors.Require(IsMemberName(settings.NodeName), "node-name", settings.NodeName, MemberNameRule);
        errors.Require(Enum.IsDefined(settings.Bootstrap), "bootstrap", settings.Bootstrap, "it must be new or join");
        errors.Require(Enum.IsDefined(settings.Read), "read", settings.Read, "it must be linearizable, lease or local");
        errors.Require(
            settings.StorageName.Length == 0 || IsName(settings.StorageName),
            "storage-name",
            settings.StorageName,
            $"it must have {NameRule}");
        errors.Between("restore-at", settings.RestoreAt, 0, long.MaxValue);
        errors.Require(
            settings.RestoreAt == 0 || settings.RestoreAtTime is null, "restore-at", settings.RestoreAt,
            "set either RestoreAt or RestoreAtTime");
        errors.Between("restore-revision", settings.RestoreRevision, 0, RecoveryOptions.MaxRevision);
        errors.Between("state-machine-version-limit", settings.StateMachineVersionLimit, 0, int.MaxValue);
        errors.Between("bootstrap-expect", settings.BootstrapExpect, 0, Raft.Membership.Configuration.MaxVoters);
        errors.Between("request-timeout", settings.RequestTimeout, Tick, TimeSpan.FromMinutes(10));
        errors.Require(
            settings.RetryInterval >= Millisecond && settings.RetryInterval < settings.RequestTimeout, "retry-interval",
            settings.RetryInterval,
            $"it must be at least 1 ms and below request-timeout, {ValidationErrors.Show(settings.RequestTimeout)}");
        errors.Require(
            settings.CommandAsyncTimeout >= TimeSpan.Zero && settings.CommandAsyncTimeout < settings.RequestTimeout,
            "command-async-timeout", settings.CommandAsyncTimeout,
            $"it must be 0 or below request-timeout, {ValidationErrors.Show(settings.RequestTimeout)}");
        errors.Between("max-inflight-batches", settings.MaxInflightBatches, 1, 16);
        errors.Between("max-batch-requests", settings.MaxBatchRequests, 1, 65_536);
        errors.Between("max-batch-bytes", settings.MaxBatchBytes, KiB, GiB);
        errors.Between("max-pending-requests", settings.MaxPendingRequests, 1, 10_000_000);
        errors.Require(
            settings.MaxQueueDelay == TimeSpan.Zero
                || (settings.MaxQueueDelay >= 100 * Millisecond && settings.MaxQueueDelay <= settings.RequestTimeout),
            "max-queue-delay", settings.MaxQueueDelay,
            $"it must be 0, or between 100 ms and request-timeout, {ValidationErrors.Show(settings.RequestTimeout)}");
        errors.Between("max-pending-bytes", settings.MaxPendingBytes, settings.MaxCommandBytes, 64L * GiB);
        errors.Between("max-command-bytes", settings.MaxCommandBytes, 256, GiB);
        errors.Between("idempotency-key-retention", settings.IdempotencyKeyRetention, Tick, TimeSpan.FromDays(3650));
    }

    private static void CheckSessions(SessionOptions sessions, ValidationErrors errors)
    {
        errors.Between("sessions.max-sessions", sessions.MaxSessions, 1, 10_000_000);
        errors.Between("sessions.window-commands", sessions.WindowCommands, 1, 65_536);
        errors.Between("sessions.max-reply-bytes", sessions.MaxReplyBytes, 64 * KiB, GiB);
        errors.Between("sessions.max-name-bytes", sessions.MaxNameBytes, 16, 4096);
        errors.Between("sessions.max-expired-names", sessions.MaxExpiredNames, sessions.MaxSessions, 10_000_000);
        errors.Between("sessions.expire-after", sessions.ExpireAfter, Tick, TimeSpan.FromDays(30));
    }

    private static void CheckEffects(EffectOptions effects, ValidationErrors errors)
    {
        errors.Between("effects.max-concurrent", effects.MaxConcurrent ?? 1, 1, 10_000);
        errors.Between("effects.max-attempts", effects.MaxAttempts, 1, 1_000_000);
        errors.Between("effects.attempt-timeout", effects.AttemptTimeout, Tick, TimeSpan.FromDays(7));
        errors.Between("effects.retry-interval", effects.RetryInterval, Tick, effects.MaxRetryInterval);
        errors.Between("effects.max-retry-interval", effects.MaxRetryInterval, Tick, TimeSpan.FromDays(1));
    }

    public static void CheckArchive(TimeSpan interval, string directory, ValidationErrors errors)
    {
        if (interval == TimeSpan.Zero)
            return;
        errors.Between("backup.archive-interval", interval, Second, TimeSpan.FromHours(1));
        errors.Require(directory.Length > 0, "backup.archive-interval", interval, "it needs backup.directory, or must be 0 s");
    }

    private static void CheckBackup(BackupSettings backup, ValidationErrors errors)
    {
        errors.BackupLocation("backup.directory", backup.Directory);
        errors.Between("backup.interval", backup.Interval, Second, TimeSpan.FromDays(366));
        errors.Between("backup.keep", backup.Keep, 1, 100_000);
        CheckArchive(backup.ArchiveInterval, backup.Directory, errors);
        errors.Between("backup.max-pause", backup.MaxPause, TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1));
        errors.Between("backup.pin-timeout", backup.PinTimeout, Second, TimeSpan.FromHours(1));
    }

    private static void CheckFeed(FeedOptions feed, ValidationErrors errors)
    {
        if (feed.MaxBytes != 0)
            errors.Between("feed.max-bytes", feed.MaxBytes, 64 * KiB, 64 * GiB);
        errors.Between("feed.max-events", feed.MaxEvents, 0, long.MaxValue);
        errors.Between("feed.max-age", feed.MaxAge, TimeSpan.Zero, TimeSpan.FromDays(36_500));
    }

    private static void CheckTimes(RaftOptions raft, ValidationErrors errors)
    {
        errors.Between("raft.heartbeat-interval", raft.HeartbeatInterval, Tick, 10 * Second);
        errors.Between("raft.commit-news-delay", raft.CommitNewsDelay, TimeSpan.Zero, raft.HeartbeatInterval);
        errors.Between("raft.max-append-hold", raft.MaxAppendHold, TimeSpan.Zero, raft.HeartbeatInterval);
        errors.Between("raft.spare-follower-delay", raft.SpareFollowerDelay, TimeSpan.Zero, raft.HeartbeatInterval);
        errors.Between("raft.sleep-after", raft.SleepAfter, TimeSpan.Zero, TimeSpan.FromDays(1));
        errors.Require(
            raft.ElectionTimeoutMin >= 3 * raft.HeartbeatInterval, "raft.election-timeout-min", raft.ElectionTimeoutMin,
            $"it must be at least three times raft.heartbeat-interval, {ValidationErrors.Show(raft.HeartbeatInterval)}, so that one lost "
            + $"heartbeat does not cause an election");
        errors.Require(
            raft.ElectionTimeoutMax > raft.ElectionTimeoutMin && raft.ElectionTimeoutMax <= Minute, "raft.election-timeout-max",
            raft.ElectionTimeoutMax,
            $"it must exceed raft.election-timeout-min, {ValidationErrors.Show(raft.ElectionTimeoutMin)}, and be at most 60 s");
        errors.Between("raft.priority-delay", raft.PriorityDelay, TimeSpan.Zero, Minute);
        errors.Between("raft.leadership-transfer-timeout", raft.LeadershipTransferTimeout, Tick, Minute);
        errors.Between("raft.snapshot-transfer-timeout", raft.SnapshotTransferTimeout, Second, TimeSpan.FromHours(1));
        errors.Between("raft.read-timeout", raft.ReadTimeout, Tick, Minute);
    }

    private static void CheckSizes(RaftOptions raft, ValidationErrors errors)
    {
        errors.Between("raft.max-append-entries", raft.MaxAppendEntries, 1, 65_536);
        errors.Between("raft.max-append-bytes", raft.MaxAppendBytes, KiB, GiB);
        errors.Between("raft.max-inflight-entries", raft.MaxInflightEntries, 1, 1_000_000);
        errors.Between("raft.max-inflight-bytes", raft.MaxInflightBytes, raft.MaxAppendBytes, GiB);
        errors.Between("raft.max-inflight-appends", raft.MaxInflightAppends, 1, 4096);
        errors.Between("raft.max-record-entries", raft.MaxRecordEntries, 1, 1_000_000);
        errors.Between("raft.max-record-bytes", raft.MaxRecordBytes, 4 * KiB, 64 * MiB);
        errors.Between("raft.max-log-bytes", raft.MaxLogBytes, MiB, 64 * GiB);
        errors.Between("raft.max-uncommitted-entries", raft.MaxUncommittedEntries, 1, 10_000_000);
        errors.Between("raft.max-uncommitted-bytes", raft.MaxUncommittedBytes, 64 * KiB, raft.MaxLogBytes);
        errors.Between("raft.snapshot-after-bytes", raft.SnapshotAfterBytes, 64 * KiB, raft.MaxLogBytes);
        errors.Between("raft.snapshot-after-entries", raft.SnapshotAfterEntries, 1, long.MaxValue);
        errors.Between("raft.trailing-entries", raft.TrailingEntries, 0, 10_000_000);
        errors.Between("raft.trailing-bytes", raft.TrailingBytes, 0, 64 * GiB);
        errors.Between("raft.max-applying-entries", raft.MaxApplyingEntries, 1, 1_000_000);
        errors.Between("raft.max-pending-reads", raft.MaxPendingReads, 1, 10_000_000);
        errors.Between("raft.max-held-messages", raft.MaxHeldMessages, Raft.Membership.Configuration.MaxMembers, 65_536);
        errors.Between("raft.max-witnesses", raft.MaxWitnesses, 0, 6);
    }

    private static void CheckStorage(GroupSettings settings, ValidationErrors errors)
    {
        errors.Between("snapshot-chunk-bytes", settings.SnapshotChunkBytes, KiB, GiB);
        errors.Between("snapshot-window-chunks", settings.SnapshotWindowChunks, 1, 64);
        errors.Between("snapshot-retry-interval", settings.SnapshotRetryInterval, Tick, Minute);
        errors.Between("snapshot-after-records", settings.SnapshotAfterRecords, 100, 100_000_000);
        errors.Between("past-entries", settings.PastEntries, 0, 1_000_000_000);
        if (settings.ScrubInterval != TimeSpan.Zero)
            errors.Between("scrub-interval", settings.ScrubInterval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(366));
        errors.Between("scrub-rate", settings.ScrubRate, 64 << 10, 1L << 40);
        errors.Between("disk-reserve", settings.DiskReserve, 0, 1L << 60);
        errors.Between("replay-records", settings.ReplayRecords, 1, 10_000);
        errors.Between("trim-records", settings.TrimRecords, 1, 1000);
        errors.Between("journal-stall-timeout", settings.JournalStallTimeout, Tick, Minute);
        errors.Require(
            settings.JournalWriteTimeout > settings.JournalStallTimeout && settings.JournalWriteTimeout <= TimeSpan.FromMinutes(10),
            "journal-write-timeout", settings.JournalWriteTimeout,
            $"it must exceed journal-stall-timeout, {ValidationErrors.Show(settings.JournalStallTimeout)}, and be at most 10 m");
        errors.Between("journal-restart-interval", settings.JournalRestartInterval, Tick, TimeSpan.FromMinutes(10));
        errors.Between("stuck-handler-report-after", settings.StuckHandlerReportAfter, Second / 2, TimeSpan.FromDays(1));
        errors.Require(
            settings.StuckHandlerTimeout >= settings.StuckHandlerReportAfter && settings.StuckHandlerTimeout <= TimeSpan.FromDays(1),
            "stuck-handler-timeout", settings.StuckHandlerTimeout,
            $"it must be at least stuck-handler-report-after, {ValidationErrors.Show(settings.StuckHandlerReportAfter)}, and at most 1 d");
        errors.Between("fault-hint-jitter", settings.FaultHintJitter, TimeSpan.Zero, settings.Raft.ElectionTimeoutMin);
        errors.Require(
            settings.DigestIntervalEntries is 0 or >= 100, "digest-interval-entries", settings.DigestIntervalEntries,
            "it must be 0 (disabled) or at least 100");
        errors.Between("introduction-interval", settings.IntroductionInterval, Tick, Minute);
        errors.Between("encounter-interval", settings.EncounterInterval, Second, TimeSpan.FromHours(1));
        errors.Between("rollback-checkpoint-bytes", settings.RollbackCheckpointBytes, 0, GiB);
        errors.Between("rollback-log-bytes", settings.RollbackLogBytes, 64 * KiB, GiB);
        errors.Between("compute-threads", settings.ComputeThreads, 0, 64);
        errors.Between("compute-bytes", settings.ComputeBytes, KiB, GiB);
    }
}
