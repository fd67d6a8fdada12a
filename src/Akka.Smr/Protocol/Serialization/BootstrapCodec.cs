using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages of the bootstrap protocol.</summary>
internal static class BootstrapCodec
{
    private const int AnyRole = (int)(MemberRole.Voter | MemberRole.OutgoingVoter);

    public static Proto.Member ToProto(Member member) => new()
    {
        Identity = member.Identity.ToProto(),
        Role = (uint)member.Role,
        Kind = (uint)member.Kind,
        Priority = member.Priority,
        Address = member.Address,
    };

    public static Member ToCore(Proto.Member member) => new(
        member.Identity.ToCore(),
        (MemberRole)Small(member.Role, AnyRole),
        (MemberKind)Small(member.Kind, (int)MemberKind.Witness),
        (byte)Small(member.Priority, Member.MaxPriority),
        member.Address);

    public static byte[] Write(BootstrapHello hello) => new Proto.BootstrapHello
    {
        GroupName = hello.GroupName,
        Self = ToProto(hello.Self),
        MayFound = hello.MayBootstrap,
        Group = hello.Group == default ? null : hello.Group.ToProto(),
        SupportedVersion = (uint)hello.SupportedVersion,
        Restores = hello.Restores,
        BackupId = hello.BackupId,
        RestoreAt = hello.RestoreAt,
        RestoreAtTime = hello.RestoreAtTime,
        RestoreRevision = hello.RestoreRevision,
        MembersHash = hello.MembersHash,
        MemberAt = hello.MemberAt ?? "",
    }.ToByteArray();

    public static BootstrapHello ReadHello(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.BootstrapHello.Parser.Read(bytes);
        var member = ToCore(message.Self ?? throw ProtoReader.Malformed("a bootstrap hello has no member"));
        return new BootstrapHello(message.GroupName, member, message.MayFound, message.Group.ToCore())
        {
            SupportedVersion = Small(message.SupportedVersion, int.MaxValue),
            Restores = message.Restores,
            BackupId = message.BackupId,
            RestoreAt = message.RestoreAt,
            RestoreAtTime = message.RestoreAtTime,
            RestoreRevision = message.RestoreRevision,
            MembersHash = message.MembersHash,
            MemberAt = OrNull(message.MemberAt),
        };
    }

    public static byte[] Write(BootstrapCompleted notification) =>
        new Proto.BootstrapCompleted { GroupName = notification.GroupName, Founding = notification.Founding.ToProto() }.ToByteArray();

    public static BootstrapCompleted ReadCompleted(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.BootstrapCompleted.Parser.Read(bytes);
        return new BootstrapCompleted(
            message.GroupName, message.Founding?.ToCore() ?? throw ProtoReader.Malformed("the initial configuration is missing"));
    }

    public static byte[] Write(GroupExists notification) =>
        new Proto.GroupExists
        {
            GroupName = notification.GroupName,
            Group = notification.Group.ToProto(),
            Without = notification.RemovedAt.Value,
            IsMember = notification.IsMember,
            MemberAt = notification.MemberAt ?? "",
            RecordedAt = notification.RecordedAt.Value,
            Committed = notification.Committed == default ? null : CoreMessages.ToProto(new EntryFingerprint(notification.Committed, 0)),
            Ancestry = notification.Ancestry is { } ancestry ? AncestryCodec.ToProto(ancestry) : null,
            Lineage = { notification.Lineage.Starts.ToArray().Select(CoreMessages.ToProto) },
        }.ToByteArray();

    public static GroupExists ReadExists(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.GroupExists.Parser.Read(bytes);
        return new GroupExists(message.GroupName, message.Group.ToCore(), new LogIndex(Count(message.Without)))
        {
            IsMember = message.IsMember,
            MemberAt = OrNull(message.MemberAt),
            RecordedAt = new LogIndex(Count(message.RecordedAt)),
            Committed = message.Committed is { } committed ? CoreMessages.ToCore(committed).Id : default,
            Ancestry = message.Ancestry is { } ancestry ? AncestryCodec.ToCore(ancestry) : null,
            Lineage = CoreMessages.ToLineage(message.Lineage),
        };
    }

    public static byte[] Write(GetIdentity request) => new Proto.GetIdentity
    {
        GroupName = request.GroupName,
        IsAddressCheck = request.IsAddressCheck,
        Copy = request.Copy is { } copy ? ToProto(copy) : null,
        MemberAt = request.MemberAt ?? "",
    }.ToByteArray();

    public static GetIdentity ReadGetIdentity(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.GetIdentity.Parser.Read(bytes);
        return new GetIdentity(message.GroupName)
        {
            IsAddressCheck = message.IsAddressCheck,
            Copy = message.Copy is { } copy ? ToCore(copy) : null,
            MemberAt = OrNull(message.MemberAt),
        };
    }

    public static byte[] Write(GetGroupId request) =>
        new Proto.GetGroupId { GroupName = request.GroupName, Group = request.Group.ToProto(), Member = request.Member }.ToByteArray();

    public static GetGroupId ReadGetGroupId(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.GetGroupId.Parser.Read(bytes);
        return new GetGroupId(message.GroupName, message.Group.ToCore(), message.Member);
    }

    public static byte[] Write(GroupIdResponse answer) =>
        new Proto.GroupIdResponse { GroupName = answer.GroupName, Group = answer.Group.ToProto(), Member = answer.Member }.ToByteArray();

    public static GroupIdResponse ReadGroupIdResponse(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.GroupIdResponse.Parser.Read(bytes);
        return new GroupIdResponse(message.GroupName, message.Group.ToCore(), message.Member);
    }

    private static string? OrNull(string text) => text.Length > 0 ? text : null;
}
