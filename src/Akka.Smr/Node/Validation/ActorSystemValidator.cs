using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Transport.Addressing;

namespace Akka.Smr.Node.Validation;

/// <summary>
/// Validates a group's settings against the actor system that uses them. Settings that cannot work throw, and settings that work badly
/// cause a warning.
/// </summary>
internal static class ActorSystemValidator
{
    /// <summary>
    /// Election timeouts must spread over at least this many scheduler ticks, or members often start elections simultaneously.
    /// </summary>
    private const int JitterTicks = 15;

    private const string AppliedAdapters = "akka.remote.dot-netty.tcp.applied-adapters";
    private const string AddressCheck = "check-address";

    private static readonly TimeSpan MinQuarantineSilence = TimeSpan.FromDays(30);

    /// <summary>Validates settings that have been completed; see <see cref="NodeSettingsResolver"/>.</summary>
    public static void Check(ExtendedActorSystem system, GroupSettings settings, bool hostsReplica)
    {
        var errors = new ValidationErrors($"akka.smr.groups.{settings.Name}");
        CheckFrame(system, settings, errors);
        CheckDispatcher(system, settings, errors);
        CheckMembers(system, settings, errors);
        CheckSpelling(system, settings, hostsReplica, errors);
        if (hostsReplica)
        {
            CheckScheduler(system, settings, errors);
            BootstrapValidator.Check(system, settings, errors);
            FollowValidator.Check(system, settings, errors);
        }
        else
        {
            errors.Require(
                settings.Members.Count > 0 || settings.BootstrapExpect > 0, "members", "[]",
                "a proxy needs the addresses of the replicas: list the group's members, as in [\"n1=akka.tcp://store@10.0.0.1:4051\"]");
        }

        errors.Throw();
        if (hostsReplica)
        {
            // Where Akka.Persistence has not been used yet, its defaults are not in the configuration.
            Persistence.Persistence.Instance.Apply(system);
            JournalGuard.CheckOnce(system, settings);
        }

        foreach (var warning in Warnings(system.Settings.Config, settings, hostsReplica && system.Provider.DefaultAddress.Host is not null))
            system.Log.Warning(warning);
        if (hostsReplica && MemoryDefaults.Current.WarningFor(settings) is { } shortage)
            system.Log.Warning(shortage);
    }

