using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes administrative requests and their replies.</summary>
internal static class AdministrationCodec
{
    public static byte[] Write(GetStatus request) =>
        new Proto.StatusRequest { ChecksLinks = request.ChecksLinks, Scrub = request.Scrub, SkipsFolder = request.SkipsFolder }
            .ToByteArray();

    public static GetStatus ReadGetStatus(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.StatusRequest.Parser.Read(bytes);
        return new GetStatus { ChecksLinks = message.ChecksLinks, Scrub = message.Scrub, SkipsFolder = message.SkipsFolder };
    }

    public static byte[] Write(StatusReport report)
    {
        var status = report.Status;
        var message = new Proto.StatusReport
        {
            Group = status.Group,
            Node = status.Node,
            Zone = status.Zone,
            Culture = status.Culture,
            LeaderZone = status.LeaderZone,
            Role = status.Role,
            Term = status.Term,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            IsReplaying = status.IsReplaying,
            IsCheckingLinks = status.IsCheckingLinks,
            UnreachableMembers = { status.UnreachableMembers },
            LaggingMembers = { status.LaggingMembers },
            LastLogIndex = status.LastLogIndex,
            FirstLogIndex = status.FirstLogIndex,
            SnapshotIndex = status.SnapshotIndex,
            LogBytes = status.LogBytes,
            SnapshotBytes = status.SnapshotBytes,
            Members = { status.Members.Select(ToProto) },
            IntendedMembers = { status.IntendedMembers.Select(ToProto) },
            IsHealthy = status.IsHealthy,
            FaultKind = (uint)(status.FaultKind > ReplicaFault.Diverged ? ReplicaFault.MachineFailed : status.FaultKind),
            LaterFaultKind = status.FaultKind > ReplicaFault.Diverged ? (uint)status.FaultKind : 0,
            FaultCode = (uint)status.FaultCode,
            IsScheduledWorkSuspended = status.IsScheduledWorkSuspended,
            Origin = (uint)status.Origin,
            OriginIndex = status.OriginIndex,
            RestoredFrom = status.RestoredFrom ?? "",
            RestoreWarning = status.RestoreWarning ?? "",
            LacksSiteLease = status.LacksSiteLease,
            MovingSize = (uint)(status.Moves?.Size ?? 0),
            Departure = (uint)(status.Moves?.Departure ?? 0),
            ArchiveWarning = status.ArchiveWarning ?? "",
            BackupWarning = status.BackupWarning ?? "",
            RestoreProgress = status.RestoreProgress ?? "",
            PartialTransactions = status.PartialTransactions ?? "",
            Lease = status.Lease?.ToProto(),
            CommitQuorum = status.CommitQuorum,
            ElectionQuorum = status.ElectionQuorum,
            IncomingCommitQuorum = status.IncomingCommitQuorum,
            Sessions = status.Sessions?.ToProto(),
            StateMachineVersion = status.StateMachineVersion,
            Version = status.Version,
            FeatureLevel = status.FeatureLevel,
            SupportedFeatureLevel = status.SupportedFeatureLevel,
            HeldFeatureLevel = status.HeldFeatureLevel,
            VersionWarning = status.VersionWarning ?? "",
            Objections = { status.Objections },
            MissingEvents = status.MissingEvents,
            LastMissingEvent = status.LastMissingEvent,
            IsCountingEvents = status.IsCountingEvents,
            IsAsleep = status.IsAsleep,
            SetAsideTimers = status.SetAsideTimers,
            SetAsideResults = status.SetAsideResults,
            ScheduledWorkLoss = status.ScheduledWorkLoss ?? "",
            ReplicatesDecisions = status.ReplicatesDecisions,
            Storage = StorageStatusCodec.Write(status.Storage),
            Following = FollowStatusCodec.Write(status.Following),
        };
        if (status.Leader is { } leader)
            message.Leader = leader;
        if (status.LeaderZoneWarning is { } zoneWarning)
            message.LeaderZoneWarning = zoneWarning;
        if (status.CopyWarning is { } copyWarning)
            message.CopyWarning = copyWarning;
        if (status.PackageWarning is { } packageWarning)
            message.PackageWarning = packageWarning;
        if (status.Fault is { } fault)
            message.Fault = fault;
        if (status.SnapshotFault is { } snapshotFault)
            message.SnapshotFault = snapshotFault;
        if (status.HandlerChangeWarning is { } warning)
            message.HandlerChangeWarning = warning;
        if (status.UpgradeWarning is { } upgrade)
            message.UpgradeWarning = upgrade;
        if (status.FormatWarning is { } format)
            message.FormatWarning = format;
        if (status.ScheduledWorkFault is { } blocked)
            message.ScheduledWorkFault = blocked;
        if (status.SerializationLoss is { } loss)
            message.SerializationLoss = loss;
        if (status.MissingPlatformData is { } missing)
            message.MissingPlatformData = (uint)missing;
        return message.ToByteArray();
    }

