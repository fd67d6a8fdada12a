using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Model.Health;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The body of an error response. Read-only callers see <c>Error</c>, so it must not quote a fault.</summary>
internal sealed record Failure(string Error, string? Leader, string? Detail);

/// <summary>The body of the response to a successful admin request.</summary>
internal sealed record OperatorDone(bool Done = true);

/// <summary>The header name and value that every change request must send.</summary>
internal sealed record TokenView(string Header, string Token);

/// <summary>One replica's view of the group.</summary>
internal sealed record StatusView(
    string Node,
    string Role,
    long Term,
    string? Leader,
    long Commit,
    long Applied,
    long LastLog,
    long FirstLog,
    long SnapshotIndex,
    IReadOnlyList<MemberView> Members,
    LeaseView? Lease,
    SessionsView? Sessions,
    bool Healthy,
    string? Fault,
    string Version,
    long LogBytes,
    long SnapshotBytes,
    string? SnapshotFault,
    IReadOnlyList<MemberView> IntendedMembers,
    long? MissingEvents)
{
    private static readonly string OwnVersion =
        typeof(SmrClient).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";

    /// <inheritdoc cref="ReplicaView.FaultKind"/>
    public string? FaultKind { get; init; }

    /// <summary>The member's zone; null for none.</summary>
    public string? Zone { get; init; }

    /// <summary>The origin of the group; null if the replica does not know it.</summary>
    public OriginView? Origin { get; init; }

    /// <summary>See <see cref="GroupStatus.Storage"/>.</summary>
    public StorageView? Storage { get; init; }

    /// <summary>The member's version and feature levels; null if it reports none.</summary>
    public ReleaseView? Release { get; init; }

    /// <summary>See <see cref="GroupStatus.Following"/>.</summary>
    public FollowView? Following { get; init; }

    public static StatusView Of(GroupStatus status) => new(
        status.Node,
        status.Role,
        status.Term,
        status.Leader,
        status.CommitIndex,
        status.AppliedIndex,
        status.LastLogIndex,
        status.FirstLogIndex,
        status.SnapshotIndex,
        MemberView.Of(status.Members),
        LeaseView.Of(status.Lease),
        SessionsView.Of(status.Sessions),
        status.IsHealthy,
        Remedies.InCommands(status.Fault),
        OwnVersion,
        status.LogBytes,
        status.SnapshotBytes,
        Remedies.InCommands(status.SnapshotFault),
        MemberView.Of(status.IntendedMembers),
        ReplicaView.MissingOf(status))
    {
        FaultKind = ReplicaView.FaultKindOf(status),
        Zone = ReplicaView.NullIfEmpty(status.Zone),
        Release = ReleaseView.Of(status),
        Origin = OriginView.Of(status),
        Storage = StorageView.Of(status.Storage),
        Following = FollowView.Of([status]),
    };
}

/// <summary>A member of the group.</summary>
internal sealed record MemberView(string Name, string Address, string Kind, int Priority)
{
    public static MemberView[] Of(IReadOnlyList<GroupMember> members) =>
        [.. members.OrderBy(member => member.Name, StringComparer.Ordinal).Select(
            member => new MemberView(member.Name, NodeAddress.Shorten(member.Address), member.Kind, member.Priority))];
}

/// <summary>The parameters of lease reads.</summary>
internal sealed record LeaseView(long DurationMs, long MaxDriftMs)
{
    public static LeaseView? Of(LeaseTerms? lease) =>
        lease is null ? null : new((long)lease.Duration.TotalMilliseconds, (long)lease.MaxDrift.TotalMilliseconds);
}

/// <summary>The session limits.</summary>
internal sealed record SessionsView(
    int MaxSessions, int WindowCommands, int MaxReplyBytes, long ExpireAfterMs, int MaxNameBytes, int MaxExpiredNames)
{
    public static SessionsView? Of(SessionOptions? limits) => limits is null
        ? null
        : new(limits.MaxSessions, limits.WindowCommands, limits.MaxReplyBytes, (long)limits.ExpireAfter.TotalMilliseconds,
            limits.MaxNameBytes, limits.MaxExpiredNames);
}

