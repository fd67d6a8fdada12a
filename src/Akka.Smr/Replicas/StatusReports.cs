using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas;

/// <summary>Builds the <see cref="GroupStatus"/> of a replica at one instant.</summary>
internal static class StatusReports
{
    /// <summary>Returns the status of a Raft core.</summary>
    public static GroupStatus Of(RaftReplica core, GroupSettings settings) => new()
    {
        Group = settings.Name,
        Node = settings.NodeName,
        Zone = settings.Zone,
        LeaderZone = settings.LeaderZone,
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
        CommitQuorum = SizeOf(QuorumSizes.ToCommit, core.Configuration),
        ElectionQuorum = SizeOf(QuorumSizes.ToElect, core.Configuration),
        IncomingCommitQuorum = core.Configuration?.IncomingCommitQuorum ?? 0,
        Origin = OriginOf(core.Group),
        RestoredFrom = BackupMark.Of(core.Group),
    };

    /// <summary>Returns the status of a stored log on which no core runs.</summary>
    public static GroupStatus Of(SurvivorReport log, GroupSettings settings) => Empty(settings) with
    {
        CommitIndex = log.CommitIndex,
        LastLogIndex = log.Last.Index.Value,
        Members = log.Configuration is { } configuration ? Of(configuration) : [],
    };

    /// <summary>Returns the status of a replica about which nothing is known yet.</summary>
    public static GroupStatus Empty(GroupSettings settings) => new()
    {
        Group = settings.Name,
        Node = settings.NodeName,
        Zone = settings.Zone,
        LeaderZone = settings.LeaderZone,
        Role = "",
        Members = [],
    };

    public static IReadOnlyList<GroupMember> Of(Raft.Membership.Configuration configuration) =>
        Of(configuration.Members.ToArray(), configuration.IsJoint);

    /// <summary>Builds the status reply, adding the replica's health.</summary>
    /// <param name="status">The current or last status of its core.</param>
    /// <param name="health">The replica's health.</param>
    /// <param name="role">Its role or start-up stage.</param>
    /// <param name="leader">The leader's name; null if none is known.</param>
    /// <param name="isRunning">True if the replica has a running core.</param>
    public static StatusReport Report(GroupStatus status, ReplicaHealth health, string role, string? leader, bool isRunning) =>
        new(status with
        {
            Role = role,
            Leader = leader,
            IsHealthy = isRunning && health.Fault == ReplicaFault.None && health.StuckHandler is null,
            Fault = health.Detail ?? health.StuckHandler ?? health.SiteWait,
            FaultKind = health is { Fault: ReplicaFault.None, StuckHandler: not null } ? ReplicaFault.HandlerStuck : health.Fault,
            FaultCode = health.Code,
            CopyWarning = health.CopyWarning,
            PackageWarning = health.PackageWarning,
            Validators = health.Validators,
            PartialTransactions = health.PartialTransactions,
            UpgradeWarning = health.UpgradeWarning,
            SnapshotFault = health.SnapshotFault,
            ScheduledWorkFault = health.WorkFault,
            ScheduledWorkLoss = health.WorkLoss,
            SetAsideTimers = health.SetAside.Timers,
            SetAsideResults = health.SetAside.Results,
            IsScheduledWorkSuspended = health.IsWorkSuspended,
            SerializationLoss = health.SerializationLoss,
            Culture = health.Culture,
            MissingPlatformData = health.Platform.Missing,
            Version = FeatureLevels.ProductVersion,
            SupportedFeatureLevel = FeatureLevels.Newest,
            HeldFeatureLevel = health.HeldFeatureLevel,
            MissingEvents = health.MissingEvents,
            Storage = health.Storage.Describe(),
            Following = health.Following,
        });

    /// <summary>Returns the size of a quorum, during a change that of the old voters; zero if the group uses majorities.</summary>
    private static int SizeOf(Func<int, int, int> quorum, Raft.Membership.Configuration? configuration)
    {
        if (configuration is not { CommitQuorum: > 0 })
            return 0;
        var voters = configuration.Members.ToArray().Count(member => configuration.IsJoint ? member.IsOutgoingVoter : member.IsVoter);
        return quorum(voters, configuration.CommitQuorum);
    }

    private static GroupOriginKind OriginOf(GroupId group) => GroupEpochs.IsRecovered(group.Epoch) ? GroupOriginKind.Recovery
        : GroupEpochs.RestoreCount(group.Epoch) > 0 ? GroupOriginKind.Restore
        : GroupOriginKind.Bootstrap;

    private static GroupMember[] Of(IEnumerable<Member> members, bool isJoint) =>
        members.Select(member => new GroupMember(
            MemberNames.NameOf(member), MemberNames.AddressOf(member), member.IsWitness ? MemberKinds.Witness : VoteOf(member, isJoint))
        {
            Priority = member.Priority,
            WitnessVote = member.IsWitness && (isJoint || !member.IsVoter) ? VoteOf(member, isJoint) : null,
        }).ToArray();

    private static string VoteOf(Member member, bool isJoint) => (member.IsIncomingVoter, member.IsOutgoingVoter) switch
    {
        (true, false) when isJoint => MemberKinds.Incoming,
        (false, true) => MemberKinds.Outgoing,
        (false, false) => MemberKinds.Learner,
        _ => MemberKinds.Voter,
    };
}
