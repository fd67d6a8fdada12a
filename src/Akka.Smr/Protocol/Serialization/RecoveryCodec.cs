using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a client recovers a group that has lost its majority.</summary>
internal static class RecoveryCodec
{
    public static byte[] Write(RecoveryRequest request) => new Proto.RecoveryRequest
    {
        GroupName = request.GroupName,
        Step = (uint)request.Step,
        Successor = request.Successor.ToProto(),
        Round = request.Round,
        Configuration = Write(request.Configuration),
        Revision = request.Revision,
        KeepsMissingEvents = request.KeepsMissingEvents,
        Attempt = request.Attempt,
        Repairing = request.Repairing is { } member ? BootstrapCodec.ToProto(member) : null,
        Replaces = request.Replaces.Value,
        WantsAncestry = request.WantsAncestry,
        UpToIndex = request.UpTo?.Index.Value ?? 0,
        UpToTerm = request.UpTo?.Term.Value ?? 0,
    }.ToByteArray();

    public static RecoveryRequest ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.RecoveryRequest.Parser.Read(bytes);
        return new RecoveryRequest(message.GroupName, (RecoveryStep)Small(message.Step, (int)RecoveryStep.Discard))
        {
            Successor = message.Successor.ToCore(),
            Round = message.Round,
            Configuration = ReadConfiguration(message.Configuration),
            Revision = Count(message.Revision),
            KeepsMissingEvents = message.KeepsMissingEvents,
            Attempt = message.Attempt,
            Repairing = message.Repairing is { } member ? BootstrapCodec.ToCore(member) : null,
            Replaces = new StorageId(message.Replaces),
            WantsAncestry = message.WantsAncestry,
            UpTo = message.UpToIndex == 0 ? null : new EntryId(new LogIndex(Count(message.UpToIndex)), new Term(Count(message.UpToTerm))),
        };
    }

    public static byte[] Write(SurvivorReport report)
    {
        var message = new Proto.SurvivorReport
        {
            Self = BootstrapCodec.ToProto(report.Self),
            Stage = (uint)report.Stage,
            Group = report.Group.ToProto(),
            FenceEpoch = report.RecoveryFence.Epoch,
            FenceRound = report.RecoveryFence.Round,
            LastIndex = report.Last.Index.Value,
            LastTerm = report.Last.Term.Value,
            LastUtcTicks = report.LastUtcTicks,
            CommitIndex = report.CommitIndex,
            LastCommitted = report.LastCommitted == default ? null : CoreMessages.ToProto(report.LastCommitted),
            Lineage = { report.Lineage.Starts.ToArray().Select(CoreMessages.ToProto) },
            Configuration = Write(report.Configuration),
            MissingEvents = report.MissingEvents,
            GapAfter = report.Gap.After,
            GapUpTo = report.Gap.UpTo,
            GapAfterTerm = report.Gap.AfterTerm,
            IsLeader = report.IsLeader,
            FloorIndex = report.VoteFloor.Index.Value,
            FloorTerm = report.VoteFloor.Term.Value,
            CanRepair = report.CanRepair,
            MayBeClone = report.MayBeClone,
            SupportedLevel = (uint)report.SupportedLevel,
            LoggedLevel = (uint)report.LoggedLevel,
            DiscardEpoch = report.DiscardEpoch,
            Ancestry = report.Ancestry is { } ancestry ? AncestryCodec.ToProto(ancestry) : null,
        };
        if (report.Fault is { } fault)
            message.Fault = fault;
        return message.ToByteArray();
    }

    public static SurvivorReport ReadReport(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.SurvivorReport.Parser.Read(bytes);
        var self = BootstrapCodec.ToCore(message.Self ?? throw ProtoReader.Malformed("a survivor's report has no member"));
        return new SurvivorReport(self, (SurvivorStage)Small(message.Stage, (int)SurvivorStage.Unusable))
        {
            Group = message.Group.ToCore(),
            RecoveryFence = new RecoveryFence(Count(message.FenceEpoch), message.FenceRound),
            Last = new EntryId(new LogIndex(Count(message.LastIndex)), new Term(Count(message.LastTerm))),
            LastUtcTicks = message.LastUtcTicks,
            CommitIndex = Count(message.CommitIndex),
            LastCommitted = message.LastCommitted is { } committed ? CoreMessages.ToCore(committed) : default,
            Lineage = CoreMessages.ToLineage(message.Lineage),
            Configuration = ReadConfiguration(message.Configuration),
            MissingEvents = Count(message.MissingEvents),
            Gap = new RestoreIndexGap(Count(message.GapAfter), Count(message.GapUpTo)) { AfterTerm = Count(message.GapAfterTerm) },
            Fault = message.HasFault ? message.Fault : null,
            IsLeader = message.IsLeader,
            VoteFloor = new EntryId(new LogIndex(Count(message.FloorIndex)), new Term(Count(message.FloorTerm))),
            CanRepair = message.CanRepair,
            MayBeClone = message.MayBeClone,
            SupportedLevel = Small(message.SupportedLevel, int.MaxValue),
            LoggedLevel = Small(message.LoggedLevel, int.MaxValue),
            DiscardEpoch = Count(message.DiscardEpoch),
            Ancestry = message.Ancestry is { } ancestry ? AncestryCodec.ToCore(ancestry) : null,
        };
    }

    private static ByteString Write(Raft.Membership.Configuration? configuration) =>
        configuration is null ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(ConfigurationCodec.Encode(configuration));

    private static Raft.Membership.Configuration? ReadConfiguration(ByteString bytes) =>
        bytes.IsEmpty ? null : ConfigurationCodec.TryDecode(bytes.Span) ?? throw ProtoReader.Malformed("a configuration can't be read");
}
