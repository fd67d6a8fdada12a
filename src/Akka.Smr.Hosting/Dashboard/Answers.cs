using System.Reflection;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>Something has gone wrong.</summary>
internal sealed record Failure(string Error, string? Leader, string? Detail);

/// <summary>Something asked for by an operator is done.</summary>
internal sealed record OperatorDone(bool Done = true);

/// <summary>The header that every change must bring, with its value.</summary>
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
        status.Fault,
        OwnVersion,
        status.LogBytes,
        status.SnapshotBytes,
        status.SnapshotFault,
        MemberView.Of(status.IntendedMembers),
        ReplicaView.MissingOf(status));
}

/// <summary>A member of the group.</summary>
internal sealed record MemberView(string Name, string Address, string Kind, int Priority)
{
    public static MemberView[] Of(IReadOnlyList<GroupMember> members) =>
        [.. members.OrderBy(member => member.Name, StringComparer.Ordinal).Select(member => new MemberView(member.Name, NodeAddress.Shorten(member.Address), member.Kind, member.Priority))];
}

/// <summary>The terms of lease reads.</summary>
internal sealed record LeaseView(long DurationMs, long MaxDriftMs)
{
    public static LeaseView? Of(LeaseTerms? terms) => terms is null ? null : new((long)terms.Duration.TotalMilliseconds, (long)terms.MaxDrift.TotalMilliseconds);
}

/// <summary>The limits of sessions.</summary>
internal sealed record SessionsView(int MaxSessions, int WindowCommands, int MaxReplyBytes, long ExpireAfterMs, int MaxNameBytes, int MaxExpiredNames)
{
    public static SessionsView? Of(SessionOptions? limits) => limits is null
        ? null
        : new(limits.MaxSessions, limits.WindowCommands, limits.MaxReplyBytes, (long)limits.ExpireAfter.TotalMilliseconds, limits.MaxNameBytes, limits.MaxExpiredNames);
}

/// <summary>What names the whole replicated state at an index: equal on all replicas.</summary>
internal sealed record DigestView(long Applied, string Digest, string Chain, string Sessions, string? State);

/// <summary>Entries that a replica still holds.</summary>
internal sealed record LogView(IReadOnlyList<EntryView> Entries);

/// <summary>An entry, described.</summary>
internal sealed record EntryView(long Index, long Term, string Kind, string Checksum);

/// <summary>The groups of a node.</summary>
internal sealed record GroupsView(IReadOnlyList<GroupSummary> Groups);

/// <summary>A group in one line, as this node knows it.</summary>
/// <param name="Name">The group.</param>
/// <param name="Role">What this node's replica does; null without a replica, or without an answer.</param>
/// <param name="Leader">Who leads; null if nobody is known to.</param>
/// <param name="Healthy">Whether somebody leads and this node takes part.</param>
internal sealed record GroupSummary(string Name, string? Role, string? Leader, bool Healthy);

/// <summary>A whole group, from all of its members.</summary>
/// <param name="Group">Its name.</param>
/// <param name="Node">The name of the node that tells it.</param>
/// <param name="Leader">Who leads; null if nobody is known to.</param>
/// <param name="Term">The highest term that a member has told.</param>
/// <param name="Commit">The highest index that a member knows to be committed.</param>
/// <param name="MayFail">How many more of those who answer and vote may fail before the group stops to write; below zero: it has stopped.</param>
/// <param name="Members">The members, sorted by name.</param>
/// <param name="Lease">The terms of lease reads; null for none.</param>
/// <param name="Sessions">The limits of sessions; null if none are agreed on.</param>
/// <param name="Traffic">What goes on.</param>
/// <param name="Events">What this node's replica has told of lately, the latest first.</param>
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
    IReadOnlyList<EventView> Events);

/// <summary>A member of a group, with what it says of itself.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Host and port.</param>
/// <param name="Kind">"voter", "learner", "witness", or in a joint configuration "incoming" or "outgoing".</param>
/// <param name="Priority">From 0 to 3.</param>
/// <param name="Becomes">The kind that it is on its way to, or "removed"; null while nothing about it changes.</param>
/// <param name="Answers">Whether it answers now. Otherwise all that follows is what it said last.</param>
/// <param name="SilentMs">How long ago it said it; null while it answers, and if it never has.</param>
/// <param name="Behind">How many committed entries it has not applied; null if it has said nothing.</param>
/// <param name="Said">What it said; null if nothing.</param>
internal sealed record MemberReport(
    string Name, string Address, string Kind, int Priority, string? Becomes, bool Answers, long? SilentMs, long? Behind, ReplicaView? Said);

/// <summary>What a member says of its replica.</summary>
internal sealed record ReplicaView(
    string Role, long Term, long Commit, long Applied, long LastLog, long LogEntries, long LogBytes, long SnapshotIndex, long SnapshotBytes, bool Healthy, string? Fault, string? SnapshotFault,
    long? MissingEvents)
{
    public static ReplicaView Of(GroupStatus status) => new(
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
        status.Fault,
        status.SnapshotFault,
        MissingOf(status));

    /// <summary>Null while it is not known.</summary>
    public static long? MissingOf(GroupStatus status) => status.IsCountingEvents ? null : status.MissingEvents;
}

/// <summary>How much a group does.</summary>
/// <param name="CommitsPerSecond">Entries committed in each of the last seconds, the latest last, as this node's replica saw it; empty without one.</param>
/// <param name="Commands">The commands that came through this node in the last minute.</param>
/// <param name="Queries">The same for queries.</param>
/// <param name="Writes">The records that this node's journal made durable in the last minute.</param>
internal sealed record TrafficView(IReadOnlyList<double> CommitsPerSecond, DurationsView? Commands, DurationsView? Queries, DurationsView? Writes);

/// <summary>How long things took that were done in the last minute.</summary>
internal sealed record DurationsView(long Count, double MedianMs, double P99Ms);

/// <summary>Something that has happened.</summary>
/// <param name="At">When, in UTC.</param>
/// <param name="Weight">"good", "plain" or "bad".</param>
/// <param name="Text">What, in a sentence.</param>
internal sealed record EventView(DateTimeOffset At, string Weight, string Text);
