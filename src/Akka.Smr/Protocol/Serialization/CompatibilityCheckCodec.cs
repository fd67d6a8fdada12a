using Akka.Smr.Protocol.Messages;
using Akka.Smr.Values.Marks;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a leader checks that members support a command or a state machine version.</summary>
internal static class CompatibilityCheckCodec
{
    public static byte[] Write(CheckCommandSupport request) => new Proto.CheckCommandSupport
    {
        Group = request.Group.ToProto(),
        Number = request.Number,
        Command = UnsafeByteOperations.UnsafeWrap(request.Command),
        Kept = { request.Kept },
        Version = request.Version,
        Mark = UnsafeByteOperations.UnsafeWrap(request.Mark.Bytes),
        IsTakeover = request.IsTakeover,
    }.ToByteArray();

    public static CheckCommandSupport ReadCheckCommandSupport(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.CheckCommandSupport.Parser.Read(bytes);
        return new CheckCommandSupport(message.Group.ToCore(), message.Number, message.Command.Memory)
        {
            Kept = [.. message.Kept],
            Version = message.Version,
            Mark = new RequestMark(message.Mark.Memory),
            IsTakeover = message.IsTakeover,
        };
    }

    public static byte[] Write(CommandSupportResponse answer) => new Proto.CommandSupportResponse
    {
        Group = answer.Group.ToProto(),
        From = answer.From.ToProto(),
        Number = answer.Number,
        Objection = answer.Objection,
        Missing = { answer.Missing },
        IsStarting = answer.IsStarting,
        Offer = (uint)answer.Offer,
        Properties = { answer.Properties.Select(static one => new Proto.PropertySupport { Id = one.Id, Objection = one.Objection }) },
    }.ToByteArray();

    public static CommandSupportResponse ReadCommandSupportResponse(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.CommandSupportResponse.Parser.Read(bytes);
        return new CommandSupportResponse(message.Group.ToCore(), message.From.ToCore(), message.Number, message.Objection)
        {
            Missing = [.. message.Missing],
            IsStarting = message.IsStarting,
            Offer = message.Offer <= (uint)TakeoverOffer.Unknown ? (TakeoverOffer)message.Offer : TakeoverOffer.Declines,
            Properties = [.. message.Properties.Select(static one => (one.Id, one.Objection))],
        };
    }

    public static byte[] Write(GetSupportedVersion request) =>
        new Proto.GetSupportedVersion { Group = request.Group.ToProto() }.ToByteArray();

    public static GetSupportedVersion ReadGetSupportedVersion(ReadOnlyMemory<byte> bytes) =>
        new(Proto.GetSupportedVersion.Parser.Read(bytes).Group.ToCore());

    public static byte[] Write(SupportedVersionResponse answer) => new Proto.SupportedVersionResponse
    {
        Group = answer.Group.ToProto(),
        From = answer.From.ToProto(),
        Newest = answer.Newest,
    }.ToByteArray();

    public static SupportedVersionResponse ReadSupportedVersionResponse(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.SupportedVersionResponse.Parser.Read(bytes);
        return new SupportedVersionResponse(message.Group.ToCore(), message.From.ToCore(), message.Newest);
    }
}