    /// <summary>Returns warnings about settings that work but are likely to cause problems.</summary>
    public static IEnumerable<string> Warnings(Config config, GroupSettings settings, bool usesRemoting)
    {
        var gate = config.GetTimeSpan("akka.remote.retry-gate-closed-for", TimeSpan.Zero);
        if (usesRemoting && gate > settings.Raft.ElectionTimeoutMin)
            yield return $"akka.remote.retry-gate-closed-for = {ValidationErrors.Show(gate)} exceeds "
                + $"akka.smr.groups.{settings.Name}.raft.election-timeout-min, {ValidationErrors.Show(settings.Raft.ElectionTimeoutMin)}: "
                + $"a single connection reset between healthy nodes causes an election. Set it to 500 ms.";
        if (usesRemoting && config.GetBoolean("akka.remote.use-passive-connections", false))
            yield return "akka.remote.use-passive-connections = on: a node that is killed and restarted immediately may receive nothing "
                + "from another node until one of them is restarted, because both connect at the same time and one keeps writing to a "
                + "connection that the other no longer reads. Set it to off, unless clients behind NAT or a firewall connect to this node: "
                + "they get replies only with on.";

        // The list replaces that of the defaults, which declare the adapter.
        var hasDefaults = config.HasPath($"akka.remote.adapters.{AddressCheck}");
        if (usesRemoting && hasDefaults && config.GetStringList(AppliedAdapters, []) is var adapters && !adapters.Contains(AddressCheck))
            yield return $"{AppliedAdapters} = [{string.Join(", ", adapters)}] lacks {AddressCheck}: a connection that reaches another "
                + $"node while a DNS record is outdated stays open, and the group may be down until nodes are restarted. A node that "
                + $"returns after a power cut may be unreachable for two minutes. Add {AddressCheck} at the start of the list.";

        var remoting = config.GetString("akka.remote.use-dispatcher", "");
        if (usesRemoting && remoting.Length > 0 && IsOnTheSharedPool(config, remoting))
            yield return $"{remoting} runs on .NET's thread pool: an application that blocks the pool delays the heartbeats between nodes "
                + $"and causes elections. Set {remoting} {{ type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 2 }}.";

        if (usesRemoting && !hasDefaults && HeartbeatPause.IsLong(config))
            yield return $"{HeartbeatPause.Key} = {ValidationErrors.Show(config.GetTimeSpan(HeartbeatPause.Key))} exceeds "
                + $"{ValidationErrors.Show(HeartbeatPause.MaxWithoutRestartCheck)}: a node that disappears without closing its "
                + $"connections and returns at the same address may be unreachable for that long. Add SmrDefaults.Config as a fallback, "
                + $"whose adapter {AddressCheck} detects such a restart. A shorter pause also helps, but loses messages in a partition.";
        var silence = config.GetTimeSpan("akka.remote.quarantine-after-silence", TimeSpan.MaxValue);
        if (usesRemoting && silence < MinQuarantineSilence)
            yield return $"akka.remote.quarantine-after-silence = {ValidationErrors.Show(silence)}: two members that lose a connection "
                + $"and do not use it again for that long quarantine each other until one is restarted. Akka.Remote can abandon a "
                + $"connection when a node restarts, so this affects busy clusters too. Set it to 365 d.";

        if (settings.RequestTimeout <= settings.Raft.ElectionTimeoutMax)
            yield return $"akka.smr.groups.{settings.Name}.request-timeout = {ValidationErrors.Show(settings.RequestTimeout)} does not "
                + $"exceed raft.election-timeout-max, {ValidationErrors.Show(settings.Raft.ElectionTimeoutMax)}: requests may time out "
                + $"during a failover.";
        if (settings.Sessions.ExpireAfter < 10 * settings.RequestTimeout)
            yield return $"akka.smr.groups.{settings.Name}.sessions.expire-after = {ValidationErrors.Show(settings.Sessions.ExpireAfter)} "
                + $"is less than ten times request-timeout, {ValidationErrors.Show(settings.RequestTimeout)}: the session of a retried "
                + $"command may already have expired.";

        var ask = config.GetTimeSpan("akka.actor.ask-timeout", TimeSpan.Zero);
        if (ask > TimeSpan.Zero && ask <= settings.RequestTimeout)
            yield return $"akka.actor.ask-timeout = {ValidationErrors.Show(ask)} does not exceed "
                + $"akka.smr.groups.{settings.Name}.request-timeout, {ValidationErrors.Show(settings.RequestTimeout)}: an Ask may time out "
                + $"before the group replies.";

        var replayed = settings.ReplayRecords * (long)settings.Raft.MaxRecordBytes;
        if (replayed > settings.Raft.MaxLogBytes)
            yield return $"akka.smr.groups.{settings.Name}.replay-records = {settings.ReplayRecords}, times raft.max-record-bytes, "
                + $"{settings.Raft.MaxRecordBytes}, exceeds raft.max-log-bytes, {settings.Raft.MaxLogBytes}: a recovery may take that much "
                + $"memory in addition to the log. Set it to {Math.Max(1, settings.Raft.MaxLogBytes / settings.Raft.MaxRecordBytes)}.";
    }

    private static bool IsOnTheSharedPool(Config config, string dispatcher) =>
        (config.GetString($"{dispatcher}.type", "Dispatcher"), config.GetString($"{dispatcher}.executor", ""))
            is ("Dispatcher" or "TaskDispatcher", not "fork-join-executor")
            or (BlockingDispatcherConfigurator.TypeName, not ("" or "fork-join-executor"));

    private static void CheckSpelling(ExtendedActorSystem system, GroupSettings settings, bool hostsReplica, ValidationErrors errors)
    {
        var bootstraps = hostsReplica && settings.Bootstrap == BootstrapMode.New;
        if (settings is { Members.Count: 0, BootstrapExpect: 0 } && (bootstraps || !hostsReplica)
            && SettingsWarnings.SectionInOtherCase(system.Settings.Config, "akka.smr.groups", settings.Name) is { } other)
        {
            errors.Require(false, "members", "[]", other);
        }

        if (MemberList.Misspelling(settings.Members, settings.NodeName, system.Provider.DefaultAddress) is not { } cause)
            return;
        errors.Require(!bootstraps, "members", Names(settings), cause);
        if (!hostsReplica)
            system.Log.Warning("This node has only a proxy of the group {0}. If it should be a member: {1}.", settings.Name, cause);
    }

