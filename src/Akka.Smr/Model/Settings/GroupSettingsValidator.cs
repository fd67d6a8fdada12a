using Akka.Configuration;
using Akka.Smr.Node;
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

    private const string NameRule = "1 to 64 letters, digits, '-', '_' and '.', the first a letter or a digit";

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

    private static bool IsName(string name) =>
        name is { Length: > 0 and <= MaxNameLength } && char.IsAsciiLetterOrDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    public static bool IsMemberName(string name) =>
        name.Length is > 0 and <= MaxMemberNameLength && !name.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || c is '=' or '|' or '/' or '"');

    /// <summary>Throws a <see cref="ConfigurationException"/> that lists every invalid key.</summary>
    /// <param name="settings">The settings, with all node-dependent values filled in.</param>
    /// <param name="section">The path from which they were read; null for the group's own section.</param>
    public static void Check(GroupSettings settings, string? section = null)
    {
        CheckName(settings.Name);
        var complaints = new ValidationErrors(section ?? $"akka.smr.groups.{settings.Name}");
        CheckRequests(settings, complaints);
        CheckSessions(settings.Sessions, complaints);
        CheckEffects(settings.Effects, complaints);
        CheckFeed(settings.Feed, complaints);
        if (settings.TimerCheckpointInterval != TimeSpan.Zero)
            complaints.Between("timer-checkpoint-interval", settings.TimerCheckpointInterval, Second, TimeSpan.FromDays(1));
        CheckTimes(settings.Raft, complaints);
        complaints.Require(
            settings.Raft.MaxLogBytes >= 2 * settings.MaxCommandBytes, "raft.max-log-bytes", settings.Raft.MaxLogBytes,
            $"it must be at least twice max-command-bytes, {settings.MaxCommandBytes}, so that a snapshot can always make room for a command");
        if (settings.Lease is { } lease && ComplaintAbout(lease, settings.Raft) is { } wrong)
            complaints.Require(false, "lease.duration", lease.Duration, wrong);
        CheckSizes(settings.Raft, complaints);
        CheckStorage(settings, complaints);
        complaints.Throw();
        // The core's own validation catches anything that the ranges above miss.
        settings.Raft.Validate();
        settings.Sessions.Validate();
    }

    /// <summary>
    /// Returns the validation error of lease parameters, or null. A lease must last until the next heartbeat round has renewed it.
    /// </summary>
    public static string? ComplaintAbout(LeaseTerms lease, RaftOptions raft)
    {
        var least = lease.MaxDrift + (2 * raft.HeartbeatInterval);
        return lease.AreValid && lease.Duration >= least
            ? null
            : $"a lease must exceed its max-drift, {ValidationErrors.Show(lease.MaxDrift)}, by at least twice raft.heartbeat-interval, {ValidationErrors.Show(raft.HeartbeatInterval)}, and be at most {ValidationErrors.Show(LeaseTerms.MaxDuration)}; the drift must not be negative";
    }

    /// <summary>Returns the validation errors of session limits, with their keys, or null.</summary>
    public static string? ComplaintAbout(SessionOptions sessions)
    {
        var complaints = new ValidationErrors("sessions");
        CheckSessions(sessions, complaints);
        return complaints.Text;
    }

    private static void CheckRequests(GroupSettings settings, ValidationErrors complaints)
    {
        complaints.Require(IsMemberName(settings.NodeName), "node-name", settings.NodeName, MemberNameRule);
        complaints.Require(Enum.IsDefined(settings.Bootstrap), "bootstrap", settings.Bootstrap, "it must be new or join");
        complaints.Require(Enum.IsDefined(settings.Read), "read", settings.Read, "it must be linearizable, lease or local");
        complaints.Require(settings.StorageName.Length == 0 || IsName(settings.StorageName), "storage-name", settings.StorageName, $"it must have {NameRule}");
        complaints.Between("restore-at", settings.RestoreAt, 0, long.MaxValue);
        complaints.Between("state-machine-version-limit", settings.StateMachineVersionLimit, 0, int.MaxValue);
        complaints.Between("bootstrap-expect", settings.BootstrapExpect, 0, Raft.Membership.Configuration.MaxVoters);
        complaints.Between("request-timeout", settings.RequestTimeout, Tick, TimeSpan.FromMinutes(10));
        complaints.Require(
            settings.RetryInterval >= Millisecond && settings.RetryInterval < settings.RequestTimeout, "retry-interval", settings.RetryInterval,
            $"it must be at least 1 ms and below request-timeout, {ValidationErrors.Show(settings.RequestTimeout)}");
        complaints.Between("max-inflight-batches", settings.MaxInflightBatches, 1, 16);
        complaints.Between("max-batch-requests", settings.MaxBatchRequests, 1, 65_536);
        complaints.Between("max-batch-bytes", settings.MaxBatchBytes, KiB, GiB);
        complaints.Between("max-pending-requests", settings.MaxPendingRequests, 1, 10_000_000);
        complaints.Between("max-pending-bytes", settings.MaxPendingBytes, settings.MaxCommandBytes, 64L * GiB);
        complaints.Between("max-command-bytes", settings.MaxCommandBytes, 256, GiB);
    }

    private static void CheckSessions(SessionOptions sessions, ValidationErrors complaints)
    {
        complaints.Between("sessions.max-sessions", sessions.MaxSessions, 1, 10_000_000);
        complaints.Between("sessions.window-commands", sessions.WindowCommands, 1, 65_536);
        complaints.Between("sessions.max-reply-bytes", sessions.MaxReplyBytes, 64 * KiB, GiB);
        complaints.Between("sessions.max-name-bytes", sessions.MaxNameBytes, 16, 4096);
        complaints.Between("sessions.max-expired-names", sessions.MaxExpiredNames, sessions.MaxSessions, 10_000_000);
        complaints.Between("sessions.expire-after", sessions.ExpireAfter, Tick, TimeSpan.FromDays(30));
    }

    private static void CheckEffects(EffectOptions effects, ValidationErrors complaints)
    {
        complaints.Between("effects.max-concurrent", effects.MaxConcurrent, 1, 10_000);
        complaints.Between("effects.max-attempts", effects.MaxAttempts, 1, 1_000_000);
        complaints.Between("effects.attempt-timeout", effects.AttemptTimeout, Tick, TimeSpan.FromDays(7));
        complaints.Between("effects.retry-interval", effects.RetryInterval, Tick, effects.MaxRetryInterval);
        complaints.Between("effects.max-retry-interval", effects.MaxRetryInterval, Tick, TimeSpan.FromDays(1));
    }

    private static void CheckFeed(FeedOptions feed, ValidationErrors complaints)
    {
        if (feed.MaxBytes != 0)
            complaints.Between("feed.max-bytes", feed.MaxBytes, 64 * KiB, 64 * GiB);
        complaints.Between("feed.max-events", feed.MaxEvents, 0, long.MaxValue);
        complaints.Between("feed.max-age", feed.MaxAge, TimeSpan.Zero, TimeSpan.FromDays(36_500));
    }

    private static void CheckTimes(RaftOptions raft, ValidationErrors complaints)
    {
        complaints.Between("raft.heartbeat-interval", raft.HeartbeatInterval, Tick, 10 * Second);
        complaints.Between("raft.commit-news-delay", raft.CommitNewsDelay, TimeSpan.Zero, raft.HeartbeatInterval);
        complaints.Between("raft.sleep-after", raft.SleepAfter, TimeSpan.Zero, TimeSpan.FromDays(1));
        complaints.Require(
            raft.ElectionTimeoutMin >= 3 * raft.HeartbeatInterval, "raft.election-timeout-min", raft.ElectionTimeoutMin,
            $"it must be at least three times raft.heartbeat-interval, {ValidationErrors.Show(raft.HeartbeatInterval)}, so that one lost heartbeat does not cause an election");
        complaints.Require(
            raft.ElectionTimeoutMax > raft.ElectionTimeoutMin && raft.ElectionTimeoutMax <= Minute, "raft.election-timeout-max", raft.ElectionTimeoutMax,
            $"it must exceed raft.election-timeout-min, {ValidationErrors.Show(raft.ElectionTimeoutMin)}, and be at most 60 s");
        complaints.Between("raft.priority-delay", raft.PriorityDelay, TimeSpan.Zero, Minute);
        complaints.Between("raft.leadership-transfer-timeout", raft.LeadershipTransferTimeout, Tick, Minute);
        complaints.Between("raft.snapshot-transfer-timeout", raft.SnapshotTransferTimeout, Second, TimeSpan.FromHours(1));
        complaints.Between("raft.read-timeout", raft.ReadTimeout, Tick, Minute);
    }

    private static void CheckSizes(RaftOptions raft, ValidationErrors complaints)
    {
        complaints.Between("raft.max-append-entries", raft.MaxAppendEntries, 1, 65_536);
        complaints.Between("raft.max-append-bytes", raft.MaxAppendBytes, KiB, GiB);
        complaints.Between("raft.max-inflight-entries", raft.MaxInflightEntries, 1, 1_000_000);
        complaints.Between("raft.max-inflight-bytes", raft.MaxInflightBytes, raft.MaxAppendBytes, GiB);
        complaints.Between("raft.max-inflight-appends", raft.MaxInflightAppends, 1, 4096);
        complaints.Between("raft.max-record-entries", raft.MaxRecordEntries, 1, 1_000_000);
        complaints.Between("raft.max-record-bytes", raft.MaxRecordBytes, 4 * KiB, 64 * MiB);
        complaints.Between("raft.max-log-bytes", raft.MaxLogBytes, MiB, 64 * GiB);
        complaints.Between("raft.max-uncommitted-entries", raft.MaxUncommittedEntries, 1, 10_000_000);
        complaints.Between("raft.max-uncommitted-bytes", raft.MaxUncommittedBytes, 64 * KiB, raft.MaxLogBytes);
        complaints.Between("raft.snapshot-after-bytes", raft.SnapshotAfterBytes, 64 * KiB, raft.MaxLogBytes);
        complaints.Between("raft.snapshot-after-entries", raft.SnapshotAfterEntries, 1, long.MaxValue);
        complaints.Between("raft.trailing-entries", raft.TrailingEntries, 0, 10_000_000);
        complaints.Between("raft.trailing-bytes", raft.TrailingBytes, 0, 64 * GiB);
        complaints.Between("raft.max-applying-entries", raft.MaxApplyingEntries, 1, 1_000_000);
        complaints.Between("raft.max-pending-reads", raft.MaxPendingReads, 1, 10_000_000);
        complaints.Between("raft.max-held-messages", raft.MaxHeldMessages, Raft.Membership.Configuration.MaxMembers, 65_536);
        complaints.Between("raft.max-witnesses", raft.MaxWitnesses, 0, 6);
    }

    private static void CheckStorage(GroupSettings settings, ValidationErrors complaints)
    {
        complaints.Between("snapshot-chunk-bytes", settings.SnapshotChunkBytes, KiB, GiB);
        complaints.Between("snapshot-window-chunks", settings.SnapshotWindowChunks, 1, 64);
        complaints.Between("snapshot-retry-interval", settings.SnapshotRetryInterval, Tick, Minute);
        complaints.Between("snapshot-after-records", settings.SnapshotAfterRecords, 100, 100_000_000);
        complaints.Between("past-entries", settings.PastEntries, 0, 1_000_000_000);
        complaints.Between("replay-records", settings.ReplayRecords, 1, 10_000);
        complaints.Between("trim-records", settings.TrimRecords, 1, 1000);
        complaints.Between("journal-stall-timeout", settings.JournalStallTimeout, Tick, Minute);
        complaints.Require(
            settings.JournalWriteTimeout > settings.JournalStallTimeout && settings.JournalWriteTimeout <= TimeSpan.FromMinutes(10),
            "journal-write-timeout", settings.JournalWriteTimeout,
            $"it must exceed journal-stall-timeout, {ValidationErrors.Show(settings.JournalStallTimeout)}, and be at most 10 m");
        complaints.Between("journal-restart-interval", settings.JournalRestartInterval, Tick, TimeSpan.FromMinutes(10));
        complaints.Between("fault-hint-jitter", settings.FaultHintJitter, TimeSpan.Zero, settings.Raft.ElectionTimeoutMin);
        complaints.Require(
            settings.DigestIntervalEntries is 0 or >= 100, "digest-interval-entries", settings.DigestIntervalEntries, "it must be 0 (disabled) or at least 100");
        complaints.Between("introduction-interval", settings.IntroductionInterval, Tick, Minute);
        complaints.Between("encounter-interval", settings.EncounterInterval, Second, TimeSpan.FromHours(1));
        complaints.Between("rollback-checkpoint-bytes", settings.RollbackCheckpointBytes, 0, GiB);
        complaints.Between("rollback-log-bytes", settings.RollbackLogBytes, 64 * KiB, GiB);
    }
}
