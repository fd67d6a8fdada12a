using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>One instant of a replica, as <see cref="GroupStatus"/> has it.</summary>
internal static class StatusReports
{
    /// <summary>What a core says of itself.</summary>
    public static GroupStatus Of(RaftReplica core, GroupSettings settings) => new()
    {
        Group = settings.Name,
        Node = settings.NodeName,
        Role = core.Role.ToString(),
        Term = core.Term.Value,
        IsAsleep = core.IsAsleep,
        CommitIndex = core.CommitIndex.Value,
        AppliedIndex = core.AppliedIndex.Value,
        LastLogIndex = core.LastEntry.Index.Value,
        FirstLogIndex = core.LogBase.Index.Next.Value,
        LogBytes = core.LogBytes,
        SnapshotIndex = core.SnapshotId.Index.Value,
        SnapshotBytes = core.SnapshotBytes,
        Members = core.Configuration is { } configuration ? Of(configuration) : [],
        IntendedMembers = core.Configuration?.Intent is { } intent ? Of(intent.Members, isJoint: false) : [],
        Lease = core.Configuration?.Lease,
        Sessions = core.Configuration?.Sessions,
    };

    /// <summary>Nothing is known.</summary>
    public static GroupStatus Empty(GroupSettings settings) => new() { Group = settings.Name, Node = settings.NodeName, Role = "", Members = [] };

    public static IReadOnlyList<GroupMember> Of(Raft.Membership.Configuration configuration) => Of(configuration.Members.ToArray(), configuration.IsJoint);

    /// <summary>The answer, with how the replica is.</summary>
    /// <param name="status">What its core says, or said last.</param>
    /// <param name="health">How it is.</param>
    /// <param name="role">What it does.</param>
    /// <param name="leader">Who leads; null where nobody is heard.</param>
    /// <param name="isRunning">Whether it has a core.</param>
    public static StatusReport Report(GroupStatus status, ReplicaHealth health, string role, string? leader, bool isRunning) => new(status with
    {
        Role = role,
        Leader = leader,
        IsHealthy = isRunning && health.Fault == ReplicaFault.None,
        Fault = health.Detail,
        FaultKind = health.Fault,
        SnapshotFault = health.SnapshotFault,
        MissingEvents = health.MissingEvents,
    });

    private static GroupMember[] Of(IEnumerable<Member> members, bool isJoint) =>
        members.Select(member => new GroupMember(MemberNames.NameOf(member), MemberNames.AddressOf(member), KindOf(member, isJoint)) { Priority = member.Priority }).ToArray();

    private static string KindOf(Member member, bool isJoint) => (member.IsIncomingVoter, member.IsOutgoingVoter) switch
    {
        _ when member.IsWitness => "witness",
        (true, false) when isJoint => "incoming",
        (false, true) => "outgoing",
        (false, false) => "learner",
        _ => "voter",
    };
}