    public static StatusReport ReadStatus(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.StatusReport.Parser.Read(bytes);
        return new StatusReport(new GroupStatus
        {
            Group = message.Group,
            Node = message.Node,
            Zone = message.Zone,
            Culture = message.Culture,
            MissingPlatformData = message.HasMissingPlatformData ? (PlatformData)message.MissingPlatformData : null,
            LeaderZone = message.LeaderZone,
            LeaderZoneWarning = message.HasLeaderZoneWarning ? message.LeaderZoneWarning : null,
            CopyWarning = message.HasCopyWarning ? message.CopyWarning : null,
            PackageWarning = message.HasPackageWarning ? message.PackageWarning : null,
            Role = message.Role,
            Term = message.Term,
            Leader = message.HasLeader ? message.Leader : null,
            CommitIndex = message.CommitIndex,
            AppliedIndex = message.AppliedIndex,
            IsReplaying = message.IsReplaying,
            IsCheckingLinks = message.IsCheckingLinks,
            UnreachableMembers = [.. message.UnreachableMembers],
            LaggingMembers = [.. message.LaggingMembers],
            LastLogIndex = message.LastLogIndex,
            FirstLogIndex = message.FirstLogIndex,
            SnapshotIndex = message.SnapshotIndex,
            LogBytes = message.LogBytes,
            SnapshotBytes = message.SnapshotBytes,
            Members = [.. message.Members.Select(ToMember)],
            IntendedMembers = [.. message.IntendedMembers.Select(ToMember)],
            IsHealthy = message.IsHealthy,
            Fault = message.HasFault ? message.Fault : null,
            FaultKind = FaultOf(message),
            FaultCode = (ReasonCode)message.FaultCode,
            Lease = message.Lease.ToCore(),
            CommitQuorum = message.CommitQuorum,
            ElectionQuorum = message.ElectionQuorum,
            IncomingCommitQuorum = message.IncomingCommitQuorum,
            SnapshotFault = message.HasSnapshotFault ? message.SnapshotFault : null,
            SerializationLoss = message.HasSerializationLoss ? message.SerializationLoss : null,
            Sessions = message.Sessions.ToCore(),
            StateMachineVersion = message.StateMachineVersion,
            Version = message.Version,
            FeatureLevel = message.FeatureLevel,
            SupportedFeatureLevel = message.SupportedFeatureLevel,
            HeldFeatureLevel = message.HeldFeatureLevel,
            VersionWarning = message.VersionWarning.Length > 0 ? message.VersionWarning : null,
            Objections = [.. message.Objections],
            MissingEvents = message.MissingEvents,
            LastMissingEvent = message.LastMissingEvent,
            IsCountingEvents = message.IsCountingEvents,
            IsAsleep = message.IsAsleep,
            SetAsideTimers = message.SetAsideTimers,
            SetAsideResults = message.SetAsideResults,
            ScheduledWorkLoss = message.ScheduledWorkLoss.Length > 0 ? message.ScheduledWorkLoss : null,
            ReplicatesDecisions = message.ReplicatesDecisions,
            Storage = StorageStatusCodec.Read(message.Storage),
            Following = FollowStatusCodec.Read(message.Following),
            HandlerChangeWarning = message.HasHandlerChangeWarning ? message.HandlerChangeWarning : null,
            ScheduledWorkFault = message.HasScheduledWorkFault ? message.ScheduledWorkFault : null,
            UpgradeWarning = message.HasUpgradeWarning ? message.UpgradeWarning : null,
            FormatWarning = message.HasFormatWarning ? message.FormatWarning : null,
            IsScheduledWorkSuspended = message.IsScheduledWorkSuspended,
            Origin = message.Origin <= (uint)GroupOriginKind.Recovery ? (GroupOriginKind)message.Origin : GroupOriginKind.Unknown,
            OriginIndex = message.OriginIndex,
            RestoredFrom = message.RestoredFrom.Length > 0 ? message.RestoredFrom : null,
            RestoreWarning = message.RestoreWarning.Length > 0 ? message.RestoreWarning : null,
            LacksSiteLease = message.LacksSiteLease,
            Moves = message.MovingSize == 0 ? null : new Model.MoveReport(
                Small(message.MovingSize, Raft.Membership.Configuration.MaxVoters),
                (Model.DepartureStage)Math.Min(message.Departure, (uint)Model.DepartureStage.Urgent)),
            ArchiveWarning = message.ArchiveWarning.Length > 0 ? message.ArchiveWarning : null,
            BackupWarning = message.BackupWarning.Length > 0 ? message.BackupWarning : null,
            RestoreProgress = message.RestoreProgress.Length > 0 ? message.RestoreProgress : null,
            PartialTransactions = message.PartialTransactions.Length > 0 ? message.PartialTransactions : null,
        });
    }

    /// <summary>Returns the later fault if this version knows it, and otherwise the fault that all versions know.</summary>
    private static ReplicaFault FaultOf(Proto.StatusReport message) =>
        message.LaterFaultKind is > 0 and <= byte.MaxValue && Enum.IsDefined((ReplicaFault)message.LaterFaultKind)
            ? (ReplicaFault)message.LaterFaultKind
            : (ReplicaFault)Small(message.FaultKind, (int)ReplicaFault.Diverged);