/// <summary>The digest of the whole replicated state at an index. It is equal on all replicas.</summary>
internal sealed record DigestView(long Applied, string Digest, string Chain, string Sessions, string? State)
{
    public static DigestView Of(long applied, string chain, string sessions, string? state) => new(
        applied, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{chain} {sessions} {state}"))), chain, sessions, state);
}

/// <summary>Entries that a replica still holds.</summary>
internal sealed record LogView(IReadOnlyList<EntryView> Entries);

/// <summary>The description of a log entry.</summary>
internal sealed record EntryView(long Index, long Term, string Kind, string Checksum);

/// <summary>The groups of a node.</summary>
internal sealed record GroupsView(IReadOnlyList<GroupSummary> Groups);

/// <summary>A summary of a group, as this node sees it.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Role">The role of this node's replica; null if there is none or it does not respond.</param>
/// <param name="Leader">The leader's name; null if none is known.</param>
/// <param name="Healthy">True if this node is healthy, and has a leader or follows the primary site.</param>
/// <param name="Region">The region of a shard or a coordinator group; null for any other group.</param>
internal sealed record GroupSummary(string Name, string? Role, string? Leader, bool Healthy, string? Region);

/// <summary>The state of a whole group, combined from all its members.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Node">The name of the reporting node.</param>
/// <param name="Leader">The leader's name; null if none is known.</param>
/// <param name="Term">The highest term that a member has reported.</param>
/// <param name="Commit">The highest index that a member knows to be committed.</param>
/// <param name="MayFail">See <see cref="GroupVerdict.MayFail"/>.</param>
/// <param name="Members">The members, sorted by name.</param>
/// <param name="Lease">The parameters of lease reads; null if leases are off.</param>
/// <param name="Sessions">The session limits; null if the group has no replicated limits.</param>
/// <param name="Traffic">The throughput and latencies.</param>
/// <param name="Events">The recent events of this node's replica, latest first.</param>
internal sealed record GroupView(
    string Group,
    string Node,
    string? Leader,
    long Term,
    long Commit,
    int MayFail,
    IReadOnlyList<MemberReport> Members,
    LeaseView? Lease,
    SessionsView? Sessions,
    TrafficView Traffic,
    IReadOnlyList<EventView> Events)
{
    /// <summary>"healthy", "degraded" or "unavailable".</summary>
    public required string Health { get; init; }

    /// <summary>See <see cref="GroupVerdict.Summary"/>.</summary>
    public required string Summary { get; init; }

    /// <summary>See <see cref="GroupVerdict.Advice"/>.</summary>
    public required string Advice { get; init; }

    /// <summary>True if <see cref="Advice"/> may contain the texts of faults.</summary>
    [JsonIgnore]
    public bool AdviceQuotesFaults { get; init; }

    /// <summary>The reasons why the group is not healthy.</summary>
    public required IReadOnlyList<ProblemView> Problems { get; init; }

    /// <summary>The versions and feature levels of the members that answer.</summary>
    public required UpgradeView Upgrade { get; init; }

    /// <inheritdoc cref="ReplicaView.CommitQuorum"/>
    public int? CommitQuorum { get; init; }

    /// <inheritdoc cref="ReplicaView.ElectionQuorum"/>
    public int? ElectionQuorum { get; init; }

    /// <summary>The region of a shard or a coordinator group, which places its members and its leader; otherwise null.</summary>
    public string? Region { get; init; }

    /// <summary>True if the group serves the route <c>topics</c>.</summary>
    public bool HasTopics { get; init; }

    /// <summary>While no member is known, the nodes of the member list; otherwise empty.</summary>
    public IReadOnlyList<MemberReport> Listed { get; init; } = [];

    /// <summary>While no member is known, the faults and the silence of the listed nodes; otherwise null.</summary>
    public string? Detail { get; init; }

    /// <summary>The role of this node's site; null if no site follows the group. At a standby, its replicas are the members.</summary>
    public SiteSummary? Site { get; init; }

    /// <summary>The slots, spares and moves; null unless the group follows the cluster.</summary>
    public FollowView? Following { get; init; }
}

/// <summary>A member of a group, with its reported status.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Host and port.</param>
/// <param name="Kind">"voter", "learner", "witness", "standby", or in a joint configuration "incoming" or "outgoing".</param>
/// <param name="Priority">From 0 to 3.</param>
/// <param name="Becomes">The kind that the member is changing to, or "removed"; null if it is not changing.</param>
/// <param name="Answers">True if the member currently responds. Otherwise the following values come from its last report.</param>
/// <param name="SilentMs">The age of the last report; null while the member responds, or if it never has.</param>
/// <param name="Behind">The number of committed entries that it has not applied; null if it has never reported.</param>
/// <param name="Said">The last reported status; null if there is none.</param>
internal sealed record MemberReport(
    string Name, string Address, string Kind, int Priority, string? Becomes, bool Answers, long? SilentMs, long? Behind, ReplicaView? Said);

/// <summary>The response of <c>admin/retry-work</c>, <c>admin/discard-work</c> and <c>admin/discard-call</c>.</summary>
internal sealed record WorkCountView(long Count);

/// <summary>The status that a member reports for its replica.</summary>
internal sealed record ReplicaView(
    string Role, long Term, long Commit, long Applied, long LastLog, long LogEntries, long LogBytes, long SnapshotIndex, long SnapshotBytes,
    bool Healthy, string? Fault, string? SnapshotFault,
    long? MissingEvents, string? HandlerChangeWarning, string? ScheduledWorkFault, string? SerializationLoss)
{
    /// <summary>The name of the <see cref="ReplicaFault"/>; null if there is none.</summary>
    public string? FaultKind { get; init; }

    /// <summary>See <see cref="ProblemView.WarningOf"/>.</summary>
    public string? Warning { get; init; }

    /// <summary>See <see cref="ReplicaConditions.Replicates"/>.</summary>
    public bool Replicates { get; init; }

    /// <summary>See <see cref="GroupStatus.IsScheduledWorkSuspended"/>.</summary>
    public bool Suspended { get; init; }

    /// <summary>See <see cref="GroupStatus.ScheduledWorkLoss"/>.</summary>
    public string? ScheduledWorkLoss { get; init; }

    /// <summary>The origin of the group; null if the replica does not know it.</summary>
    public OriginView? Origin { get; init; }

    /// <summary>The member's zone; null for none.</summary>
    public string? Zone { get; init; }

    /// <summary>See <see cref="GroupStatus.CommitQuorum"/>; null for a majority.</summary>
    public int? CommitQuorum { get; init; }

    /// <summary>See <see cref="GroupStatus.ElectionQuorum"/>; null for a majority.</summary>
    public int? ElectionQuorum { get; init; }

    /// <summary>The member's <c>leader-zone</c>; null for none.</summary>
    public string? LeaderZone { get; init; }

    /// <summary>See <see cref="GroupStatus.LeaderZoneWarning"/>.</summary>
    public string? LeaderZoneWarning { get; init; }

    /// <summary>See <see cref="GroupStatus.FormatWarning"/>.</summary>
    public string? FormatWarning { get; init; }

    /// <summary>See <see cref="GroupStatus.Storage"/>.</summary>
    public StorageView? Storage { get; init; }

    /// <summary>The member's version and feature levels; null if it reports none.</summary>
    public ReleaseView? Release { get; init; }

    public static ReplicaView Of(GroupStatus status, GroupVerdict verdict) => new(
        status.Role,
        status.Term,
        status.CommitIndex,
        status.AppliedIndex,
        status.LastLogIndex,
        Math.Max(0, status.LastLogIndex - status.FirstLogIndex + 1),
        status.LogBytes,
        status.SnapshotIndex,
        status.SnapshotBytes,
        status.IsHealthy,
        Remedies.InCommands(status.Fault),
        Remedies.InCommands(status.SnapshotFault),
        MissingOf(status),
        status.HandlerChangeWarning,
        Remedies.InCommands(status.ScheduledWorkFault),
        Remedies.InCommands(status.SerializationLoss))
    {
        FaultKind = FaultKindOf(status),
        Warning = ProblemView.WarningOf(status, verdict),
        Replicates = status.Replicates(),
        Suspended = status.IsScheduledWorkSuspended,
        ScheduledWorkLoss = status.ScheduledWorkLoss,
        Origin = OriginView.Of(status),
        Storage = StorageView.Of(status.Storage),
        Zone = NullIfEmpty(status.Zone),
        CommitQuorum = status.CommitQuorum > 0 ? status.CommitQuorum : null,
        ElectionQuorum = status.ElectionQuorum > 0 ? status.ElectionQuorum : null,
        LeaderZone = NullIfEmpty(status.LeaderZone),
        LeaderZoneWarning = status.LeaderZoneWarning,
        FormatWarning = status.FormatWarning,
        Release = ReleaseView.Of(status),
    };

    public static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;

    public static string? FaultKindOf(GroupStatus? status) =>
        status?.FaultKind is { } kind and not ReplicaFault.None ? kind.ToString() : null;

    /// <summary>Returns the number of missing events; null while it is not known.</summary>
    public static long? MissingOf(GroupStatus status) => status.IsCountingEvents ? null : status.MissingEvents;
}

/// <summary>The throughput and latencies of a group.</summary>
/// <param name="CommitsPerSecond">
/// The entries committed in each recent second, latest last, as seen by this node's replica; empty without a replica.
/// </param>
/// <param name="Commands">The latencies of the commands sent through this node in the last minute.</param>
/// <param name="Queries">The latencies of the queries sent through this node in the last minute.</param>
/// <param name="Writes">The latencies of this node's journal writes in the last minute.</param>
internal sealed record TrafficView(
    IReadOnlyList<double> CommitsPerSecond, DurationsView? Commands, DurationsView? Queries, DurationsView? Writes);

/// <summary>The latency statistics of the operations completed in the last minute.</summary>
internal sealed record DurationsView(long Count, double MedianMs, double P99Ms);

/// <summary>An entry of the dashboard's event list.</summary>
/// <param name="At">The time, in UTC.</param>
/// <param name="Weight">The severity: "good", "plain" or "bad".</param>
/// <param name="Text">The description.</param>
/// <param name="OpenText">The description for read-only callers.</param>
internal sealed record EventView(DateTimeOffset At, string Weight, string Text, [property: JsonIgnore] string OpenText);

/// <summary>The state of an import from etcd, as a protobuf message.</summary>
internal sealed record ImportView(byte[] Status);