    private static void CheckFrame(ExtendedActorSystem system, GroupSettings settings, ValidationErrors errors)
    {
        if (FrameBudget.Of(system) is not { } frame)
            return;
        var room = $"{FrameBudget.Key}, {frame.FrameBytes}, leaves";
        var batch = frame.AvailableBytes - (settings.MaxBatchRequests * (long)FrameBudget.BytesPerRequest);
        errors.Require(
            settings.MaxBatchBytes <= batch, "max-batch-bytes", settings.MaxBatchBytes,
            $"{room} {batch} bytes after the overhead of max-batch-requests, {settings.MaxBatchRequests}");
        var append = frame.AvailableBytes - (settings.Raft.MaxAppendEntries * (long)FrameBudget.BytesPerEntry);
        errors.Require(
            settings.Raft.MaxAppendBytes <= append, "raft.max-append-bytes", settings.Raft.MaxAppendBytes,
            $"{room} {append} bytes after the overhead of raft.max-append-entries, {settings.Raft.MaxAppendEntries}");
        errors.Require(
            settings.SnapshotChunkBytes <= frame.AvailableBytes, "snapshot-chunk-bytes", settings.SnapshotChunkBytes,
            $"{room} {frame.AvailableBytes} bytes");
        var command = frame.LargestCommand(settings.Sessions);
        errors.Require(
            settings.MaxCommandBytes <= command, "max-command-bytes", settings.MaxCommandBytes,
            $"{room} {command} bytes for a command; enlarge the frame on all nodes, or the command can't be sent");
    }

    private static void CheckScheduler(ExtendedActorSystem system, GroupSettings settings, ValidationErrors errors)
    {
        const string key = "akka.scheduler.tick-duration";
        var tick = system.Settings.Config.GetTimeSpan(key, TimeSpan.FromMilliseconds(10));
        var span = settings.Raft.ElectionTimeoutMax - settings.Raft.ElectionTimeoutMin;
        errors.Require(
            span >= JitterTicks * tick, "raft.election-timeout-max", settings.Raft.ElectionTimeoutMax,
            $"it must exceed raft.election-timeout-min by at least {JitterTicks} times {key}, {ValidationErrors.Show(JitterTicks * tick)}, "
            + $"or members often start elections at the same time");
        errors.Require(
            settings.Raft.HeartbeatInterval >= tick, "raft.heartbeat-interval", settings.Raft.HeartbeatInterval,
            $"it must be at least {key}, {ValidationErrors.Show(tick)}");
    }

    private static void CheckDispatcher(ExtendedActorSystem system, GroupSettings settings, ValidationErrors errors) =>
        errors.Require(
            settings.UseDispatcher.Length == 0 || system.Dispatchers.HasDispatcher(settings.UseDispatcher), "use-dispatcher",
            settings.UseDispatcher,
            "there is no dispatcher of this name in the configuration");

    private static void CheckMembers(ExtendedActorSystem system, GroupSettings settings, ValidationErrors errors)
    {
        var protocol = system.Provider.DefaultAddress.Protocol;
        foreach (var member in settings.Members)
        {
            errors.Require(
                GroupSettingsValidator.IsMemberName(member.Name),
                "members",
                member.Name,
                MemberListRule(GroupSettingsValidator.MemberNameRule));
            var isAddress = AddressCache.TryParse(member.Address, out var address);
            errors.Require(isAddress, "members", member.Address, "it is not an address, as in \"akka.tcp://store@10.0.0.1:4051\"");
            if (address is null)
                continue;
            errors.Require(
                address.Protocol == protocol, "members", member.Address, $"its protocol must be {protocol}, the same as this node's");
            errors.Require(
                system.Provider.DefaultAddress.Host is null || address is { Host: not null, Port: > 0 }, "members", member.Address,
                "it must have host and port");
        }

        errors.Require(
            settings.Members.Select(member => member.Name).Distinct(StringComparer.Ordinal).Count() == settings.Members.Count
            && settings.Members.Select(member => MemberNames.IdOf(member.Name)).Distinct().Count() == settings.Members.Count,
            "members", Names(settings), "every member needs a name of its own");

        // A shard's list comes from the plan, which keeps the last address of a member that is down. Another may run there now.
        errors.Require(
            settings.IsShard || settings.Members.DistinctBy(member => member.Address).Count() == settings.Members.Count,
            "members", string.Join(", ", settings.Members.Select(member => member.Address)), "every member needs an address of its own");
    }

    private static string Names(GroupSettings settings) => string.Join(", ", settings.Members.Select(member => member.Name));

    private static string MemberListRule(string rule) => $"a member's name: {rule}";
}