    public static byte[] Write(DigestAnswer answer)
    {
        var digest = answer.Digest;
        var message = new Proto.DigestAnswer { AppliedIndex = digest.AppliedIndex, Chain = digest.Chain, Sessions = digest.Sessions };
        if (digest.State is { } state)
            message.State = state;
        return message.ToByteArray();
    }

    public static DigestAnswer ReadDigest(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.DigestAnswer.Parser.Read(bytes);
        var state = message.HasState ? message.State : null;
        return new DigestAnswer(new StateDigest(message.AppliedIndex, message.Chain, state, message.Sessions));
    }

    public static byte[] Write(GetLog request) =>
        new Proto.GetLog { From = (ulong)request.From.Value, To = (ulong)request.To.Value }.ToByteArray();

    public static GetLog ReadGetLog(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.GetLog.Parser.Read(bytes);
        return new GetLog(new LogIndex(Count(message.From)), new LogIndex(Count(message.To)));
    }

    public static byte[] Write(LogDescription description)
    {
        var lines = description.Lines.Select(
            l => new Proto.LogLine { Index = l.Index, Term = l.Term, Kind = l.Kind, Checksum = l.Checksum });
        return new Proto.LogDescription { Lines = { lines } }.ToByteArray();
    }

    public static LogDescription ReadLog(ReadOnlyMemory<byte> bytes) =>
        new([.. Proto.LogDescription.Parser.Read(bytes).Lines.Select(l => new LogLine(l.Index, l.Term, l.Kind, l.Checksum))]);

    public static byte[] Write(TransferLeadership request) =>
        new Proto.TransferLeadership { To = request.To, IsAutomatic = request.IsAutomatic }.ToByteArray();

    public static TransferLeadership ReadTransfer(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.TransferLeadership.Parser.Read(bytes);
        return new TransferLeadership(message.To) { IsAutomatic = message.IsAutomatic };
    }

    public static byte[] Write(DiscardCall request) => new Proto.DiscardCall { Caller = request.Caller, Name = request.Name }.ToByteArray();

    public static DiscardCall ReadDiscardCall(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.DiscardCall.Parser.Read(bytes);
        return new DiscardCall(message.Caller, message.Name);
    }

    public static byte[] Write(ChangeMembership request) => new Proto.ChangeMembership
    {
        Step = (uint)request.Step,
        Name = request.Name,
        Address = request.Address,
        Priority = request.Priority,
        Force = request.Force,
    }.ToByteArray();

    public static ChangeMembership ReadChange(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.ChangeMembership.Parser.Read(bytes);
        return new ChangeMembership((MembershipStep)Small(message.Step, (int)MembershipStep.ChangePriority), message.Name, message.Address)
        {
            Priority = message.Priority,
            Force = message.Force,
        };
    }

    public static byte[] Write(ChangeLease request) => new Proto.ChangeLease { Terms = request.Terms?.ToProto() }.ToByteArray();

    public static ChangeLease ReadLease(ReadOnlyMemory<byte> bytes) => new(Proto.ChangeLease.Parser.Read(bytes).Terms.ToCore());

    public static byte[] Write(ChangeCommitQuorum request) => new Proto.ChangeCommitQuorum { Size = request.Size }.ToByteArray();

    public static ChangeCommitQuorum ReadCommitQuorum(ReadOnlyMemory<byte> bytes) => new(Proto.ChangeCommitQuorum.Parser.Read(bytes).Size);

    public static byte[] Write(ChangeSessions request) => new Proto.ChangeSessions { Limits = request.Limits.ToProto() }.ToByteArray();

    public static ChangeSessions ReadSessions(ReadOnlyMemory<byte> bytes) =>
        new(Proto.ChangeSessions.Parser.Read(bytes).Limits.ToCore() ?? throw ProtoReader.Malformed("the limits of sessions are missing"));

    public static byte[] Write(AdministrationDone answer)
    {
        var message = new Proto.AdministrationDone
        {
            Succeeded = answer.Succeeded,
            IsUnknown = answer.IsUnknown,
            Error = answer.Error,
            Code = (uint)answer.Code,
            TryAgain = answer.IsRetryable,
        };
        if (answer.Leader is { } leader)
            message.Leader = leader;
        return message.ToByteArray();
    }

    public static AdministrationDone ReadDone(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.AdministrationDone.Parser.Read(bytes);
        return new AdministrationDone(message.Succeeded, message.IsUnknown, message.Error, message.HasLeader ? message.Leader : null)
        {
            IsRetryable = message.TryAgain,
            Code = (ReasonCode)message.Code,
        };
    }

    private static Proto.GroupMember ToProto(GroupMember member) => new()
    {
        Name = member.Name,
        Address = member.Address,
        Kind = member.Kind,
        Priority = (uint)member.Priority,
        WitnessVote = member.WitnessVote ?? "",
    };

    private static GroupMember ToMember(Proto.GroupMember member) => new(member.Name, member.Address, member.Kind)
    {
        Priority = Small(member.Priority, int.MaxValue),
        WitnessVote = member.WitnessVote.Length > 0 ? member.WitnessVote : null,
    };
}
